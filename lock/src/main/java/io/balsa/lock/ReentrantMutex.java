package io.balsa.lock;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A handle of one lock that may be acquired again while it is held. The lock is released after as many releases as acquisitions.
 * The handle counts, not the thread: all threads that share the handle share the lock.
 *
 * <p>After a loss, every acquisition must still be released, and {@link #release} returns false. Until then, the handle can't
 * acquire the lock again.
 *
 * <p>Thread-safe. Works over every {@link DistributedLock}.
 */
// Each continuation passes its failure to the future that it completes. A lock that can't be released ends with its
// TTL.
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
public final class ReentrantMutex implements AutoCloseable {
    private final DistributedLock locks;
    private final String key;
    private LockLease lease;
    private int count;

    /** Completed when the last acquisition that began has ended. Acquisitions of this handle follow each other. */
    private CompletableFuture<Void> lastTurn = CompletableFuture.completedFuture(null);

    private volatile boolean closed;

    /** Compared by identity. */
    private final Set<CompletableFuture<Boolean>> underWay = ConcurrentHashMap.newKeySet();

    /** @param locks stay open when the handle is closed */
    public ReentrantMutex(DistributedLock locks, String key) {
        this.locks = Objects.requireNonNull(locks, "locks");
        this.key = Objects.requireNonNull(key, "key");
    }

    /**
     * Acquires the lock, for the first time or again.
     *
     * @param ttl the shortest time that the lock is held from now on, unless it is renewed
     * @param wait the longest time to wait while another holder has the lock
     * @return false if the lock was not free in time
     * @throws LockLostException if the lock is lost, and earlier acquisitions are not released yet
     */
    public boolean tryAcquire(Duration ttl, Duration wait) {
        return LockFutures.joinOrCancel(tryAcquireAsync(ttl, wait), "acquire lock '" + key + "'");
    }

    /**
     * Acquires the lock, for the first time or again.
     *
     * @throws LockNotAcquiredException if the lock was not free in time
     * @throws LockLostException if the lock is lost, and earlier acquisitions are not released yet
     */
    public void acquire(Duration ttl, Duration wait) {
        if (!tryAcquire(ttl, wait)) {
            throw SelfWaits.notAcquired(locks, key, wait);
        }
    }

    /**
     * Like {@link #tryAcquire}. Cancel the future to stop waiting. A lock that was granted meanwhile is released. Timeouts work as in
     * {@link DistributedLock#tryAcquireAsync(String, Duration, Duration)}.
     */
    public CompletableFuture<Boolean> tryAcquireAsync(Duration ttl, Duration wait) {
        LeaseFuture<Boolean> entered = new LeaseFuture<>();
        underWay.add(entered);
        entered.onDone(() -> underWay.remove(entered));
        if (closed) {
            entered.completeExceptionally(closedFailure());
        }
        enqueue(ttl, System.nanoTime() + TimeUnit.NANOSECONDS.convert(wait), entered);
        return entered;
    }

    private void enqueue(Duration ttl, long deadlineNanos, LeaseFuture<Boolean> entered) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<Void> before;
        synchronized (this) {
            before = lastTurn;
            lastTurn = turn;
        }
        if (before.isDone()) {
            enter(ttl, deadlineNanos, entered, turn);
        } else {
            giveUpAt(deadlineNanos, entered);
            // On another thread: the one that ends a turn still has to answer its caller, and many turns may follow
            // each other.
            before.thenRunAsync(() -> enter(ttl, deadlineNanos, entered, turn), ApplicationThreads.shared());
        }
    }

    private static void giveUpAt(long deadlineNanos, LeaseFuture<Boolean> entered) {
        Runnable cancel = ApplicationThreads.schedule(
                Duration.ofNanos(deadlineNanos - System.nanoTime()), () -> entered.complete(false));
        entered.onDone(() -> cancel.run());
    }

    private void enter(Duration ttl, long deadlineNanos, LeaseFuture<Boolean> entered, CompletableFuture<Void> turn) {
        if (entered.isComplete()) {
            turn.complete(null);
            return;
        }
        LockLease held = lease().orElse(null);
        Duration wait = Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
        CompletableFuture<Optional<LockLease>> asked =
                Futures.begin(() -> held == null ? locks.tryAcquireAsync(key, ttl, wait) : extended(held, ttl));
        entered.onDone(() -> asked.cancel(false));
        asked.whenComplete((granted, failure) -> {
            boolean isGranted = failure == null && granted.isPresent();
            boolean wasReleased;
            synchronized (this) {
                wasReleased = lease != held;
                if (isGranted && !wasReleased) {
                    lease = granted.get();
                    count++;
                }
            }
            if (wasReleased) {
                // By other threads, while it was renewed. So it is acquired again.
                enter(ttl, deadlineNanos, entered, turn);
                return;
            }
            // The caller's continuations may acquire the lock again, or block.
            turn.complete(null);
            if (!isGranted) {
                Futures.complete(entered, false, failure);
                return;
            }
            // Fails if the handle was closed meanwhile, which has released the lock.
            Runnable release = () -> Futures.begin(this::releaseAsync);
            Runnable deliver = () -> {
                if (!entered.complete(true)) {
                    release.run();
                }
            };
            entered.offer(key, deliver, release, () -> enqueue(ttl, deadlineNanos, entered));
        });
    }

    /** Renews a lease that ends before the TTL. Fails with {@link LockLostException} if the lock is lost. */
    private CompletableFuture<Optional<LockLease>> extended(LockLease held, Duration ttl) {
        boolean isLongEnough = !held.isValid() || held.remaining().compareTo(ttl) >= 0;
        CompletableFuture<Boolean> renewed =
                isLongEnough ? CompletableFuture.completedFuture(held.isValid()) : held.renewAsync(ttl);
        return renewed.thenApply(isHeld -> {
            if (!isHeld) {
                throw new LockLostException(key);
            }
            return Optional.of(held);
        });
    }

    /** How many acquisitions are not released yet; 0 if this handle does not hold the lock. */
    public synchronized int holdCount() {
        return count;
    }

    /** The lease of the lock; empty if this handle does not hold it. */
    public synchronized Optional<LockLease> lease() {
        return Optional.ofNullable(lease);
    }

    /**
     * Releases one acquisition. The last release releases the lock.
     *
     * @return false if the lock was lost
     * @throws IllegalStateException if the lock was already released as often as it was acquired
     */
    public boolean release() {
        return leave(LockLease::release, Function.identity());
    }

    /** Like {@link #release}. */
    public CompletableFuture<Boolean> releaseAsync() {
        return leave(LockLease::releaseAsync, CompletableFuture::completedFuture);
    }

    /**
     * Ends one acquisition.
     *
     * @param release releases the lock after the last acquisition
     * @param others gets whether the lock is still held for the other acquisitions
     */
    private <T> T leave(Function<LockLease, T> release, Function<Boolean, T> others) {
        LockLease left;
        synchronized (this) {
            if (count == 0) {
                throw new IllegalStateException(
                        "lock '" + key + "' is not held by this handle; release it as often as it was acquired");
            }
            count--;
            if (count > 0) {
                return others.apply(lease.isValid());
            }
            left = lease;
            lease = null;
        }
        return release.apply(left);
    }

    private NotAppliedException closedFailure() {
        return new NotAppliedException("the handle of lock '" + key + "' is closed; make another");
    }

    /**
     * Releases the lock, however often it was acquired, and ends the acquisitions in progress. The handle can't be used again.
     */
    @Override
    public void close() {
        closed = true;
        List.copyOf(underWay).forEach(entered -> entered.completeExceptionally(closedFailure()));
        LockLease released;
        synchronized (this) {
            released = lease;
            lease = null;
            count = 0;
        }
        if (released != null) {
            released.close();
        }
    }
}
