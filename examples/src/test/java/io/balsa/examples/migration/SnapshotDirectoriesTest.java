package io.balsa.examples.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.port.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDirectoriesTest {
    private SnapshotDirectories snapshots;

    @TempDir
    Path scratch;

    @BeforeEach
    void open() throws IOException {
        Files.writeString(scratch.resolve("left-by-a-crash"), "");
        snapshots = new SnapshotDirectories(scratch);
    }

    private byte[] pack(SnapshotDirectories.Action save) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateMachine.Snapshot snapshot = snapshots.cut(7, save)) {
            snapshot.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    @Test
    void nestedLargeAndEmptyFilesComeBackAndNothingIsLeft() throws IOException {
        byte[] large = new byte[200_000];
        new Random(1).nextBytes(large);
        byte[] packed = pack(directory -> {
            Files.write(Files.createDirectory(directory.resolve("tables")).resolve("large"), large);
            Files.createFile(directory.resolve("empty"));
        });

        long index = snapshots.restore(new ByteArrayInputStream(packed), directory -> {
            assertThat(directory.resolve("tables/large")).hasBinaryContent(large);
            assertThat(directory.resolve("empty")).isEmptyFile();
        });

        assertThat(index).isEqualTo(7);
        assertThat(scratch).isEmptyDirectory();
    }

    @Test
    void aTruncatedOrForeignSnapshotIsRejected() throws IOException {
        byte[] packed = pack(directory -> Files.writeString(directory.resolve("file"), "content"));
        for (byte[] bytes : new byte[][] {Arrays.copyOf(packed, packed.length - 1), new byte[packed.length]}) {
            assertThatIOException().isThrownBy(() -> snapshots.restore(new ByteArrayInputStream(bytes), any -> {}));
        }
        assertThat(scratch).isEmptyDirectory();
    }

    @Test
    void aFailedSaveFailsTheWriteInsteadOfTheCut() {
        try (StateMachine.Snapshot snapshot = snapshots.cut(7, directory -> {
            throw new IOException("disk full");
        })) {
            assertThatIOException()
                    .isThrownBy(() -> snapshot.writeTo(new ByteArrayOutputStream()))
                    .withMessage("disk full");
        }
        assertThat(scratch).isEmptyDirectory();
    }
}
