package io.balsa.lock.fencing;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.port.SystemClock;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The SQL statements for a row with the newest token. They are standard SQL. All values are parameters, and all names are
 * checked.
 *
 * @param table the table
 * @param keyColumn the unique column that identifies the row
 * @param tokenColumn the column with the newest token
 * @param waitSeconds how long a statement waits for the row's lock; 0 for as long as the database allows
 * @param terminates whether idle former holders are terminated on PostgreSQL
 */
record FencedRow(String table, String keyColumn, String tokenColumn, int waitSeconds, boolean terminates) {
    /** How PostgreSQL reports a query timeout. */
    private static final String QUERY_CANCELED = "57014";

    /** More attempts are never needed if each statement sees all committed changes. */
    private static final int ATTEMPTS = 3;

    /** SQL's "serialization failure", which tells applications to repeat the transaction. */
    private static final String SERIALIZATION_FAILURE = "40001";

    private static final String NAME = "[A-Za-z_][A-Za-z0-9_]{0,127}";
    private static final Pattern COLUMN = Pattern.compile(NAME);
    private static final Pattern TABLE = Pattern.compile(NAME + "(\\." + NAME + "){0,2}");

    /** Inserts a missing row. */
    interface Insertion {
        /** Returns false if another transaction inserted the row first. */
        boolean insert() throws SQLException;
    }

    FencedRow {
        check(TABLE, "table", table);
        check(COLUMN, "column", keyColumn);
        check(COLUMN, "column", tokenColumn);
    }

    FencedRow(String table, String keyColumn, String tokenColumn) {
        this(table, keyColumn, tokenColumn, 0, true);
    }

    FencedRow withLockWait(Duration wait) {
        Durations.requireBetween(Duration.ofSeconds(1), Duration.ofDays(1), "the lock wait of a fence", wait);
        return new FencedRow(table, keyColumn, tokenColumn, (int) wait.toSeconds(), terminates);
    }

    FencedRow withTermination(boolean enabled) {
        return new FencedRow(table, keyColumn, tokenColumn, waitSeconds, enabled);
    }

    private static void check(Pattern pattern, String what, String name) {
        Objects.requireNonNull(name, what);
        if (!pattern.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' can't be the name of a " + what
                    + ": use letters, digits and _, not beginning with a digit"
                    + (pattern == TABLE ? ", after schema. where needed" : "")
                    + "; names that need quotes are not supported");
        }
    }

    /**
     * Sets the newest token of the row. The row stays locked until the transaction ends.
     *
     * @param resource the name of the resource, for messages
     * @param key the key of the row, in a type that the driver accepts for its column
     * @param missing called if the row does not exist
     * @throws StaleTokenException if the row has a newer token
     */
    void advance(Connection connection, String resource, Object key, long token, Insertion missing)
            throws SQLException {
        Tokens.check(token);
        requireTransaction(connection);
        PostgresWait.displace(
                connection, this, resource, key, token, () -> write(connection, resource, key, token, missing));
        write(connection, resource, key, token, missing);
    }

    private void write(Connection connection, String resource, Object key, long token, Insertion missing)
            throws SQLException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (update(connection, resource, key, token)) {
                return;
            }
            Long newest = newest(connection, key);
            if (newest == null) {
                if (missing.insert()) {
                    return;
                }
            } else if (newest > token) {
                throw new StaleTokenException(resource, token, newest);
            }
            // Another transaction inserted the row between the two statements, so check again.
        }
        // Never accept a token because of a read alone. The transaction may see an old state, in which this token is
        // the newest.
        throw new SQLTransactionRollbackException(
                "the fence of '" + resource + "' in " + table + " does not look the same to two statements: the"
                        + " transaction sees an older state than it would change; roll back and begin it again, best at READ"
                        + " COMMITTED (and let the driver count the rows that an UPDATE matches, as they do by default)",
                SERIALIZATION_FAILURE);
    }

    /** Without a transaction, the row's lock would end with its statement, and an older holder could write after a newer one. */
    private static void requireTransaction(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "the connection is in auto-commit mode, in which the fence and the write that it"
                            + " guards would not be one transaction: call setAutoCommit(false) before, and commit after the write");
        }
        int isolation = connection.getTransactionIsolation();
        if (isolation == Connection.TRANSACTION_NONE) {
            throw new IllegalStateException(
                    "the connection has no transactions (TRANSACTION_NONE), so nothing can be fenced;"
                            + " use one with READ COMMITTED or stricter isolation");
        }
        // At this level, a select may also see rows that an update then misses.
        if (isolation == Connection.TRANSACTION_READ_UNCOMMITTED) {
            throw new IllegalStateException(
                    "the connection is at READ UNCOMMITTED, where a token would be refused for one that is never"
                            + " committed: call setTransactionIsolation with READ COMMITTED or stricter");
        }
    }

    /** Executes a statement that may wait for the row's lock. A shorter timeout of the application stays in effect. */
    int execute(PreparedStatement statement, String resource) throws SQLException {
        if (waitSeconds == 0) {
            return statement.executeUpdate();
        }
        int former = statement.getQueryTimeout();
        statement.setQueryTimeout(former == 0 ? waitSeconds : Math.min(former, waitSeconds));
        long began = SystemClock.INSTANCE.nanoTime();
        try {
            return statement.executeUpdate();
        } catch (SQLException e) {
            boolean isTimeout = e instanceof SQLTimeoutException || QUERY_CANCELED.equals(e.getSQLState());
            if (!isTimeout || Math.round(SystemClock.INSTANCE.nanosSince(began) / 1e9) < waitSeconds) {
                throw e;
            }
            throw timedOut(resource, waitSeconds, e);
        } finally {
            // H2 applies it to the whole connection.
            if (!statement.isClosed()) {
                statement.setQueryTimeout(former);
            }
        }
    }

    SQLException timedOut(String resource, long seconds, SQLException cause) {
        return new SQLTransactionRollbackException(
                "another transaction has kept the fence of '" + resource + "' in " + table + " locked for "
                        + seconds
                        + " s; roll back and retry. If a former holder is frozen, terminate its connection,"
                        + " or let the database do so (MariaDB: idle_transaction_timeout)",
                SERIALIZATION_FAILURE,
                cause);
    }

    /** Its parameters are the key and the token. */
    String whereNotNewer() {
        return " WHERE " + keyColumn + " = ? AND (" + tokenColumn + " IS NULL OR " + tokenColumn + " <= ?)";
    }

    private boolean update(Connection connection, String resource, Object key, long token) throws SQLException {
        String sql = "UPDATE " + table + " SET " + tokenColumn + " = ?" + whereNotNewer();
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            update.setLong(1, token);
            update.setObject(2, key);
            update.setLong(3, token);
            int rows = execute(update, resource);
            if (rows > 1) {
                throw new IllegalStateException(rows + " rows of " + table + " have the " + keyColumn + " '" + key
                        + "', but a fence is one row; roll back, and make that column unique");
            }
            return rows == 1;
        }
    }

    /** @return null if the row does not exist; -1 if it has no token yet */
    private Long newest(Connection connection, Object key) throws SQLException {
        String sql = "SELECT " + tokenColumn + " FROM " + table + " WHERE " + keyColumn + " = ?";
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setObject(1, key);
            try (ResultSet rows = select.executeQuery()) {
                if (!rows.next()) {
                    return null;
                }
                long newest = rows.getLong(1);
                return rows.wasNull() ? -1 : newest;
            }
        }
    }
}
