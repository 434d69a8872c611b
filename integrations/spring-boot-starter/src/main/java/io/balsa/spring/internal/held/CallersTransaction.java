package io.balsa.spring.internal.held;

import io.balsa.lock.LockLease;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The transaction of a method that runs under a lock, or of its caller. The lock is kept until the transaction ends, because the next holder
 * can't see the writes of the method before.
 */
public final class CallersTransaction implements TransactionSynchronization {
    private final Held held;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** The key under which Spring binds the lock to the thread. It also holds in a nested transaction. */
    private record Key(String lock) {}

    private CallersTransaction(Held held) {
        this.held = held;
    }

    /** Whether the calling thread has a transaction. */
    public static boolean isActive() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Keeps a lock for the calling thread's transaction, if there is one. */
    static void keep(Held held) {
        if (!isActive()) {
            return;
        }
        Key key = new Key(held.lease().key());
        if (TransactionSynchronizationManager.getResource(key) == held) {
            // An earlier call in the same transaction has done it.
            return;
        }
        CallersTransaction transaction = new CallersTransaction(held);
        TransactionSynchronizationManager.registerSynchronization(transaction);
        held.keepFor(transaction.end);
        for (LockLease lease : held.leases()) {
            if (find(lease.key()).isEmpty()) {
                TransactionSynchronizationManager.unbindResourceIfPossible(new Key(lease.key()));
                TransactionSynchronizationManager.bindResource(new Key(lease.key()), held);
            }
        }
    }

    /** The lock of this key, if a transaction of the calling thread keeps it. */
    static Optional<Held> find(String key) {
        return Optional.ofNullable((Held) TransactionSynchronizationManager.getResource(new Key(key)))
                .filter(held -> held.holds(key));
    }

    /** The innermost lock of the calling thread, or else one that its transaction keeps, or null. */
    public static Held anyLock() {
        Held innermost = HeldByThread.innermostLock();
        if (innermost != null) {
            return innermost;
        }
        return (Held) TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(HeldLock.class::isInstance)
                .findAny()
                .orElse(null);
    }

    private void forget() {
        // A nested transaction may have reentered keys that the outer one still keeps.
        for (LockLease lease : held.leases()) {
            Key key = new Key(lease.key());
            if (TransactionSynchronizationManager.getResource(key) == held) {
                TransactionSynchronizationManager.unbindResource(key);
            }
        }
    }

    /** Rolls the transaction back if the lock is lost. */
    @Override
    public void beforeCommit(boolean readOnly) {
        RejectedCommit.throwIfLost(held);
    }

    @Override
    public void afterCompletion(int status) {
        forget();
        end.complete(null);
    }
}
