package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.backend.Holding;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A holder releases its lease just as it expires in an outage, during which the cluster keeps the lock. */
class ReleaseAtExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final NativeBackend backend = new NativeBackend(session);
    private final LeasesByKey leases = new LeasesByKey();

    @Test
    void theClusterStillGetsTheRelease() throws InterruptedException {
        BackendLease lease = lease("orders");
        lease.start();
        Thread holder = new Thread(lease::close);

        synchronized (lease) {
            holder.start();
            awaitBlocked(holder, Thread.currentThread());
            time.advanceMillis(TTL.toMillis());
        }
        holder.join();

        assertThat(session.released).isEmpty();
        assertThat(session.releasedInBackground).singleElement().hasToString(lease.id());
    }

    private BackendLease lease(String key) {
        Holding holding = new Holding(key, "1-1-1@" + key, 1, TTL, time.nanoTime());
        BackendLease lease =
                new BackendLease(backend, time, true, new LockMeter(), holding, leases, new LeasesByKey.Origin(false));
        leases.add(lease, false, true);
        return lease;
    }

    private static void awaitBlocked(Thread waiter, Thread owner) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        await().until(() -> threads.getThreadInfo(waiter.threadId()).getLockOwnerId() == owner.threadId());
    }
}
