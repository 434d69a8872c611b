package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The example of docs/guide/embedding.md. */
// docs/guide/embedding.md begins here.
@BalsaCluster(nodes = 3)
class OrdersTest {
    @Test
    void aLockOutlivesTheLeader(DistributedLock locks, TestCluster cluster) {
        try (LockLease lease = locks.acquire("orders", Duration.ofSeconds(10))) {
            cluster.stop(cluster.leader());
            assertThat(locks.isLocked("orders")).isTrue();
            assertThat(lease.isValid()).isTrue();
        }
    }
}
// docs/guide/embedding.md ends here.
