package io.balsa.spring.internal.held;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockScope;
import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.lock.internal.observers.SourcedLease;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the locks of {@code withLock} until the caller's transaction completes, because the next holder can't see its
 * writes before. It is a post-processor only so that it exists before any bean of the application. Thread-safe.
 */
public final class WithLockTransactions implements EnclosingTransactions, BeanPostProcessor, AutoCloseable {
    /** Never stopped, since the call may belong to another application context. Closing its locks stops the work. */
    private final LockedCalls calls = new LockedCalls(List.of());

    private final Registration installation = EnclosingTransactions.install(this);

    /**
     * Binds the locks of a key to the thread, also in a nested transaction. They are not those that the JPA checks look
     * for.
     */
    private record Key(String lock) {}

    /** The calls for one key, oldest first. They may have used different {@link DistributedLock}s. */
    private record Bound(Set<HeldLock> locks) {}

    /** The lock, if {@code withLock} has acquired it and a transaction of the calling thread keeps it. */
    static Optional<Held> find(DistributedLock locks, String key) {
        return bound(key).stream()
                .filter(held -> holds(held, locks, key))
                .findFirst()
                .map(Held.class::cast);
    }

    private static Set<HeldLock> bound(String key) {
        return TransactionSynchronizationManager.getResource(new Key(key)) instanceof Bound bound
                ? bound.locks()
                : Set.of();
    }

    private static boolean holds(Held held, DistributedLock locks, String key) {
        return held.leaseOf(key)
                .filter(lease -> lease.isValid() && lease instanceof SourcedLease sourced && sourced.covers(locks))
                .isPresent();
    }

    @Override
    public boolean keeps(DistributedLock locks, String key) {
        return find(locks, key).isPresent();
    }

    @Override
    public Optional<Share> reenter(DistributedLock locks, String key) {
        return find(locks, key)
                .or(() -> CallersTransaction.find(key).filter(held -> holds(held, locks, key)))
                .flatMap(Held::permit)
                .map(permit -> new Share(permit.held().leaseOf(key).orElseThrow(), permit::release));
    }

    @Override
    public boolean keep(LockScope scope, Collection<String> keys, CompletionStage<?> work) {
        if (!CallersTransaction.isActive() || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return false;
        }
        HeldLock lock = new HeldLock(new CallKeys(keys, key -> Optional.empty()), scope, scope::closeAsync, calls);
        TransactionSynchronizationManager.registerSynchronization(new Kept(lock));
        lock.keepFor(work);
        for (String key : keys) {
            if (bound(key).isEmpty()) {
                TransactionSynchronizationManager.bindResource(new Key(key), new Bound(new LinkedHashSet<>()));
            }
            bound(key).add(lock);
        }
        return true;
    }

    /** The transaction's use of the locks of one call. */
    private record Kept(HeldLock lock) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            RejectedCommit.throwIfLost(lock);
        }

        @Override
        public void afterCompletion(int status) {
            for (String key : lock.keys()) {
                Set<HeldLock> locks = bound(key);
                if (!locks.isEmpty() && locks.remove(lock) && locks.isEmpty()) {
                    TransactionSynchronizationManager.unbindResource(new Key(key));
                }
            }
            lock.close();
        }
    }

    @Override
    public void close() {
        installation.close();
    }
}
