package io.balsa.spring.internal.advice;

import io.balsa.lock.LockLease;
import io.balsa.lock.fencing.JdbcFence;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JDBC transaction of the calling thread. JPA's transaction manager exposes one too. Loaded only if the application has spring-jdbc. */
final class JdbcTransaction {
    private JdbcTransaction() {}

    /**
     * Applies a fence. SQL errors become Spring's exceptions, so that a retry recognizes the transient ones.
     *
     * @param method its name in messages
     */
    static void guard(JdbcFence fence, LockLease lease, String method) {
        List<JdbcTemplate> databases = TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(DataSource.class::isInstance)
                .map(source -> new JdbcTemplate((DataSource) source))
                // Spring also binds the connections that a transaction of another database has used.
                .filter(database -> Boolean.FALSE.equals(database.execute(Connection::getAutoCommit)))
                .toList();
        if (databases.size() != 1) {
            throw new IllegalStateException(
                    method + " has a fence, which needs one JDBC transaction, but the thread has "
                            + databases.size()
                            + "; add @Transactional with a JDBC or JPA transaction manager, or call JdbcFence.guard"
                            + " yourself");
        }
        databases.get(0).execute((ConnectionCallback<Void>) connection -> {
            fence.guard(connection, lease);
            return null;
        });
    }
}
