package io.balsa.spring;

import io.balsa.raft.logging.Log;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/** Asks PostgreSQL, on the application's own connection, which transaction has written a row. Each result is null or false if the database can't tell. */
final class RowWriters {
    private static final Log LOG = Log.of(RowWriters.class);
    /** A row has only the lower 32 bits. */
    private static final String CURRENT = "SELECT txid_current() % 4294967296";
    /** By factory. Other databases use this dialect too. */
    private static final WeakIdentityMap<Object, Boolean> HAS_WORKED = new WeakIdentityMap<>();

    private RowWriters() {}

    static String currentTransaction(SessionImplementor session) {
        if (!(session.getJdbcServices().getDialect() instanceof PostgreSQLDialect)) {
            return null;
        }
        String id = query(session, CURRENT, HAS_WORKED.get(session.getFactory()) == null, null, null);
        if (id != null) {
            HAS_WORKED.put(session.getFactory(), true);
        }
        return id;
    }

    static String lastTransaction(SessionImplementor session, EntityPersister type, String table, Object id) {
        return query(session, select(type, table, "xmin"), true, type, id);
    }

    /** @param condition SQL, in which the row is named {@code t} */
    static boolean matches(
            SessionImplementor session, EntityPersister type, String table, Object id, String condition) {
        return "1".equals(query(session, select(type, table, "(" + condition + ")::int"), true, type, id));
    }

    /** A query of one row, whose parameters are its id. */
    static String select(EntityPersister type, String table, String value) {
        String key = String.join(" = ? AND ", SessionStatements.columnsOf(type.getIdentifierMapping()));
        return "SELECT " + value + " FROM " + table + " t WHERE " + key + " = ?";
    }

    /** @param mayFail as for a view. Without a savepoint, that would abort the application's transaction */
    private static String query(
            SessionImplementor session, String sql, boolean mayFail, EntityPersister type, Object id) {
        return session.doReturningWork(connection -> {
            Savepoint savepoint = null;
            try (PreparedStatement query = connection.prepareStatement(sql)) {
                savepoint = mayFail && !connection.getAutoCommit() ? connection.setSavepoint() : null;
                if (id != null) {
                    type.getIdentifierType().nullSafeSet(query, id, 1, session);
                }
                try (ResultSet row = query.executeQuery()) {
                    return row.next() ? row.getString(1) : null;
                }
            } catch (SQLException e) {
                LOG.debug("can't read the id of a transaction", e);
                if (savepoint != null) {
                    connection.rollback(savepoint);
                }
                return null;
            } finally {
                if (savepoint != null) {
                    connection.releaseSavepoint(savepoint);
                }
            }
        });
    }
}
