package shop;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.balsa.lock.LockLease;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestClient;
import io.balsa.testing.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@BalsaCluster
class ClusterTest {
    @Test
    void aPausedClientLosesItsLock(TestCluster cluster) throws Exception {
        TestClient client = cluster.client("shop-1");
        LockLease lease = client.locks().acquire("job", Duration.ofSeconds(10), Duration.ofMinutes(1));
        cluster.pause(client, Duration.ofMinutes(1));
        assertFalse(lease.isValid());
    }
}
