package io.balsa.spring.integration;

import io.balsa.lock.LockLostException;
import io.balsa.lock.ThreadBoundLock;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.integration.support.locks.DistributedLock;

/**
 * One lock of a {@link BalsaLockRegistry}: a lock within the process, whose owner then acquires the lock of the
 * cluster.
 */
final class RegistryLock implements DistributedLock {
    private static final Log LOG = Log.of(RegistryLock.class);

    private final String key;
    private final Duration ttl;
    private final Function<Duration, ThreadBoundLock> cluster;
    private final Consumer<RegistryLock> locked;
    private final Consumer<RegistryLock> unlocked;

    /** Fair, as the locks of the cluster are. */
    private final ReentrantLock local = new ReentrantLock(true);

    // Guarded by the local lock.
    /** The lease of the lock of the cluster, while the local lock is owned. */
    private ThreadBoundLock owned;

    /** One way to acquire the lock of the cluster. */
    @FunctionalInterface
    private interface Attempt<E extends Exception> {
        boolean acquires(ThreadBoundLock lock) throws E;
    }

    /**
     * @param ttl the TTL for callers that give none
     * @param cluster makes a lock of the cluster with a time to live
     * @param locked called by the thread that has got the lock of the cluster
     * @param unlocked called when that thread has released it
     */
    RegistryLock(
            String key,
            Duration ttl,
            Function<Duration, ThreadBoundLock> cluster,
            Consumer<RegistryLock> locked,
            Consumer<RegistryLock> unlocked) {
        this.key = key;
        this.ttl = ttl;
        this.cluster = cluster;
        this.locked = locked;
        this.unlocked = unlocked;
    }

    @Override
    public void lock() {
        lock(ttl);
    }

    /** Acquires the lock. The cluster ends it after its time to live if this process dies. */
    @Override
    public void lock(Duration lockTtl) {
        local.lock();
        enter(lockTtl, lock -> {
            lock.lock();
            return true;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        local.lockInterruptibly();
        this.<InterruptedException>enter(ttl, lock -> {
            lock.lockInterruptibly();
            return true;
        });
    }

    @Override
    public boolean tryLock() {
        return local.tryLock() && enter(ttl, ThreadBoundLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)), ttl);
    }

    /** Like {@link #tryLock(long, TimeUnit)}. The cluster ends the lock after its time to live if this process dies. */
    @Override
    public boolean tryLock(Duration wait, Duration lockTtl) throws InterruptedException {
        long waitNanos = TimeUnit.NANOSECONDS.convert(wait);
        long beganNanos = System.nanoTime();
        return local.tryLock(waitNanos, TimeUnit.NANOSECONDS)
                && this.<InterruptedException>enter(lockTtl, lock -> {
                    long restNanos = waitNanos - (System.nanoTime() - beganNanos);
                    return lock.tryLock(restNanos, TimeUnit.NANOSECONDS);
                });
    }

    /** Acquires the lock of the cluster, or releases the local one. A nested call uses the lease that the thread already has. */
    private <E extends Exception> boolean enter(Duration lockTtl, Attempt<E> attempt) throws E {
        boolean isNested = local.getHoldCount() > 1;
        boolean acquired = false;
        try {
            ThreadBoundLock lock = isNested ? owned : cluster.apply(lockTtl);
            if (attempt.acquires(lock)) {
                if (!isNested) {
                    owned = lock;
                    locked.accept(this);
                }
                acquired = true;
            }
            return acquired;
        } catch (RequestException | LockLostException e) {
            throw new CannotAcquireLockException("lock '" + key + "' can't be acquired: " + e.getMessage(), e);
        } finally {
            if (!acquired) {
                local.unlock();
            }
        }
    }

    @Override
    public void unlock() {
        requireOwner("unlock");
        boolean wasValid = owned.lease().orElseThrow().isValid();
        try {
            owned.unlock();
        } catch (LockLostException e) {
            throw lost(e);
        } catch (RequestException e) {
            if (!wasValid) {
                throw lost(e);
            }
            // The work is done and was protected. The cluster frees the lock by itself.
            LOG.warn(
                    "lock '{}' could not be released, and ends when its time to live is over: {}", key, e.getMessage());
        } finally {
            if (local.getHoldCount() == 1) {
                owned = null;
                unlocked.accept(this);
            }
            local.unlock();
        }
    }

    private ConcurrentModificationException lost(RuntimeException cause) {
        ConcurrentModificationException loss = new ConcurrentModificationException("lock '" + key
                + "' was lost before it was unlocked; another process may have changed the protected data");
        loss.initCause(cause);
        return loss;
    }

    /**
     * Renews the lock.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     * @throws IllegalStateException if the lock was lost
     */
    void renew(Duration newTtl) {
        requireOwner("renew");
        try {
            if (!owned.lease().orElseThrow().renew(newTtl)) {
                throw new IllegalStateException(
                        "lock '" + key
                                + "' can't be renewed: it was lost, and another process may hold it; stop the protected work, and unlock it");
            }
        } catch (RequestException e) {
            throw new DataAccessResourceFailureException("lock '" + key + "' was not renewed: " + e.getMessage(), e);
        }
    }

    private void requireOwner(String action) {
        if (!local.isHeldByCurrentThread()) {
            throw new IllegalMonitorStateException("this thread does not own lock '" + key + "', so it can't " + action
                    + " it; call this on the thread that locked it");
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock that several processes share has no conditions");
    }

    @Override
    public String toString() {
        return "lock '" + key + "'" + (local.isLocked() ? ", locked or waited for in this process" : "");
    }
}
