package io.balsa.spring;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionLostException;
import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Condition;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A partition whose checkpoints belong to the calling thread's transaction: stored after its commit, and dropped by a rollback. A checkpoint
 * that is stored earlier would skip the work of a commit that fails. Loaded only if the application has Spring's transactions.
 */
record TransactionalPartition(Partition partition, Session session) implements Partition {
    @Override
    public OptionalLong checkpoint() {
        return pending()
                .map(pending -> pending.position)
                .filter(OptionalLong::isPresent)
                .orElseGet(partition::checkpoint);
    }

    @Override
    public void checkpoint(long position) {
        if (!isInWritableTransaction()) {
            partition.checkpoint(position);
            return;
        }
        if (!isOwned()) {
            requireHeld();
        }
        Pending pending = pending().orElseGet(Pending::new);
        pending.position = OptionalLong.of(position);
        TransactionSynchronizationManager.registerSynchronization(pending);
    }

    @Override
    public CompletableFuture<Void> checkpointAsync(long position) {
        // Completed at once, since a worker that waited for the commit would wait for itself.
        return isInWritableTransaction()
                ? CompletableFuture.runAsync(() -> checkpoint(position), Runnable::run)
                : partition.checkpointAsync(position);
    }

    private static boolean isInWritableTransaction() {
        return CallersTransaction.isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    private Optional<Pending> pending() {
        return !CallersTransaction.isActive()
                ? Optional.empty()
                : TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(other -> other instanceof Pending pending && pending.isFor(partition))
                        .map(Pending.class::cast)
                        .findAny();
    }

    /** The cluster decides: {@link #isOwned} is also false during a handover, whose last transaction must commit. */
    private void requireHeld() {
        if (!session.transaction().when(isHeld()).commit().succeeded()) {
            throw new PartitionLostException(partition);
        }
    }

    /** The last checkpoint of one transaction. */
    private final class Pending implements TransactionSynchronization {
        private final IdentityHashMap<Object, OptionalLong> atSavepoints = new IdentityHashMap<>();
        private OptionalLong position = OptionalLong.empty();

        boolean isFor(Partition other) {
            return partition.equals(other);
        }

        @Override
        public void savepoint(Object savepoint) {
            atSavepoints.put(savepoint, position);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            position = atSavepoints.getOrDefault(savepoint, OptionalLong.empty());
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            requireHeld();
        }

        /** Unlike those of {@link #afterCompletion}, its failures reach the worker. */
        @Override
        public void afterCommit() {
            OptionalLong committed = position;
            position = OptionalLong.empty();
            committed.ifPresent(partition::checkpoint);
        }

        /** For a checkpoint from the application's own {@code afterCommit}. */
        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                afterCommit();
            }
        }
    }

    @Override
    public int number() {
        return partition.number();
    }

    @Override
    public int count() {
        return partition.count();
    }

    @Override
    public String name() {
        return partition.name();
    }

    @Override
    public long token() {
        return partition.token();
    }

    @Override
    public boolean isOwned() {
        return partition.isOwned();
    }

    @Override
    public boolean awaitRevocation(Duration timeout) throws InterruptedException {
        return partition.awaitRevocation(timeout);
    }

    @Override
    public Condition isHeld() {
        return partition.isHeld();
    }

    @Override
    public String toString() {
        return partition.toString();
    }
}
