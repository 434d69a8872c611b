package io.balsa.spring.internal.held;

import io.balsa.lock.observers.WithLockObservers;
import io.balsa.raft.logging.Log;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Warns once if {@code withLock} is called in a transaction that may write, since it releases its lock before the commit. Thread-safe. */
public final class EarlyReleaseWarning implements AutoCloseable {
    private static final Log LOG = Log.of(EarlyReleaseWarning.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final Registration registration = WithLockObservers.add(this::check);

    private void check(Collection<String> keys) {
        if (HeldByThread.isInTransaction()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && !hasWarned.getAndSet(true)) {
            String name = TransactionSynchronizationManager.getCurrentTransactionName();
            LOG.warn(
                    "withLock releases {} before the enclosing transaction{} commits, so the next holder can overwrite its updates;"
                            + " begin the transaction inside the work, or use @BalsaLock. This is logged only once",
                    keys,
                    name == null ? "" : " of " + name);
        }
    }

    @Override
    public void close() {
        registration.close();
    }
}
