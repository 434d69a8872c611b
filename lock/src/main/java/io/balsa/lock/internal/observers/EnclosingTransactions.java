package io.balsa.lock.internal.observers;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockScope;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The transactions of a framework, as {@code withLock} sees them. Each method is called on the thread that runs its
 * work.
 */
public interface EnclosingTransactions {
    /** One more use of a lease, which stays held at least until that use is released. */
    record Share(LockLease lease, Supplier<CompletableFuture<Void>> release) {}

    /** Whether a transaction of the calling thread keeps a lock that {@code withLock} has acquired. */
    boolean keeps(DistributedLock locks, String key);

    /** A share of the lock, if a transaction of the calling thread keeps it. */
    Optional<Share> reenter(DistributedLock locks, String key);

    /** Rolls back each transaction that the calling thread commits after a loss, until it closes the result. */
    Registration checkCommits(LockScope scope, Collection<String> keys);

    /**
     * Takes over a scope if the calling thread's transaction may write, and closes it when the transaction and the work
     * are complete.
     *
     * @return false if the caller must close the scope
     */
    boolean keep(LockScope scope, Collection<String> keys, CompletionStage<?> work);

    /** Applies these transactions to all locks, until the result is closed. */
    static Registration install(EnclosingTransactions transactions) {
        InstalledTransactions.ALL.add(transactions);
        return () -> InstalledTransactions.ALL.remove(transactions);
    }

    /**
     * Each application context installs its own, but all see the same transactions of a thread. So any of them will do.
     */
    static Optional<EnclosingTransactions> installed() {
        return InstalledTransactions.ALL.isEmpty()
                ? Optional.empty()
                : InstalledTransactions.ALL.stream().findFirst();
    }
}
