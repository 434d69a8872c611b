package io.balsa.lock;

import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Semaphores of a Balsa cluster. Each key has a number of permits, and a holder acquires all the permits that it needs at once.
 * Requests are served in the order of arrival, so a small request never overtakes a large one.
 *
 * <p>While a key has holders or waiters, all clients must use the same capacity. Another capacity is refused by
 * {@link io.balsa.statemachine.session.InvalidRequestException}, as is a key that is in use as a lock. Permits are leases: the
 * permits of a dead process are free again when their TTL or the session ends.
 *
 * <p>For a limit that can change during a rolling deployment, keep the capacity at 1,000,000, and let each holder take
 * {@code permits(1_000_000 / limit)}. That is exact for limits up to 1,000.
 *
 * <p>If a key is already in use with a small capacity, move to a new key. Both have holders during that rollout, unless you
 * first roll out a version that acquires the old key and then the new one.
 *
 * <p>Thread-safe. Closing it releases its permits, and leaves the session open.
 */
public final class NativeSemaphore implements AutoCloseable {
    private final Session session;
    private final int capacity;
    private final LockOptions options;
    private final Map<Integer, DistributedLock> byPermits = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private NativeSemaphore(Session session, int capacity, LockOptions options) {
        this.session = Objects.requireNonNull(session, "session");
        this.options = Objects.requireNonNull(options, "options");
        if (capacity < 1) {
            throw new IllegalArgumentException("a semaphore has at least 1 permit, not " + capacity);
        }
        this.capacity = capacity;
    }

    /** Opens semaphores over a session. Leases end with their TTL unless the application renews them. */
    public static NativeSemaphore on(Session session, int capacity) {
        return on(session, capacity, LockOptions.defaults());
    }

    /**
     * Opens semaphores over a session.
     *
     * @param capacity how many permits each key has, 1 to 1,000,000
     */
    public static NativeSemaphore on(Session session, int capacity, LockOptions options) {
        return new NativeSemaphore(session, capacity, options);
    }

    /**
     * Locks that each take the given number of permits. One process may hold a key several times.
     *
     * <p>A Spring transaction keeps the permits of {@code withLock} only if they are the whole capacity.
     *
     * @throws IllegalArgumentException if the number is not from 1 to the capacity
     */
    public DistributedLock permits(int permits) {
        if (permits < 1 || permits > capacity) {
            throw new IllegalArgumentException(permits + " permits are not from 1 to the capacity, " + capacity);
        }
        NativeBackend.Grant grant =
                permits == capacity ? NativeBackend.Grant.ALL_PERMITS : NativeBackend.Grant.SOME_PERMITS;
        DistributedLock locks = byPermits.computeIfAbsent(
                permits,
                count -> LeasingLock.over(
                        new NativeBackend(session, grant, (key, ttl) -> LockRequest.permits(key, count, capacity, ttl)),
                        options));
        if (closed) {
            locks.close();
        }
        return locks;
    }

    /**
     * Acquires one permit, and waits for it if necessary.
     *
     * @throws LockNotAcquiredException if no permit was free in time
     */
    public LockLease acquire(String key, Duration ttl, Duration wait) {
        return permits(1).acquire(key, ttl, wait);
    }

    /** How many permits of a key are free. */
    public int available(String key) {
        return available(session.locks().show(key));
    }

    /** Like {@link #available}. */
    public CompletableFuture<Integer> availableAsync(String key) {
        return session.locks().showAsync(key).thenApply(this::available);
    }

    private int available(LockInfo info) {
        return info.isHeld() ? Math.max(0, info.capacity() - info.permits()) : capacity;
    }

    @Override
    public void close() {
        closed = true;
        byPermits.values().forEach(DistributedLock::close);
    }
}
