package io.balsa.lock;

import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Finds out whether a thread waits for a lease that it acquired itself. That is legal, since it may have handed the lease to another thread,
 * but it is mostly a mistake. Acquisitions record nothing for this. Thread-safe.
 */
final class SelfWaits {
    /** A session may have several lock objects, such as its read locks and its write locks. */
    private static final Set<LeasingLock> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

    /** The leases under which a thread works, whichever thread acquired them. */
    private static final ThreadLocal<List<LockLease>> BORROWED = new ThreadLocal<>();

    private SelfWaits() {}

    /** Counts the calling thread as a holder of the lease, until it closes the result. */
    static Registration borrow(LockLease lease) {
        if (lease instanceof ForwardingLease forwarding) {
            return borrow(forwarding.lease);
        }
        List<LockLease> borrowed = Objects.requireNonNullElseGet(BORROWED.get(), ArrayList::new);
        BORROWED.set(borrowed);
        borrowed.add(lease);
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true) && borrowed.remove(lease) && borrowed.isEmpty()) {
                // The thread may belong to a pool that outlives the application's class loader.
                BORROWED.remove();
            }
        };
    }

    private static boolean hasBorrowed(LeasingLock locks, String key) {
        List<LockLease> borrowed = BORROWED.get();
        return borrowed != null
                && borrowed.stream()
                        .anyMatch(lease -> lease.key().equals(key) && lease.isValid() && locks.holds(lease));
    }

    /** Whether the calling thread has acquired this lease by a blocking call and still needs it, or works under it. */
    static boolean isOfCaller(BackendLease lease) {
        List<LockLease> borrowed = BORROWED.get();
        return lease.origin().isOfCaller(true) || (borrowed != null && borrowed.contains(lease));
    }

    static synchronized void add(LeasingLock locks) {
        OPEN.add(locks);
    }

    static synchronized void remove(LeasingLock locks) {
        OPEN.remove(locks);
    }

    static synchronized List<LeasingLock> open() {
        return List.copyOf(OPEN);
    }

    /**
     * Explains why the calling thread would wait for itself. Empty unless it holds a lease from a blocking call, or a
     * borrowed one, that certainly excludes another acquisition.
     */
    static Optional<String> certainWait(DistributedLock locks, String key) {
        return locks instanceof LeasingLock wanted
                ? holders(wanted, key, true)
                        .filter(held -> held.isExclusive() || wanted.isExclusive())
                        .findFirst()
                        .map(held -> explanation(key, held, wanted))
                : Optional.empty();
    }

    /** The failure of an acquisition that the calling thread has waited for. */
    static LockNotAcquiredException notAcquired(DistributedLock locks, String key, Duration wait) {
        Optional<String> selfWait = locks instanceof LeasingLock wanted
                ? holders(wanted, key, false).findFirst().map(held -> explanation(key, held, wanted))
                : Optional.empty();
        return selfWait.map(reason -> new LockNotAcquiredException(key, wait, reason))
                .orElseGet(() -> new LockNotAcquiredException(key, wait));
    }

    /** The lock objects through which the calling thread holds the lock that it wants, or works under it. */
    private static Stream<LeasingLock> holders(LeasingLock wanted, String key, boolean onlyBlocking) {
        return open().stream()
                .filter(other -> other.sharesKeysWith(wanted)
                        && (other.isHeldByCaller(key, onlyBlocking) || hasBorrowed(other, key)));
    }

    static String explanation(String key, LeasingLock held, LeasingLock wanted) {
        if (EnclosingTransactions.installed()
                .filter(each -> each.keeps(held, key))
                .isPresent()) {
            return "this thread waits for itself: its transaction keeps the lock '" + key
                    + "' of an earlier withLock; use withLock here too, or withLockReleasedBeforeCommit there";
        }
        // A ThreadBoundLock reenters only the kind of lock that its thread holds.
        String remedy = held.isExclusive() == wanted.isExclusive()
                ? "or lock it both times through a ThreadBoundLock of the same DistributedLock, which is reentrant"
                : "since a writer can't take the read lock, and a reader can't take the write lock";
        return "this thread waits for itself: it acquired the lock '" + key
                + "' before, or works under it, and that lease is still held; release it first, " + remedy;
    }
}
