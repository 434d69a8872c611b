package io.balsa.lock;

import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** The holder adds a listener and releases its lock, while the session ends and a renewal is answered. */
class BackendLeaseRaceTest extends RaceTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    @Override
    protected void scenario(Threads threads) {
        Backend backend = new Backend();
        CountingTimer timer = new CountingTimer();
        LockMeter meter = new LockMeter();
        LeasesByKey leases = new LeasesByKey();
        Holding holding = new Holding("key", "id", 1, TTL, 0);
        BackendLease lease =
                new BackendLease(backend, timer, true, meter, holding, leases, new LeasesByKey.Origin(false));
        lease.start();
        CompletableFuture<Boolean> renewed = lease.renewAsync(TTL);
        Runnable endOfSession = backend.onEnd;

        AtomicInteger losses = new AtomicInteger();
        threads.execute(endOfSession);
        threads.execute(() -> backend.renewal.complete(Optional.of(holding.renewed(TTL, 1))));
        lease.onLost(losses::incrementAndGet);
        boolean wasReleased = lease.release();
        threads.join();

        check(
                losses.get() == (wasReleased ? 0 : 1),
                "A lease is either released, or its listener hears of the loss once.");
        check(!lease.isValid() && renewed.isDone(), "The lease has ended.");
        check(
                timer.pending.isEmpty() && backend.onEnd == null,
                "An ended lease leaves no timer and no listener behind.");
    }

    private static final class CountingTimer implements LeaseTimer {
        private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();

        @Override
        public long nanoTime() {
            return 1;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            pending.add(task);
            return () -> pending.remove(task);
        }

        @Override
        public Executor listeners() {
            return Runnable::run;
        }

        @Override
        public Executor callers() {
            return Runnable::run;
        }
    }

    private static final class Backend implements LockBackend {
        private final CompletableFuture<Optional<Holding>> renewal = new CompletableFuture<>();
        private volatile Runnable onEnd;

        @Override
        public String name() {
            return "test";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
            return renewal;
        }

        @Override
        public CompletableFuture<Boolean> release(Holding holding) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<Boolean> isLocked(String key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration onEnd(Runnable listener) {
            onEnd = listener;
            return () -> onEnd = null;
        }

        @Override
        public void close() {}
    }
}
