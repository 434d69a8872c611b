package io.balsa.spring.shedlock;

import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A lock that ends after a given time, even if this process dies or is disconnected, because the cluster ends it. The cluster keeps each
 * lock for at least 100 ms, and can't shorten its time. So this process releases the lock itself if it must end earlier. Thread-safe.
 */
final class EndingLock {
    /** The shortest time for which the cluster keeps a lock. */
    private static final Duration SHORTEST = Duration.ofMillis(100);

    private final Locks locks;
    private final ScheduledExecutorService timer;
    private final LockId id;

    /** The end of the lock, as a value of {@link System#nanoTime}. */
    private long endNanos;

    /** The time at which the cluster ends the lock. */
    private long clusterEndNanos;

    private boolean isReleased;
    private Future<?> release;

    private EndingLock(Locks locks, ScheduledExecutorService timer, LockGrant grant, Duration duration) {
        this.locks = locks;
        this.timer = timer;
        this.id = grant.id();
        this.clusterEndNanos = grant.sentNanos();
        endAfter(duration, grant);
    }

    /** Acquires a lock if it is free. */
    static Optional<EndingLock> acquire(Locks locks, ScheduledExecutorService timer, String key, Duration duration) {
        return locks.acquire(LockRequest.exclusive(key, ttl(duration)))
                .map(grant -> new EndingLock(locks, timer, grant, duration));
    }

    private static Duration ttl(Duration duration) {
        return duration.compareTo(SHORTEST) < 0 ? SHORTEST : duration;
    }

    private synchronized void endAfter(Duration duration, LockGrant grant) {
        if (release != null) {
            release.cancel(false);
        }
        endNanos = grant.sentNanos() + duration.toNanos();
        long grantedNanos = grant.sentNanos() + grant.ttl().toNanos();
        if (grantedNanos - clusterEndNanos > 0) {
            clusterEndNanos = grantedNanos;
        }
        if (endNanos - clusterEndNanos < 0) {
            release = timer.schedule(this::releaseInTime, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private void releaseInTime() {
        synchronized (this) {
            if (isReleased || endNanos - System.nanoTime() > 0) {
                return;
            }
            isReleased = true;
        }
        locks.releaseInBackground(id);
    }

    /** Whether the lock may still be held. */
    synchronized boolean isHeld() {
        return !isReleased && endNanos - System.nanoTime() > 0;
    }

    /** Whether the cluster has ended the lock by itself. */
    synchronized boolean isOver() {
        return clusterEndNanos - System.nanoTime() <= 0;
    }

    /**
     * Changes the end of the lock.
     *
     * @param duration from now
     * @return false if it had ended before
     */
    boolean extend(Duration duration) {
        if (!isHeld()) {
            return false;
        }
        Optional<LockGrant> renewed = locks.renew(id, ttl(duration));
        synchronized (this) {
            if (renewed.isEmpty() || isReleased) {
                return false;
            }
            endAfter(duration, renewed.get());
            return true;
        }
    }

    /**
     * Releases the lock now.
     *
     * @return false if it had ended before
     */
    boolean release() {
        endNow();
        return locks.release(id);
    }

    /** Like {@link #release}. */
    CompletableFuture<Boolean> releaseAsync() {
        endNow();
        return locks.releaseAsync(id);
    }

    /** Releases the lock when the cluster responds again. */
    void releaseInBackground() {
        locks.releaseInBackground(id);
    }

    private synchronized void endNow() {
        isReleased = true;
        if (release != null) {
            release.cancel(false);
        }
    }
}
