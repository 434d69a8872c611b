package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.backend.Holding;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** A holder releases its lease just as it expires in an outage, during which the cluster keeps the lock. */
class ReleaseAtExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final String PAUSED = "paused-in-clock";

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final NativeBackend backend = new NativeBackend(session);
    private final Semaphore resume = new Semaphore(0);
    private final LeasesByKey leases = new LeasesByKey(this::pausingClock);

    @Test
    void theClusterStillGetsTheRelease() throws InterruptedException {
        BackendLease lease = lease("orders");
        BackendLease other = lease("other");
        lease.start();
        // This thread holds the list of lost leases, which a release updates just before it checks its lease's state.
        Thread paused = new Thread(() -> leases.lost(other), PAUSED);
        paused.start();
        await().until(resume::hasQueuedThreads);
        Thread holder = new Thread(lease::close);
        holder.start();
        awaitBlocked(holder, paused);

        synchronized (lease) {
            resume.release();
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
                new BackendLease(backend, time, true, new LockMeter(), holding, leases, leases.asks(key, false));
        leases.add(lease, false, true);
        return lease;
    }

    private long pausingClock() {
        if (Thread.currentThread().getName().equals(PAUSED)) {
            resume.acquireUninterruptibly();
        }
        return time.nanoTime();
    }

    private static void awaitBlocked(Thread waiter, Thread owner) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        await().until(() -> threads.getThreadInfo(waiter.getId()).getLockOwnerId() == owner.getId());
    }
}
