package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedGroupLogTest {
    @Test
    void theInterruptedStartOfOneGroupLeavesTheSharedLogOpen(@TempDir Path path) {
        try (DataDirectory directory = DataDirectory.open(path, "shop", NodeId.of("n1"));
                SharedGroupLogs logs = directory.openSharedLogs();
                LogStorage other = logs.of("other", "01".repeat(16))) {
            Thread.currentThread().interrupt();
            try (LogStorage starting = logs.of("a", "02".repeat(16))) {
                starting.reset(10);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            other.reset(20);
            assertThat(other.firstIndex()).isEqualTo(20);
        }
    }
}
