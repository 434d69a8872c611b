package io.balsa.raft.internal.storage.snapshot;

import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.bytes;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.read;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.state;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.store;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage.Receiving;
import io.balsa.raft.internal.storage.KernelCache;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.testrules.TestSeeds;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of which the last process left parts only in the kernel's cache. */
@Tag("slow")
@Tag("random")
class SnapshotsAfterFailedSyncTest {
    private static final int STATE_BYTES = 300_000;

    @TempDir
    Path temporary;

    private final long seed = TestSeeds.seed();

    private Path directory() {
        return temporary.resolve("snapshots");
    }

    /** A disk hangs, its operator kills the process, and only then the sync fails. */
    @Test
    @Tag("case-28")
    @Tag("case-50")
    void aResumedSnapshotSurvivesAPowerCut() throws IOException {
        KernelCache kernel = new KernelCache(directory(), 2 * STATE_BYTES, new Random(seed));
        SnapshotDescription offered;
        byte[] offeredBytes;
        try (SnapshotStorage leader = new MemorySnapshotStorage()) {
            offered = write(leader, 20, STATE_BYTES);
            offeredBytes = bytes(leader, offered);
        }
        kernel.failSyncsOf(file -> file.endsWith(SnapshotFiles.INCOMING_PART));
        FileSnapshotStorage killed = FileSnapshotStorage.open(directory(), killedByFailures(kernel));
        Receiving interrupted = killed.receive(offered);
        store(interrupted, offeredBytes, offeredBytes.length);
        assertThatThrownBy(interrupted::publish).hasMessage("killed");

        kernel.failSyncsOf(file -> false);
        try (SnapshotStorage storage = FileSnapshotStorage.open(directory(), kernel);
                Receiving receiving = storage.receive(offered)) {
            assertThat(receiving.nextOffset()).isEqualTo(offeredBytes.length);
            assertThat(receiving.publish()).isTrue();
        }
        interrupted.close();
        Path image = temporary.resolve("image");
        kernel.powerCut(image);
        try (SnapshotStorage storage = FileSnapshotStorage.open(image)) {
            assertThat(storage.latest()).as("seed %d", seed).contains(offered);
            assertThat(read(storage, offered)).as("seed %d", seed).isEqualTo(state(20, STATE_BYTES));
        }
    }

    /** Ends the test's action at this point, as if the process was killed. */
    private static Syncer killedByFailures(Syncer syncer) {
        return (channel, file) -> {
            try {
                syncer.force(channel, file);
            } catch (IOException e) {
                throw new AssertionError("killed", e);
            }
        };
    }

    @Test
    @Tag("case-36")
    void theNameOfASnapshotIsMadeDurableBeforeTheSnapshotCounts() {
        try (SnapshotStorage storage = FileSnapshotStorage.open(directory())) {
            write(storage, 10, 1000);
        }
        List<Path> synced = new ArrayList<>();
        Syncer recording = new Syncer() {
            @Override
            public void force(FileChannel channel, Path file) {
                throw new AssertionError("no snapshot is written");
            }

            @Override
            public void forceDirectory(Path directory) {
                synced.add(directory);
            }
        };
        try (SnapshotStorage storage = FileSnapshotStorage.open(directory(), recording)) {
            assertThat(storage.latest()).isPresent();
            assertThat(synced).containsExactly(directory());
        }
    }
}
