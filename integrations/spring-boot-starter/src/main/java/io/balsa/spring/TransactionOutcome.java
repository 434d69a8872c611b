package io.balsa.spring;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Whether a transaction has committed, and what it has updated. One per transaction, so that a large one keeps no row alive. */
final class TransactionOutcome implements TransactionSynchronization {
    static final TransactionOutcome UNMANAGED = new TransactionOutcome(true);

    private static final int MAX_UPDATES = 256;

    volatile boolean isCommitted;
    /** PostgreSQL's, once it has made a claim. */
    volatile String id;
    /** Through Hibernate. */
    boolean mayHaveWritten;

    /** The SQL of its bulk updates, and the hash of each row that it has flushed. */
    private final Set<Object> updates = new HashSet<>();

    TransactionOutcome(boolean isCommitted) {
        this.isCommitted = isCommitted;
    }

    static TransactionOutcome current() {
        if (TransactionSynchronizationManager.getResource(TransactionOutcome.class)
                instanceof TransactionOutcome known) {
            return known;
        }
        if (!CallersTransaction.isActive()) {
            return UNMANAGED;
        }
        TransactionOutcome outcome = new TransactionOutcome(false);
        TransactionSynchronizationManager.registerSynchronization(outcome);
        outcome.resume();
        return outcome;
    }

    synchronized void addUpdate(Object update) {
        if (updates.size() < MAX_UPDATES) {
            updates.add(update);
        }
    }

    static int hashOfRow(EntityPersister type, Object id) {
        return type.getRootEntityName().hashCode() + type.getIdentifierType().getHashCode(id, type.getFactory());
    }

    /** Whether it may have flushed this row, or has run such a bulk update. */
    synchronized boolean mayHaveUpdated(EntityPersister type, Object id, Predicate<String> isOtherUpdate) {
        return updates.size() == MAX_UPDATES
                || updates.contains(hashOfRow(type, id))
                || updates.stream().anyMatch(update -> update instanceof String sql && isOtherUpdate.test(sql));
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.bindResource(TransactionOutcome.class, this);
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(TransactionOutcome.class);
    }

    @Override
    public int getOrder() {
        // A listener may pass the entity to a locked method.
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        isCommitted = true;
    }

    @Override
    public void afterCompletion(int status) {
        isCommitted = status == STATUS_COMMITTED;
        suspend();
    }
}
