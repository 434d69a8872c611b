package io.balsa.raft.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemorySnapshotStorageTest extends SnapshotStorageContract {
    @Override
    protected SnapshotStorage create() {
        return new MemorySnapshotStorage();
    }

    @Override
    protected SnapshotStorage reopen(SnapshotStorage opened) {
        opened.close();
        return opened;
    }

    @Test
    void aLogIsCostlyOnlyIfItIsMuchLargerThanTheState() throws IOException {
        MemorySnapshotStorage storage = new MemorySnapshotStorage();
        assertThat(storage.costlyLogBytes()).isEqualTo(1 << 20);
        SnapshotMetadata metadata = new SnapshotMetadata(1, 1, 0, Configuration.of(List.of(NodeId.of("n1"))));
        try (SnapshotStorage.Writing writing = storage.write(metadata)) {
            writing.output().write(new byte[1 << 20]);
            writing.publish();
        }
        assertThat(storage.costlyLogBytes()).isBetween(4L << 20, 5L << 20);
    }
}
