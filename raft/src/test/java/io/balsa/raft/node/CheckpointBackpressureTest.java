package io.balsa.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.SnapshotMetadata;
import io.balsa.raft.hosted.Checkpoints;
import io.balsa.raft.memory.MemorySnapshotStorage;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.SnapshotStorage;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.storage.DiskMachine;
import io.balsa.raft.storage.StoreDirectory;
import io.balsa.raft.storage.Syncer;
import io.balsa.raft.threads.Signal;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader with a full log waits for the marker of a state on disk, but not for the checksums of the whole store. */
class CheckpointBackpressureTest {
    private static final class Store implements DiskState {
        private byte[] position;

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            position = newPosition;
            return List.of();
        }

        @Override
        public void sync() {}

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.write(Files.createDirectories(target).resolve("position"), position);
        }

        @Override
        public void close() {}
    }

    /** Runs an action at each write, which a checkpoint also makes before it checksums a file. */
    private record Observed(StateMachine.Snapshot cut, Runnable onWrite) implements StateMachine.Snapshot {
        @Override
        public long index() {
            return cut.index();
        }

        @Override
        public void writeTo(OutputStream output) throws IOException {
            cut.writeTo(new FilterOutputStream(output) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    onWrite.run();
                    out.write(bytes, offset, length);
                }
            });
        }

        @Override
        public void close() {
            cut.close();
        }
    }

    @Test
    void commandsAreAcceptedWhileACheckpointIsChecksummed(@TempDir Path data) {
        TestLog log = new TestLog();
        DiskMachine<Store> machine =
                new DiskMachine<>(directory -> new Store(), new StoreDirectory(data, Syncer.DISK), "group", "");
        try (SnapshotStorage storage = machine.open(log, new MemorySnapshotStorage())) {
            List<LogEntry> entries = List.of(new LogEntry(1, 1, EntryType.NO_OP, 0, new byte[0]));
            log.append(entries);
            log.setBytesPerEntry(1L << 30);
            machine.applyAll(entries);
            Signal wakeup = () -> {};
            LogRetention retention = new LogRetention(new CompactionPolicy(1 << 20, 1 << 20, 0), log, storage);
            SnapshotWriter writer =
                    new SnapshotWriter(storage, retention, Long.MAX_VALUE, () -> 0, wakeup, new Reports(wakeup));
            Backpressure backpressure = new Backpressure(
                    new LogWriter(log, 1 << 20, () -> 0, wakeup, wakeup), Optional.of(writer), () -> true);
            CompletableFuture<SnapshotStorage.Source> checkpoint = ((Checkpoints) storage).request();
            List<Boolean> rejects = new ArrayList<>();
            writer.submit(new SnapshotWriter.Cut(
                    new Observed(
                            machine.cutSnapshot(),
                            () -> rejects.add(backpressure.rejection().isPresent())),
                    new SnapshotMetadata(1, 1, 0, Configuration.of(List.of(NodeId.of("n1")))),
                    false,
                    false));
            writer.doWork();
            assertThat(checkpoint).isCompleted();
            checkpoint.join().close();
            assertThat(rejects).as("at the file, and at the marker").containsExactly(false, true);
        }
    }
}
