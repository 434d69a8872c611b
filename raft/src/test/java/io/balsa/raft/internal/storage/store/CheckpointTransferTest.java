package io.balsa.raft.internal.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The way of a checkpoint's files from one server to another. */
class CheckpointTransferTest {
    private static final byte[] SESSIONS = {1, 2, 3};
    private static final SnapshotMetadata METADATA =
            new SnapshotMetadata(7, 2, 0, Configuration.of(List.of(NodeId.of("n1"))));

    private final List<String> synced = new ArrayList<>();
    private final byte[] large = new byte[10_000];

    @TempDir
    Path sender;

    @TempDir
    Path receiver;

    private StoreDirectory directory;
    private CheckpointSource source;

    @BeforeEach
    void makeCheckpoint() throws IOException {
        new SplittableRandom(1).nextBytes(large);
        Files.write(sender.resolve("a"), large);
        Files.createFile(sender.resolve("empty"));
        Files.createDirectories(sender.resolve("sub/none"));
        Files.write(sender.resolve("sub/b"), large);
        CheckpointManifest manifest = CheckpointManifest.of(sender, SESSIONS, () -> {});
        source = new CheckpointSource(sender, manifest, manifest.describe(METADATA), wasSent -> {});
        directory = new StoreDirectory(receiver, new Syncer() {
            @Override
            public void force(FileChannel channel, Path file) {
                synced.add(file.getFileName().toString());
            }

            @Override
            public void forceDirectory(Path path) {
                synced.add(path.getFileName().toString());
            }
        });
    }

    @AfterEach
    void close() {
        source.close();
    }

    private CheckpointReceiving receive(SnapshotDescription description) throws IOException {
        return new CheckpointReceiving(directory, description, sessions -> {
            assertThat(sessions).isEqualTo(SESSIONS);
            synced.add("marker");
        });
    }

    private void send(CheckpointReceiving receiving, long upTo, int chunkBytes) throws IOException {
        while (receiving.nextOffset() < upTo) {
            receiving.store(
                    source.read(receiving.nextOffset(), (int) Math.min(chunkBytes, upTo - receiving.nextOffset())));
        }
    }

    private void finish(CheckpointReceiving receiving, int chunkBytes) throws IOException {
        send(receiving, source.description().sizeBytes(), chunkBytes);
        assertThat(receiving.publish()).isTrue();
        directory.recover(METADATA.index());
        assertThat(directory.store().resolve("a")).hasBinaryContent(large);
        assertThat(directory.store().resolve("sub/b")).hasBinaryContent(large);
        assertThat(directory.store().resolve("empty")).isEmptyFile();
        assertThat(directory.store().resolve("sub/none")).isEmptyDirectory();
        assertThat(receiver.toFile().list()).containsExactly("store");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4096, 1 << 20})
    void everyFileIsDurableBeforeTheMarker(int chunkBytes) throws IOException {
        try (CheckpointReceiving receiving = receive(source.description())) {
            finish(receiving, chunkBytes);
        }
        assertThat(synced)
                .containsSubsequence(
                        "a",
                        "empty",
                        "b",
                        "checkpoint-1",
                        "sub",
                        "none",
                        receiver.getFileName().toString(),
                        "marker");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransferResumesAndFetchesACorruptFileAgain(boolean isCorrupt) throws IOException {
        try (CheckpointReceiving receiving = receive(source.description())) {
            send(receiving, 15_000, 4096);
        }
        if (isCorrupt) {
            Path part = directory.incoming(source.description()).resolve("files/sub/b");
            Files.write(part, new byte[(int) Files.size(part)]);
        }
        try (CheckpointReceiving receiving = receive(source.description())) {
            assertThat(receiving.nextOffset()).isEqualTo(15_000);
            finish(receiving, 4096);
        }
    }

    @Test
    void aLargeFileIsSyncedAsItArrivesAndNotReadAgain(@TempDir Path other) throws IOException {
        Files.write(other.resolve("large"), new byte[17 << 20]);
        CheckpointManifest manifest = CheckpointManifest.of(other, SESSIONS, () -> {});
        source.close();
        source = new CheckpointSource(other, manifest, manifest.describe(METADATA), wasSent -> {});
        long size = source.description().sizeBytes();
        try (CheckpointReceiving receiving = receive(source.description())) {
            send(receiving, size - 1, 256 << 10);
            assertThat(synced).filteredOn("large"::equals).hasSize(2);
            // Only a second read of the file would notice this.
            Files.write(
                    directory.incoming(source.description()).resolve("files/large"), large, StandardOpenOption.WRITE);
            receiving.store(source.read(size - 1, 1));
            assertThat(receiving.nextOffset()).isEqualTo(size);
            assertThat(synced).filteredOn("large"::equals).hasSize(3);
        }
    }

    @Test
    void aFileThatChangesAfterTheCheckpointIsNotSent() throws IOException {
        Files.write(sender.resolve("a"), new byte[large.length]);
        assertThatThrownBy(() -> source.read(9_000, 4096))
                .isInstanceOf(SnapshotDamagedException.class)
                .hasMessageContaining("may hard-link only immutable files");
    }

    @Test
    void aPathOutsideOfTheCheckpointIsRejected() throws IOException {
        CheckpointManifest good = CheckpointManifest.of(sender, SESSIONS, () -> {});
        byte[] bytes = new String(good.bytes(), StandardCharsets.ISO_8859_1)
                .replace("empty", "../up")
                .getBytes(StandardCharsets.ISO_8859_1);
        try (CheckpointReceiving receiving =
                receive(new CheckpointManifest(good.items(), SESSIONS, bytes).describe(METADATA))) {
            receiving.store(bytes);
            assertThatThrownBy(() -> receiving.store(large)).hasMessageContaining("outside of its directory");
        }
        assertThat(receiver).isEmptyDirectory();
    }
}
