package io.balsa.spring;

import java.sql.Connection;
import java.util.Map;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Reports when JDBC code next asks Spring for the connection of a JPA transaction. It stands in for the transaction's holder until then, or until
 * the transaction manager unbinds it.
 */
final class NextJdbcUse extends ConnectionHolder {
    private final Object dataSource;
    private final ConnectionHolder original;
    private final Runnable listener;

    private NextJdbcUse(Object dataSource, ConnectionHolder original, Runnable listener) {
        super(original::getConnection);
        this.dataSource = dataSource;
        this.original = original;
        this.listener = listener;
    }

    /** False if no JPA transaction shares this connection, or if JDBC code already has it. */
    static boolean watch(Connection connection, Runnable listener) {
        for (Map.Entry<Object, Object> bound :
                TransactionSynchronizationManager.getResourceMap().entrySet()) {
            if (bound.getValue() instanceof ConnectionHolder holder && !holder.isOpen()) {
                ConnectionHandle handle = holder.getConnectionHandle();
                if (handle != null
                        && !(handle instanceof SimpleConnectionHandle)
                        && holder.getConnection() == connection) {
                    rebind(bound.getKey(), new NextJdbcUse(bound.getKey(), holder, listener));
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void requested() {
        rebind(dataSource, original);
        listener.run();
        original.requested();
    }

    private static void rebind(Object dataSource, ConnectionHolder holder) {
        TransactionSynchronizationManager.unbindResource(dataSource);
        TransactionSynchronizationManager.bindResource(dataSource, holder);
    }
}
