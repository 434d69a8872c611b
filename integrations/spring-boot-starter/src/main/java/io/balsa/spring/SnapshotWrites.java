package io.balsa.spring;

import java.sql.Connection;
import org.hibernate.SessionEventListener;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Checks the writes of a transaction whose snapshot may be older than its lock. With {@code REPEATABLE_READ}, a refresh reads that snapshot
 * again, and MySQL accepts the stale update. Only a locking read sees the newest row. To add no deadlocks, it is limited to the rows that
 * a flush is about to update.
 */
final class SnapshotWrites implements SessionEventListener, TransactionSynchronization {
    private static final long serialVersionUID = 1L;

    private final transient SessionImplementor session;
    private final String lock;
    /** A session keeps its listeners after the transaction. */
    private transient boolean isActive = true;

    private SnapshotWrites(SessionImplementor session, String lock) {
        this.session = session;
        this.lock = lock;
    }

    static void checkIfNeeded(SessionImplementor session, String lock) {
        if (CallersTransaction.isActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && session.isTransactionInProgress()
                // It rejects such updates itself.
                && !(session.getJdbcServices().getDialect() instanceof PostgreSQLDialect)
                && !areChecked(session)
                && session.doReturningWork(Connection::getTransactionIsolation)
                        == Connection.TRANSACTION_REPEATABLE_READ) {
            SnapshotWrites writes = new SnapshotWrites(session, lock);
            TransactionSynchronizationManager.registerSynchronization(writes);
            session.addEventListeners(writes);
        }
    }

    static boolean areChecked(SessionImplementor session) {
        return CallersTransaction.isActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(other -> other instanceof SnapshotWrites writes && writes.session == session);
    }

    @Override
    public void partialFlushStart() {
        flushStart();
    }

    /** Stands in for the flush of the commit, whose failure Spring would report as a system error. */
    @Override
    public void beforeCommit(boolean readOnly) {
        flushStart();
    }

    @Override
    public void beforeCompletion() {
        isActive = false;
    }

    @Override
    public void flushStart() {
        if (!isActive) {
            return;
        }
        for (EntityRefresh entity : EntityRefresh.all(session, lock)) {
            if (entity.isDirty() && !entity.isWritten()) {
                try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
                    entity.copyFromLockedRow(reader);
                }
            }
        }
    }
}
