package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.backend.LockBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A full heap leaves no lock that is renewed without a holder. */
class FullHeapLeaseTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final NativeBackend backend = new NativeBackend(session);
    private final OutOfMemoryError full = new OutOfMemoryError("simulated");

    @Test
    void aReleaseThatWasNotSentStopsTheRenewalsAndCanBeRetried() {
        LeasingLock locks = new LeasingLock(backend, LockOptions.renewing(), time);
        LockLease lease = locks.acquire("orders", TTL);
        session.failsReleases(full);
        assertThatThrownBy(lease::release).isSameAs(full);

        time.advanceMillis(5_000);
        assertThat(session.renewals).isEmpty();

        session.failsReleases(null);
        assertThat(lease.release()).isTrue();
        assertThat(locks.metrics().released()).isEqualTo(1);
        locks.close();
    }

    @Test
    void aRetriedReleaseRenewsTheLockWhileItWaits() {
        LeasingLock locks = new LeasingLock(backend, LockOptions.renewing(), time);
        LockLease lease = locks.acquire("orders", TTL);
        session.failsReleases(full);
        assertThatThrownBy(lease::release).isSameAs(full);
        time.advanceMillis(5_000);

        session.failsReleases(null);
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        session.releases.add(queued);
        assertThat(lease.releaseAsync()).isNotDone();
        time.advanceMillis(1_000);
        assertThat(session.renewals).isNotEmpty();

        queued.complete(true);
        session.renewals.clear();
        time.advanceMillis(20_000);
        assertThat(session.renewals).isEmpty();
        locks.close();
    }

    @Test
    void anAcquisitionThatFailsAfterItsGrantReleasesTheLock() {
        LockBackend failing = (LockBackend) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LockBackend.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("onEnd")) {
                        throw full;
                    }
                    return method.invoke(backend, arguments);
                });
        LeasingLock locks = new LeasingLock(failing, LockOptions.renewing(), time);
        assertThat(locks.acquireAsync("orders", TTL, Duration.ZERO)).isCompletedExceptionally();

        time.advanceMillis(5_000);
        assertThat(session.released).hasSize(1);
        assertThat(session.renewals).isEmpty();
    }
}
