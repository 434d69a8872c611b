package io.balsa.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Locks that processes share, each named by a key and held as a {@link LockLease}.
 *
 * <p>Two acquisitions of one key exclude each other, even within one process and one object. Prefer {@link #withLock}, which holds
 * a lock exactly as long as its work runs. After {@link #acquire}, close the {@link LockLease} yourself.
 *
 * <p>If the service fails, methods throw {@link io.balsa.raft.client.RequestException}, whose type says whether the request may
 * have taken effect. An invalid request, such as an empty key or a TTL that the service can't keep, is refused by
 * {@link IllegalArgumentException}. A Balsa cluster refuses requests beyond its own limits by
 * {@link io.balsa.statemachine.session.InvalidRequestException}.
 *
 * <p>A lease is not bound to a thread: one thread may acquire it and another release it. Continuations of the futures may block,
 * even to wait for other locks. Thread-safe.
 */
public interface DistributedLock extends AutoCloseable {
    /** Whether these locks have a feature. The use of a missing feature is refused by {@link UnsupportedCapabilityException}. */
    boolean supports(Capability capability);

    /**
     * Waits for a lock, runs the work on the calling thread, and releases the lock when the work has returned or thrown.
     *
     * <p>The lock has a TTL of 10 s, and is renewed whatever the {@link LockOptions} say. If it is lost, the thread is interrupted. A release
     * that fails is retried in the background, and does not fail the call. The lock is not reentrant.
     *
     * <p>Like any interrupt, that one closes a {@link java.nio.channels.FileChannel} that the work uses, also for other threads. Afterwards the
     * interrupt status is what it was before the loss. An interrupt of the application between the loss and the end of the work can't be
     * distinguished from Balsa's, and is cleared with it. So is one that an uninterruptible wait, such as {@code join()}, hides at the time of the loss.
     *
     * <p>If a lock is lost before the work has begun, the call releases the others, and acquires all again within the same wait.
     *
     * <p>With the Spring Boot starter, a transaction that the work commits is rolled back if the lock is lost. So is a
     * transaction that encloses this call and is not read-only, which keeps the lock until it completes. Its later
     * calls for that key go on under the same lock. It keeps a semaphore's permits only if they are the whole capacity.
     * Without the starter, Balsa can't see a transaction, so begin and commit it inside the work.
     *
     * <p>If the work returns an incomplete {@link CompletionStage} or {@link java.util.concurrent.Future}, the call
     * returns at once, and the lock is held until that future completes:
     *
     * <ul>
     *   <li>For a plain {@link CompletableFuture}, the call returns a copy, which behaves like the result of {@link
     *       #withLockAsync}. Cancelling the copy or timing it out neither stops the work nor releases its lock.
     *   <li>Any other future is returned itself, so cancelling it releases the lock, even if the work goes on. A lost
     *       lock fails a subclass of {@code CompletableFuture}, and other keys are released a second later.
     *   <li>A {@link java.util.concurrent.ScheduledFuture} that is periodic or still has a delay holds no lock.
     * </ul>
     *
     * <p>A lazy result, such as a {@code Stream}, a {@code Mono} or a {@code Flux}, runs <b>after the release</b>.
     * Consume a stream inside the work, and subscribe to a publisher inside {@code withLockAsync}:
     *
     * <pre>{@code
     * Mono<Receipt> receipt = Mono.fromFuture(
     *         () -> locks.withLockAsync("orders", wait, held -> charge(held.token()).toFuture()));
     * }</pre>
     *
     * <p>If this object or its session is closed meanwhile, the work is notified as if the lock were lost, and has one
     * second to stop. A virtual thread is interrupted only after 10 s, and its second counts from then. With the
     * starter, its transactions are rolled back from then on, except within {@code CurrentLock.savePosition}.
     *
     * @param wait the longest time to wait; zero does not wait
     * @return the result of the work
     * @throws E if the work throws it
     * @throws LockNotAcquiredException if the lock was not free in time; the work has not run
     * @throws LockLostException if the lock was lost before the work finished, even if the work ignored the interrupt. Check
     *     its {@linkplain LockLostException#outcome outcome} before a retry
     */
    default <T, E extends Exception> T withLock(String key, Duration wait, LockedWork<T, E> work) throws E {
        return withLock(List.of(key), LockTimes.waitAtMost(wait), work);
    }

    /**
     * Like {@link #withLock(String, Duration, LockedWork)}, for one or more keys. It waits for them in sorted order, so two calls can't
     * deadlock. If one is not free in time, the others are released. On a Balsa cluster, the keys after the first are requested together,
     * unless the wait is zero.
     *
     * @param keys at least one; their order and duplicates don't matter
     */
    default <T, E extends Exception> T withLock(Collection<String> keys, LockTimes times, LockedWork<T, E> work)
            throws E {
        return ScopedCalls.call(this, keys, times, true, work);
    }

    /**
     * Like {@link #withLock(Collection, LockTimes, LockedWork)}, but an enclosing transaction does not keep the locks.
     * Use it only for work that the transaction does not commit, such as a call to another service: the next holder
     * can't see uncommitted writes. A key that the transaction already keeps stays held.
     */
    default <T, E extends Exception> T withLockReleasedBeforeCommit(
            Collection<String> keys, LockTimes times, LockedWork<T, E> work) throws E {
        return ScopedCalls.call(this, keys, times, false, work);
    }

    /**
     * Like {@link #withLock(String, Duration, LockedWork)}, without blocking. The work starts on a thread of Balsa, and has the lock until the
     * future that it returns is complete. It learns of a loss from {@link HeldLocks}.
     *
     * @return completes after the release, or fails as soon as the lock is lost. Cancelling it or timing it out stops the wait; work that has
     *     started keeps its lock. After a loss, {@link LockLostException#whenFinished} has the outcome of the work
     */
    default <T> CompletableFuture<T> withLockAsync(
            String key, Duration wait, LockedWork<? extends CompletionStage<T>, Exception> work) {
        return withLockAsync(List.of(key), LockTimes.waitAtMost(wait), work);
    }

    /** Like {@link #withLockAsync(String, Duration, LockedWork)}, with the keys of {@link #withLock(Collection, LockTimes, LockedWork)}. */
    default <T> CompletableFuture<T> withLockAsync(
            Collection<String> keys, LockTimes times, LockedWork<? extends CompletionStage<T>, Exception> work) {
        return ScopedCalls.callAsync(this, keys, times, work);
    }

    /**
     * Acquires a lock if it is free.
     *
     * @param ttl how long the lease lasts, unless it is renewed
     * @return the lease; empty if the lock is held
     */
    default Optional<LockLease> tryAcquire(String key, Duration ttl) {
        return tryAcquire(key, ttl, Duration.ZERO);
    }

    /**
     * Acquires a lock, and waits for it if necessary. With {@link Capability#FAIRNESS}, waiters are served in the order of
     * arrival.
     *
     * @param ttl how long the lease lasts, unless it is renewed
     * @param wait the longest time to wait
     * @return the lease; empty if the lock was not free in time
     */
    Optional<LockLease> tryAcquire(String key, Duration ttl, Duration wait);

    /** Like {@link #tryAcquire(String, Duration)}. */
    default CompletableFuture<Optional<LockLease>> tryAcquireAsync(String key, Duration ttl) {
        return tryAcquireAsync(key, ttl, Duration.ZERO);
    }

    /**
     * Like {@link #tryAcquire(String, Duration, Duration)}. Cancel the future to stop waiting. A lock that was granted meanwhile
     * is released.
     *
     * <p>As in any {@link CompletableFuture}, a timeout or cancellation of a stage skips only that stage's function, and a timeout of
     * {@code get} skips none. A late grant is released only if every function that would receive it is skipped, as in
     * {@code thenCompose(work).orTimeout(…)}, or if there is none and {@code get} has timed out. If the caller returns within a minute,
     * with {@code get}, {@code join}, {@code getNow}, {@code isDone} or a new stage, the lock is requested again; later the future
     * fails. For a caller that polls, a grant is kept for at least a second.
     *
     * <p>The first function that receives the lease must see to its release: in
     * {@code thenApply(Optional::get).thenCompose(work).orTimeout(…)}, only {@code work} is skipped, and the lock stays held. It also
     * stays held after a timeout on another future's stage, as in {@code allOf(future)} or {@code other.thenCombine(future, work)}.
     * Kotlin's {@code await()} can drop a lease that arrives together with a cancellation. {@code withLockAsync} has none of these
     * problems.
     */
    CompletableFuture<Optional<LockLease>> tryAcquireAsync(String key, Duration ttl, Duration wait);

    /**
     * Acquires a lock that should be free. To wait for it, call {@link #acquire(String, Duration, Duration)}.
     *
     * @param ttl how long the lease lasts, unless it is renewed
     * @throws LockNotAcquiredException if it is held
     */
    default LockLease acquire(String key, Duration ttl) {
        try {
            return acquire(key, ttl, Duration.ZERO);
        } catch (LockNotAcquiredException held) {
            throw held.withoutWait("acquire");
        }
    }

    /**
     * Acquires a lock, and waits for it if necessary. With {@link Capability#FAIRNESS}, waiters are served in the order of
     * arrival.
     *
     * @param ttl how long the lease lasts, unless it is renewed
     * @param wait the longest time to wait
     * @throws LockNotAcquiredException if it was not free in time
     */
    default LockLease acquire(String key, Duration ttl, Duration wait) {
        return tryAcquire(key, ttl, wait).orElseThrow(() -> SelfWaits.notAcquired(this, key, wait));
    }

    /** Like {@link #acquire(String, Duration)}. */
    default CompletableFuture<LockLease> acquireAsync(String key, Duration ttl) {
        return acquireAsync(key, ttl, Duration.ZERO);
    }

    /**
     * Like {@link #acquire(String, Duration, Duration)}; may be cancelled as in
     * {@link #tryAcquireAsync(String, Duration, Duration)}.
     */
    CompletableFuture<LockLease> acquireAsync(String key, Duration ttl, Duration wait);

    /** Whether the lock is held, by any process. */
    boolean isLocked(String key);

    /** Like {@link #isLocked}. */
    CompletableFuture<Boolean> isLockedAsync(String key);

    /**
     * Returns the holders and waiters of a lock.
     *
     * @throws UnsupportedCapabilityException without {@link Capability#INSPECTION}
     */
    LockDescription describe(String key);

    /** Like {@link #describe}. */
    CompletableFuture<LockDescription> describeAsync(String key);

    /** Counts of the requests to this object so far. */
    LockMetrics metrics();

    /**
     * Ends all waits, releases all leases, and closes the connections that this object opened. A second call has no
     * effect. A lock that only a Spring transaction still keeps is released when that completes, and the connections
     * stay open until then; this method does not wait for that.
     */
    @Override
    void close();
}
