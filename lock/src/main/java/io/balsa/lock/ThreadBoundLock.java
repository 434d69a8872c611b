package io.balsa.lock;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Adapts a {@link DistributedLock} to the JDK's {@link Lock}. It is reentrant, and owned by the thread that locked it. Use it for
 * code that needs a {@link Lock}; otherwise prefer {@link LockLease}, which reports a loss.
 *
 * <p>All objects for one key of one {@link DistributedLock} are the same lock: a thread reenters it, and unlocks it, through any of them.
 * Reentering keeps the first TTL. A thread that has acquired the key in another way, such as a lease or a read lock of the same session, gets
 * an {@link IllegalStateException} instead of waiting for itself.
 *
 * <p>The lock is renewed until it is unlocked, whatever the {@link LockOptions} say. Unlike a lock of the JDK, it is
 * lost if the renewals fail for a whole TTL. {@link #unlock} then throws {@link LockLostException}, but the work is
 * already done. Use {@link #lease} to hear of a loss earlier.
 *
 * <p>If the service fails, {@link #lock}, {@link #lockInterruptibly} and {@link #tryLock} throw
 * {@link io.balsa.raft.client.RequestException} instead of waiting forever.
 *
 * <p>Balsa recognizes this within one {@code DistributedLock}, and among the lock objects of one session. A lease from an
 * asynchronous call, or from another thread, counts only while the thread declares it with
 * {@code ThreadBoundLock.workUnder(lease)}. {@code @BalsaLock} does that for the body of a method that returns a future or a
 * publisher, but not for its continuations and operators.
 *
 * <p>Thread-safe.
 */
public final class ThreadBoundLock implements Lock {
    /** An unlimited wait is requested in parts of this length, so that it ends when the service can't be reached. */
    private static final Duration WAIT_PIECE = Duration.ofMinutes(1);

    /**
     * The same for services that serve waiters in order. Each new request goes to the end of the queue, so this is the longest
     * wait that services accept.
     */
    private static final Duration FAIR_WAIT_PIECE = Duration.ofHours(24);

    private final DistributedLock locks;
    private final String key;
    private final Name name;
    private final Duration ttl;
    private final Duration waitPiece;

    /** The holds of each thread, shared by all objects with the same name. A thread keeps a lost lock until it unlocks it. */
    private static final ThreadLocal<Map<Name, Hold>> HOLDS = new ThreadLocal<>();

    private record Name(DistributedLock locks, String key) {}

    /** The lease of one thread, and how often the thread has locked it. */
    private static final class Hold {
        private final LockLease lease;
        private int count = 1;
        /** The renewals read it on another thread. */
        private volatile boolean isUnlocked;

        Hold(LockLease lease) {
            this.lease = lease;
        }
    }

    /**
     * Creates a lock for one key.
     *
     * @param locks the locks to acquire it from; they stay open
     * @param ttl how long the lock outlives a process that has crashed or is disconnected
     */
    public ThreadBoundLock(DistributedLock locks, String key, Duration ttl) {
        this.locks = Objects.requireNonNull(locks, "locks");
        this.key = Objects.requireNonNull(key, "key");
        this.name = new Name(locks, key);
        this.ttl = Objects.requireNonNull(ttl, "ttl");
        this.waitPiece = locks.supports(Capability.FAIRNESS) ? FAIR_WAIT_PIECE : WAIT_PIECE;
    }

    /**
     * Declares that the calling thread works under a lease that was acquired asynchronously or by another thread. A lock of that key then
     * throws {@link IllegalStateException} on this thread instead of waiting for the lease.
     *
     * @return ends the declaration, and leaves the lease held; close it on the same thread
     */
    public static Registration workUnder(LockLease lease) {
        return SelfWaits.borrow(Objects.requireNonNull(lease, "lease"));
    }

    @Override
    public void lock() {
        boolean acquired = false;
        while (!acquired) {
            acquired = acquireInAnyCase(waitPiece);
        }
    }

    private boolean acquireInAnyCase(Duration wait) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return acquire(wait);
                } catch (NotAppliedException e) {
                    // An interrupt must not end this wait.
                    if (!Thread.interrupted()) {
                        throw e;
                    }
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        boolean acquired = false;
        while (!acquired) {
            acquired = acquireInterruptibly(waitPiece);
        }
    }

    @Override
    public boolean tryLock() {
        return acquireInAnyCase(Duration.ZERO);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long beganNanos = System.nanoTime();
        long waitNanos = Math.max(0, unit.toNanos(time));
        long restNanos = waitNanos;
        boolean acquired;
        do {
            acquired = acquireInterruptibly(Duration.ofNanos(Math.min(restNanos, waitPiece.toNanos())));
            restNanos = waitNanos - (System.nanoTime() - beganNanos);
        } while (!acquired && restNanos > 0);
        return acquired;
    }

    private boolean acquireInterruptibly(Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before lock '" + key + "' was asked for");
        }
        try {
            return acquire(wait);
        } catch (NotAppliedException e) {
            if (Thread.interrupted()) {
                InterruptedException interrupt =
                        new InterruptedException("interrupted while waiting for lock '" + key + "'");
                interrupt.initCause(e);
                throw interrupt;
            }
            throw e;
        }
    }

    private boolean acquire(Duration wait) {
        Hold held = hold();
        if (held != null) {
            if (!held.lease.isValid()) {
                throw new LockLostException(key);
            }
            held.count = Math.addExact(held.count, 1);
            return true;
        }
        Optional<String> selfWait = wait.isZero() ? Optional.empty() : SelfWaits.certainWait(locks, key);
        if (selfWait.isPresent()) {
            throw new IllegalStateException(selfWait.get());
        }
        Optional<LockLease> acquired = locks.tryAcquire(key, ttl, wait);
        if (acquired.isPresent()) {
            if (HOLDS.get() == null) {
                HOLDS.set(new HashMap<>());
            }
            Hold first = new Hold(acquired.get());
            HOLDS.get().put(name, first);
            LeaseRenewals.start(first.lease, ttl, () -> !first.isUnlocked);
        }
        return acquired.isPresent();
    }

    /** Null if the calling thread has not locked this lock. */
    private Hold hold() {
        Map<Name, Hold> holds = HOLDS.get();
        return holds == null ? null : holds.get(name);
    }

    /**
     * Unlocks once. The lock is released after as many unlocks as locks.
     *
     * @throws IllegalMonitorStateException if the calling thread has not locked this lock
     * @throws LockLostException if the lock was lost meanwhile; the thread no longer owns it
     */
    @Override
    public void unlock() {
        Hold held = hold();
        if (held == null) {
            throw new IllegalMonitorStateException("lock '" + key + "' is not locked by this thread");
        }
        held.count--;
        if (held.count > 0) {
            return;
        }
        held.isUnlocked = true;
        HOLDS.get().remove(name);
        if (HOLDS.get().isEmpty()) {
            // The thread may belong to a pool that outlives the application's class loader.
            HOLDS.remove();
        }
        if (!held.lease.release()) {
            throw new LockLostException(key);
        }
    }

    /** Whether the calling thread has locked this lock and not unlocked it yet. The lock may be lost nevertheless. */
    public boolean isHeldByCurrentThread() {
        return hold() != null;
    }

    /** The lease of the calling thread; empty if it has not locked this lock. */
    public Optional<LockLease> lease() {
        return Optional.ofNullable(hold()).map(held -> held.lease);
    }

    /** Not supported. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock that several processes share has no conditions;"
                + " let a waiting process watch the state that it waits for");
    }
}
