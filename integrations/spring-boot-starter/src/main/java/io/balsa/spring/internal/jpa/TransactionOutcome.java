package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.CallersTransaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Whether a transaction has committed, and what it has claimed. One per transaction, so that a large one keeps no row alive. */
final class TransactionOutcome implements TransactionSynchronization {
    static final TransactionOutcome UNMANAGED = new TransactionOutcome(true);

    volatile boolean isCommitted;
    final Map<String, ClaimedTable> claimed = new ConcurrentHashMap<>();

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
