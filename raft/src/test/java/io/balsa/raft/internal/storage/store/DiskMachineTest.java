package io.balsa.raft.internal.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.DiskState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskMachineTest {
    private final List<Long> applied = new ArrayList<>();
    private byte[] stored = new byte[0];

    /** The simulator does not reach this: there, the first batch after a restart ends at the store's position. */
    @Test
    void aBatchThatSpansTheStoresPositionAppliesOnlyTheRest(@TempDir Path data) {
        List<LogEntry> entries = LongStream.rangeClosed(1, 4)
                .mapToObj(index -> new LogEntry(index, 1, EntryType.COMMAND, 0, new byte[] {1}))
                .toList();
        MemoryLogStorage log = new MemoryLogStorage();
        log.append(entries);
        for (int committed : List.of(2, 4)) {
            DiskMachine<Store> machine =
                    new DiskMachine<>(path -> new Store(), new StoreDirectory(data, Syncer.DISK), "group", "");
            SnapshotStorage opened = machine.open(log, new MemorySnapshotStorage());
            machine.applyAll(entries.subList(0, committed));
            opened.close();
        }
        assertThat(applied).containsExactly(1L, 2L, 3L, 4L);
    }

    private final class Store implements DiskState {
        @Override
        public byte[] position() {
            return stored;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) {
            stored = position;
            commands.forEach(command -> applied.add(command.index()));
            return commands.stream().map(Command::bytes).toList();
        }

        @Override
        public void sync() {}

        @Override
        public void checkpoint(Path directory) {}

        @Override
        public void close() {}
    }
}
