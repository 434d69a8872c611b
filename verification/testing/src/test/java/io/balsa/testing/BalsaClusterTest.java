package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Uses {@link BalsaCluster} as the test of an application does, and checks its Javadoc. */
@BalsaCluster(nodes = 3)
class BalsaClusterTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private Session sessionBefore;

    @BeforeEach
    void prepare(Session session) {
        sessionBefore = session;
    }

    @Test
    void allParametersOfATestAreOfOneSession(Session session, DistributedLock locks) {
        assertThat(session).isSameAs(sessionBefore);
        LockLease lease = locks.acquire("orders", TTL);
        assertThat(session.locks().list("orders")).hasSize(1);
        assertThat(lease.release()).isTrue();
    }

    @Test
    void anotherClientIsRefusedALockThatIsHeld(DistributedLock locks, TestCluster cluster) {
        try (LockLease held = locks.acquire("invoices", TTL);
                Session other = cluster.openSession()) {
            assertThat(NativeLock.on(other).tryAcquire("invoices", TTL)).isEmpty();
            assertThat(held.isValid()).isTrue();
        }
    }

    @Test
    void aLockOutlivesTheLeader(DistributedLock locks, TestCluster cluster) {
        try (LockLease held = locks.acquire("shipments", TTL)) {
            String first = cluster.leader();
            cluster.stop(first);
            assertThat(cluster.leader()).isNotEqualTo(first);
            assertThat(locks.isLocked("shipments")).isTrue();
            assertThat(held.isValid()).isTrue();
            cluster.start(first);
        }
    }

    @Nested
    class InANestedClass {
        @Test
        void theClusterIsTheSame(TestCluster cluster, Session session) {
            assertThat(cluster.nodes()).containsExactly("n1", "n2", "n3");
            assertThat(session).isSameAs(sessionBefore);
        }
    }
}
