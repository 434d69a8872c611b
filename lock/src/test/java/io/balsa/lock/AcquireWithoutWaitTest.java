package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.internal.local.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The one duration of {@code acquire} is a TTL, while that of {@code withLock} is a wait. */
class AcquireWithoutWaitTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static TestCluster cluster;
    private static DistributedLock locks;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inMemory(1);
        locks = NativeLock.on(cluster.node("n1").openSession());
        NativeLock.on(cluster.node("n1").openSession()).acquire("held", HOUR);
    }

    @AfterAll
    static void stop() {
        locks.close();
        cluster.close();
    }

    @Test
    void theExceptionSaysThatTheDurationIsTheTtl() {
        assertThatThrownBy(() -> locks.acquire("held", HOUR))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessage("the lock 'held' is held by another; wait for it, or try later (the duration in"
                        + " acquire(key, ttl) is the TTL, not a wait; acquire(key, ttl, wait) waits)");
        assertThatThrownBy(locks.acquireAsync("held", HOUR)::join)
                .cause()
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("is the TTL, not a wait; acquireAsync(key, ttl, wait) waits");
    }

    @Test
    void aThreadThatHoldsTheLockItselfHearsThatToo() {
        try (LockLease lease = locks.acquire("own", HOUR)) {
            assertThat(lease.isValid()).isTrue();
            assertThatThrownBy(() -> locks.acquire("own", HOUR))
                    .hasMessageContainingAll("this thread waits for itself", "is the TTL");
        }
    }

    @Test
    void aCallThatNamesItsWaitGetsNoSuchHint() {
        assertThatThrownBy(() -> locks.acquire("held", HOUR, Duration.ZERO)).hasMessageEndingWith("try later");
        assertThatThrownBy(() -> locks.withLock("held", Duration.ZERO, HeldLocks::token))
                .hasMessageEndingWith("try later");
        assertThatThrownBy(locks.acquireAsync("held", HOUR, Duration.ZERO)::join)
                .hasMessageEndingWith("try later");
    }
}
