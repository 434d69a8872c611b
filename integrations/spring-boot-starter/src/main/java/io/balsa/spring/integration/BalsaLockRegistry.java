package io.balsa.spring.integration;

import io.balsa.lock.ThreadBoundLock;
import io.balsa.spring.LockingThreads;
import java.time.Duration;
import java.util.Objects;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * The locks of a {@link io.balsa.lock.DistributedLock} as a registry of Spring Integration.
 *
 * <p>A lock is reentrant and belongs to the thread that locked it. Threads of one process queue up in the process, and only the first
 * of them waits at the cluster. {@code unlock} throws {@link java.util.ConcurrentModificationException} if the lock was lost meanwhile.
 * While a lost lock is not unlocked, its thread can't lock it again: {@code lock} and {@code tryLock} throw
 * {@link org.springframework.dao.CannotAcquireLockException}, as they do when the cluster does not answer.
 *
 * <p>The registry keeps a lock while it is locked, or while the application refers to it. So it needs no limit for unused locks.
 *
 * <p>As a bean, the registry interrupts the threads that still hold its locks when the application ends, and waits for them.
 *
 * <p>Thread-safe.
 */
public final class BalsaLockRegistry extends LockingThreads
        implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {
    private final io.balsa.lock.DistributedLock locks;
    private final Duration ttl;
    private final String keyPrefix;
    private final KnownLocks known = new KnownLocks();

    /**
     * A registry whose locks are renewed while they are held, whatever the options of {@code locks} say.
     *
     * @param locks not closed with the registry
     * @param ttl for how long the cluster keeps a lock after its process died
     * @param keyPrefix comes before the keys of all locks of this registry, so that they differ from other locks of the cluster
     */
    public BalsaLockRegistry(io.balsa.lock.DistributedLock locks, Duration ttl, String keyPrefix) {
        this.locks = Objects.requireNonNull(locks, "locks");
        this.ttl = Objects.requireNonNull(ttl, "ttl");
        this.keyPrefix = Objects.requireNonNull(keyPrefix, "keyPrefix");
    }

    /**
     * The lock of a key: the same object as long as it is locked, or referred to.
     *
     * @param lockKey a string
     * @throws IllegalArgumentException if the key is not a string
     */
    @Override
    public DistributedLock obtain(Object lockKey) {
        return find(lockKey);
    }

    private RegistryLock find(Object lockKey) {
        if (!(lockKey instanceof String key)) {
            throw new IllegalArgumentException("the key of a lock must be a string, not "
                    + (lockKey == null ? "null" : "a " + lockKey.getClass().getName())
                    + "; name the lock by a text that all processes derive alike");
        }
        return known.get(key, this::make);
    }

    private RegistryLock make(String key) {
        return new RegistryLock(
                key,
                ttl,
                lockTtl -> clusterLock(key, lockTtl),
                // Refers to the lock while it is locked, because an application may obtain it again to unlock it.
                this::begin,
                this::end);
    }

    private ThreadBoundLock clusterLock(String key, Duration lockTtl) {
        if (isDismissed()) {
            throw new CannotAcquireLockException(
                    "lock '" + key + "' can't be acquired: the application is shutting down; stop this thread's work");
        }
        return new ThreadBoundLock(locks, keyPrefix + key, lockTtl);
    }

    /** Does nothing: the locks renew themselves. */
    @Override
    public void setRenewalTaskScheduler(TaskScheduler scheduler) {}

    /** Does nothing: the registry forgets unused locks by itself. */
    @Override
    public void expireUnusedOlderThan(long age) {
        known.forgetCollected();
    }

    /**
     * Renews a lock that the calling thread holds. That is optional, since it also renews itself.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     * @throws IllegalStateException if the lock was lost
     */
    @Override
    public void renewLock(Object lockKey) {
        renewLock(lockKey, ttl);
    }

    /**
     * Like {@link #renewLock(Object)}.
     *
     * @param newTtl from now on. A shorter one than before does not bring the end of the lock nearer
     */
    @Override
    public void renewLock(Object lockKey, Duration newTtl) {
        find(lockKey).renew(newTtl);
    }

    /** The number of locks that are known, for tests. */
    int size() {
        known.forgetCollected();
        return known.size();
    }

    @Override
    public String toString() {
        return "BalsaLockRegistry[ttl=" + ttl + ", keyPrefix='" + keyPrefix + "']";
    }
}
