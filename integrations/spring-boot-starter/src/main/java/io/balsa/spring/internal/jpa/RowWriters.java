package io.balsa.spring.internal.jpa;

import io.balsa.raft.internal.base.logging.Log;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Arrays;
import java.util.List;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.PreparedStatementSetter;

/** Asks PostgreSQL, on the application's own connection, about rows and their writers. A result is empty or false if the database can't tell. */
final class RowWriters {
    private static final Log LOG = Log.of(RowWriters.class);
    private static final String ABORTED_TRANSACTION = "25P02";

    private RowWriters() {}

    /** Redshift uses this dialect too, as version 8, and has no savepoints. */
    static boolean areKnown(SessionImplementor session) {
        return session.getJdbcServices().getDialect() instanceof PostgreSQLDialect dialect
                && dialect.getVersion().isSameOrAfter(10);
    }

    static List<Object> firstRow(SessionImplementor session, String sql, boolean mayFail, Object... parameters) {
        return query(session, sql, mayFail, new ArgumentPreparedStatementSetter(parameters));
    }

    /** @param condition SQL, in which the row is named {@code t} */
    static boolean matches(
            SessionImplementor session, EntityPersister type, String table, Object id, String condition) {
        return valuesOf(session, type, table, id, condition).contains(true);
    }

    static List<Object> valuesOf(
            SessionImplementor session, EntityPersister type, String table, Object id, String values) {
        return areKnown(session) ? queryById(session, select(type, table, values), type, id) : List.of();
    }

    /** True if the table can't be read. */
    static boolean mayExist(
            SessionImplementor session, EntityPersister type, String table, List<String> key, Object id) {
        return !queryById(session, "SELECT EXISTS (" + select(key, table, "1") + ")", type, id)
                .contains(false);
    }

    private static List<Object> queryById(SessionImplementor session, String sql, EntityPersister type, Object id) {
        return query(session, sql, true, query -> type.getIdentifierType().nullSafeSet(query, id, 1, session));
    }

    /** A query of one row, whose parameters are its id. */
    static String select(EntityPersister type, String table, String value) {
        return select(SessionStatements.columnsOf(type.getIdentifierMapping()), table, value);
    }

    private static String select(List<String> key, String table, String value) {
        return "SELECT " + value + " FROM " + table + " t WHERE " + String.join(" = ? AND ", key) + " = ?";
    }

    /** @param mayFail as for a view. Without a savepoint, that would abort the application's transaction */
    private static List<Object> query(
            SessionImplementor session, String sql, boolean mayFail, PreparedStatementSetter parameters) {
        return session.doReturningWork(connection -> {
            Savepoint savepoint = null;
            try (PreparedStatement query = connection.prepareStatement(sql)) {
                savepoint = mayFail && !connection.getAutoCommit() ? connection.setSavepoint() : null;
                parameters.setValues(query);
                try (ResultSet row = query.executeQuery()) {
                    Object[] values = new Object[row.next() ? row.getMetaData().getColumnCount() : 0];
                    for (int i = 0; i < values.length; i++) {
                        values[i] = row.getObject(i + 1);
                    }
                    return Arrays.asList(values);
                }
            } catch (SQLException e) {
                if (!mayFail && !ABORTED_TRANSACTION.equals(e.getSQLState()) && !connection.isClosed()) {
                    // This failure has aborted the transaction, whose commit would silently roll back.
                    throw e;
                }
                LOG.debug("a query of the JPA checks has failed", e);
                if (savepoint != null) {
                    connection.rollback(savepoint);
                }
                return List.of();
            } finally {
                if (savepoint != null) {
                    connection.releaseSavepoint(savepoint);
                }
            }
        });
    }
}
