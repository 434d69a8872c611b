package io.balsa.spring.internal.held;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.internal.observers.SourcedLease;
import io.balsa.raft.internal.client.Uninterrupted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the locks of annotated methods and of {@code withLock} until the calling thread's transaction completes,
 * because the next holder can't see its writes before. The transaction commits only while they are valid, and gives
 * them up before its {@code AFTER_COMMIT} listeners run. Owned by the transaction's thread.
 */
public final class CallersTransaction implements TransactionSynchronization {
    /**
     * How long a completed transaction waits for the release of its locks. It still has its database connection, so a
     * longer wait would drain the pool while the cluster does not respond.
     */
    public static final Duration MAX_RELEASE_WAIT = Duration.ofMillis(250);

    private final Set<Kept> kept = new LinkedHashSet<>();
    private final List<Permit> permits = new ArrayList<>();

    /**
     * The key under which Spring binds locks to the thread. It also holds in a nested transaction.
     *
     * @param isAnnotated false for {@code withLock}, which the JPA checks don't cover
     */
    private record Key(String lock, boolean isAnnotated) {}

    /** The locks of one key, oldest first. They may belong to several transactions and {@link DistributedLock}s. */
    private record Bound(Set<Kept> locks) {}

    private record Kept(CallersTransaction keeper, Held held, boolean isAnnotated) {
        List<Key> keys() {
            return held.keys().stream().map(key -> new Key(key, isAnnotated)).toList();
        }
    }

    private CallersTransaction() {}

    /** Whether the calling thread has a transaction. */
    public static boolean isActive() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Keeps a lock for the calling thread's transaction, if there is one. */
    static void keep(Held held, boolean isAnnotated) {
        if (!isActive()) {
            return;
        }
        Kept lock = new Kept(current(), held, isAnnotated);
        if (!lock.keeper().kept.add(lock)) {
            // An earlier call in the same transaction has done it.
            return;
        }
        held.permit().ifPresent(lock.keeper().permits::add);
        for (Key key : lock.keys()) {
            if (!TransactionSynchronizationManager.hasResource(key)) {
                TransactionSynchronizationManager.bindResource(key, new Bound(new LinkedHashSet<>()));
            }
            bound(key).add(lock);
        }
    }

    /** A transaction that was suspended, or is completing, gets another keeper for its further locks. */
    private static CallersTransaction current() {
        if (TransactionSynchronizationManager.getResource(CallersTransaction.class)
                instanceof CallersTransaction known) {
            return known;
        }
        CallersTransaction keeper = new CallersTransaction();
        TransactionSynchronizationManager.registerSynchronization(keeper);
        TransactionSynchronizationManager.registerSynchronization(keeper.new Release());
        TransactionSynchronizationManager.bindResource(CallersTransaction.class, keeper);
        return keeper;
    }

    private static Set<Kept> bound(Key key) {
        return TransactionSynchronizationManager.getResource(key) instanceof Bound bound ? bound.locks() : Set.of();
    }

    private static Stream<Held> valid(Key key) {
        return bound(key).stream().map(Kept::held).filter(held -> held.holds(key.lock()));
    }

    /** The lock of this key, if a transaction of the calling thread keeps it for an annotated method. */
    static Optional<Held> findAnnotated(String key) {
        return valid(new Key(key, true)).findFirst();
    }

    /** The lock that these locks would grant for the key, if a transaction of the calling thread keeps it. */
    static Optional<Held> find(DistributedLock locks, String key) {
        return find(locks, key, false).or(() -> find(locks, key, true));
    }

    static Optional<Held> find(DistributedLock locks, String key, boolean isAnnotated) {
        return valid(new Key(key, isAnnotated))
                .filter(held -> held.leaseOf(key).orElseThrow() instanceof SourcedLease lease && lease.covers(locks))
                .findFirst();
    }

    /** The innermost lock of the calling thread, or else one that its transaction keeps for an annotation, or null. */
    public static Held anyLock() {
        Held innermost = HeldByThread.innermostLock();
        if (innermost != null) {
            return innermost;
        }
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .flatMap(each -> each instanceof Key key && key.isAnnotated() ? bound(key).stream() : Stream.empty())
                .map(Kept::held)
                .filter(HeldLock.class::isInstance)
                .findAny()
                .orElse(null);
    }

    /** The locks that the calling thread's transaction keeps. */
    static Stream<Held> keptLocks() {
        return !isActive()
                ? Stream.empty()
                : TransactionSynchronizationManager.getSynchronizations().stream()
                        .flatMap(each ->
                                each instanceof CallersTransaction keeper ? keeper.kept.stream() : Stream.empty())
                        .map(Kept::held);
    }

    /** {@link CommitChecks} repeats this after all listeners, but only for a transaction manager that is a bean. */
    @Override
    public void beforeCommit(boolean readOnly) {
        kept.forEach(lock -> RejectedCommit.throwIfLost(lock.held()));
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(CallersTransaction.class);
    }

    /** Under JTA, the completion may come much later, and on another thread. */
    @Override
    public void beforeCompletion() {
        suspend();
    }

    /** Until here, listeners may reenter a lock whose own method still runs. */
    @Override
    public void afterCompletion(int status) {
        for (Kept lock : kept) {
            for (Key key : lock.keys()) {
                Set<Kept> locks = bound(key);
                if (!locks.isEmpty() && locks.remove(lock) && locks.isEmpty()) {
                    TransactionSynchronizationManager.unbindResource(key);
                }
            }
        }
    }

    /** Spring calls the {@code AFTER_COMMIT} listeners from {@code afterCompletion} too, so this one must be first. */
    private final class Release implements TransactionSynchronization, PriorityOrdered {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCompletion(int status) {
            if (TransactionSynchronizationManager.getResource(CallersTransaction.class) == CallersTransaction.this) {
                CallersTransaction.this.suspend();
            }
            // A listener may ask another session or process for the lock. In this session, its request follows the
            // release in any case.
            Uninterrupted.await(Permit.releaseAll(permits), MAX_RELEASE_WAIT.toNanos());
        }
    }
}
