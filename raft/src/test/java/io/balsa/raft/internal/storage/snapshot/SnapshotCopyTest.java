package io.balsa.raft.internal.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotCopyTest {
    private static final SnapshotMetadata METADATA =
            new SnapshotMetadata(9, 2, 100, Configuration.of(List.of(NodeId.of("n1"))));

    private final SnapshotStorage own = new MemorySnapshotStorage();

    private static byte[] stateOf(int bytes) {
        byte[] state = new byte[bytes];
        new Random(bytes).nextBytes(state);
        return state;
    }

    private static byte[] fileOf(byte[] state) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SnapshotEncoder encoder = new SnapshotEncoder(METADATA, file);
        encoder.write(state);
        encoder.finish();
        return file.toByteArray();
    }

    private void copy(byte[] file, int partBytes) throws IOException {
        try (SnapshotCopy copy = new SnapshotCopy(own)) {
            for (int from = 0; from < file.length; from += partBytes) {
                int to = Math.min(file.length, from + partBytes);
                copy.add(Arrays.copyOfRange(file, from, to), to == file.length);
            }
            copy.publish();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "10, 1000", "65536, 8192", "3000000, 8191", "3000000, 2000000"})
    void partsOfAnySizeGiveTheSameSnapshot(int stateBytes, int partBytes) throws IOException {
        copy(fileOf(stateOf(stateBytes)), partBytes);

        assertThat(own.latest().orElseThrow().metadata()).isEqualTo(METADATA);
        try (InputStream input = own.read(own.latest().orElseThrow())) {
            assertThat(input).hasBinaryContent(stateOf(stateBytes));
        }
    }

    @Test
    void aDamagedOrShortSnapshotIsNotKept() throws IOException {
        byte[] file = fileOf(stateOf(100_000));
        byte[] cut = Arrays.copyOf(file, file.length - 1);
        file[50_000] ^= 1;

        assertThatThrownBy(() -> copy(file, 8192)).hasMessageContaining("the checksum of block 0");
        assertThatThrownBy(() -> copy(cut, 8192)).hasMessageContaining("it ends in its trailer");
        assertThat(own.latest()).isEmpty();
    }
}
