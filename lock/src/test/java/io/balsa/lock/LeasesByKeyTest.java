package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a lock object remembers of its leases, with a manual clock. */
class LeasesByKeyTest {
    private static final Duration TTL = Duration.ofSeconds(4);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);

    @Test
    void onlyTheThreadThatRequestedAValidLeaseHoldsIt() throws Exception {
        LockLease blocking = locks.acquire("blocking", TTL);
        locks.acquireAsync("future", TTL).join();
        FutureTask<Boolean> ofOther = new FutureTask<>(() -> locks.isHeldByCaller("blocking", false));
        new Thread(ofOther).start();

        assertThat(ofOther.get()).isFalse();
        assertThat(locks.isHeldByCaller("blocking", true)).isTrue();
        assertThat(locks.isHeldByCaller("future", true)).isFalse();
        assertThat(locks.isHeldByCaller("future", false)).isTrue();
        blocking.close();
        assertThat(locks.isHeldByCaller("blocking", false)).as("released").isFalse();
        time.advanceMillis(TTL.toMillis());
        assertThat(locks.isHeldByCaller("future", false)).as("expired").isFalse();
    }

    @Test
    void aKeyThatIsNoTextIsRefused() {
        assertThatThrownBy(() -> locks.acquire("\ud800", TTL))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("half of a surrogate pair");
        assertThatThrownBy(() -> locks.isLocked("\ud800")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherReleasedNorExpiredLeasesAreRetained(boolean isReleased) {
        List<WeakReference<Object>> garbage = new ArrayList<>();
        IntStream.range(0, 10).forEach(order -> {
            LockLease lease = locks.acquire("order-" + order, TTL);
            garbage.add(new WeakReference<>(lease));
            if (isReleased) {
                lease.close();
            }
        });
        // The manual timer may still refer to cancelled tasks.
        time.advanceMillis(TTL.toMillis());
        session.released.clear();
        Awaitility.await().until(() -> {
            System.gc();
            return garbage.stream().allMatch(reference -> reference.refersTo(null));
        });
        locks.close();
    }
}
