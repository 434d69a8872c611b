package io.balsa.lock.fencing;

import io.balsa.lock.LockLease;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;

/**
 * Guards the writes of database transactions. A table has the newest token of each resource.
 *
 * <p>Call {@link #guard} first in the transaction, before any read that its writes depend on. It updates the resource's row or
 * refuses the token. The row stays locked until the transaction ends. So the transaction of an older holder ends before the newer
 * holder's starts its work, or is refused. One lease can have many transactions, because equal tokens are accepted. Also guard a
 * transaction that only reads, if you act on the result. After its commit, no older holder can change the data.
 *
 * <p>Create the table once, by {@link #createTable} or this statement:
 *
 * <pre>CREATE TABLE balsa_fence (resource_name VARCHAR(512) NOT NULL PRIMARY KEY, newest_token BIGINT NOT NULL)</pre>
 *
 * <p>SQL Server needs {@code NVARCHAR(512) NOT NULL PRIMARY KEY NONCLUSTERED}. In its {@code VARCHAR}, names with characters beyond the
 * code page would share a fence. Oracle needs {@code VARCHAR2(512 CHAR)} and {@code NUMBER(19)}.
 *
 * <p>Works with any database with standard SQL, transactions with row or table locks, and savepoints. The isolation must be READ
 * COMMITTED or stricter. At stricter levels, some databases fail concurrent transactions with SQL state 40001 or their own error.
 * Roll back and repeat these, as always at that level.
 *
 * <p>A guard waits for other transactions as long as the database allows, or {@linkplain #withLockWait as configured}. On PostgreSQL, it
 * {@linkplain #withTermination terminates} the connection of a holder with an older token that stays idle. If it can't, and no
 * timeout is set, it fails with SQL state 40001 once that holder has been idle for 10 s, or after 60 s if its activity is not visible.
 *
 * <p>Resource names that are equal in the column's collation share a fence. So use a case-sensitive collation, or names that
 * differ in more than case. Never delete a row, or older tokens are accepted again.
 *
 * <p>Thread-safe; its connections need not be.
 */
public final class JdbcFence {
    /** The longest name of a resource, in characters. The default limit for lock keys is the same number of bytes. */
    public static final int MAX_RESOURCE_LENGTH = 512;

    private static final String KEY_COLUMN = "resource_name";
    private static final String TOKEN_COLUMN = "newest_token";
    private static final String ORACLE = "Oracle";

    /** SQL's class of states for integrity constraints, of which a duplicate key is one. */
    private static final String CONSTRAINT_VIOLATION = "23";

    private final FencedRow row;

    private JdbcFence(FencedRow row) {
        this.row = row;
    }

    /**
     * Creates a fence with its tokens in a table. All writers of a resource must use the same table.
     *
     * @param table letters, digits and {@code _}, without quotes, after {@code schema.} if needed
     * @throws IllegalArgumentException if the name has other characters
     */
    public static JdbcFence inTable(String table) {
        return new JdbcFence(new FencedRow(table, KEY_COLUMN, TOKEN_COLUMN));
    }

    /**
     * Returns a fence whose guards wait this long for a locked row, and then fail with SQL state 40001. A shorter timeout of
     * the database still applies. The {@linkplain JdbcFence class comment} describes the default.
     *
     * @param wait rounded down to seconds
     * @throws IllegalArgumentException unless it is from 1 s to 24 h
     */
    public JdbcFence withLockWait(Duration wait) {
        return new JdbcFence(row.withLockWait(wait));
    }

    /**
     * Returns a fence with or without the termination of frozen holders on PostgreSQL, which is on by default. A guard terminates the connection
     * of a holder with an older token that stays idle for 5 s of its wait, or for half of the {@linkplain #withLockWait lock wait} (2 to 30 s).
     *
     * <p>A transaction is idle while the server waits for its client, also in the middle of a result or a {@code COPY}. The error
     * for a holder that can't be terminated needs access to {@code pg_locks}, and other long transactions that write to the table
     * delay it.
     *
     * <p>A guard takes two more statements, and publishes its token as two advisory locks. Only the first 16 guards of a
     * transaction do that. For other cases, set {@code idle_in_transaction_session_timeout}.
     *
     * @param enabled with false, this fence terminates no transaction, and no other fence terminates those that it guards
     */
    public JdbcFence withTermination(boolean enabled) {
        return new JdbcFence(row.withTermination(enabled));
    }

    /**
     * Creates the table unless it exists.
     *
     * @param connection in auto-commit mode, because many databases commit when they create a table
     * @throws IllegalStateException if the connection is in a transaction
     * @throws SQLException if the table can't be created
     */
    public void createTable(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new IllegalStateException("the connection is in a transaction, which making the table " + row.table()
                    + " may commit: use one in auto-commit mode");
        }
        if (isThere(connection)) {
            return;
        }
        try (Statement create = connection.createStatement()) {
            create.executeUpdate(definition(connection.getMetaData().getDatabaseProductName()));
        } catch (SQLException e) {
            // Another process may have created it meanwhile.
            if (!isThere(connection)) {
                throw e;
            }
        }
    }

    /** The statement that creates the table in a database with this name. */
    String definition(String product) {
        String key =
                switch (product) {
                    // A clustered key has at most 900 bytes there, and each of these characters takes two.
                    case "Microsoft SQL Server" ->
                        "NVARCHAR(" + MAX_RESOURCE_LENGTH + ") NOT NULL PRIMARY KEY NONCLUSTERED";
                    // Without CHAR, the length is in bytes.
                    case ORACLE -> "VARCHAR2(" + MAX_RESOURCE_LENGTH + " CHAR) NOT NULL PRIMARY KEY";
                    default -> "VARCHAR(" + MAX_RESOURCE_LENGTH + ") NOT NULL PRIMARY KEY";
                };
        String token = product.equals(ORACLE) ? "NUMBER(19)" : "BIGINT";
        return "CREATE TABLE " + row.table() + " (" + KEY_COLUMN + " " + key + ", " + TOKEN_COLUMN + " " + token
                + " NOT NULL)";
    }

    /** Queries the table itself, because databases store the case of names in the catalogue in different ways. */
    private boolean isThere(Connection connection) {
        String sql = "SELECT " + KEY_COLUMN + ", " + TOKEN_COLUMN + " FROM " + row.table() + " WHERE 1 = 0";
        try (Statement probe = connection.createStatement()) {
            probe.executeQuery(sql).close();
            return true;
        } catch (SQLException missing) {
            return false;
        }
    }

    /**
     * Lets a transaction continue only if the fence has seen no newer token. If this throws an exception, roll the transaction
     * back.
     *
     * @param connection in the transaction of the guarded writes
     * @param resource the name of the guarded resource, with at most {@link #MAX_RESOURCE_LENGTH} characters
     * @param token the fencing token of the lock that protects the resource; zero or larger
     * @throws StaleTokenException if the fence has seen a newer token
     * @throws IllegalStateException if the connection is in auto-commit mode, has no transactions, or is at READ UNCOMMITTED
     * @throws SQLException if the database fails; after SQL state 40001, repeat the whole transaction
     */
    public void guard(Connection connection, String resource, long token) throws SQLException {
        Objects.requireNonNull(connection, "connection");
        if (resource.isEmpty() || resource.length() > MAX_RESOURCE_LENGTH) {
            throw new IllegalArgumentException("the name of a resource has 1 to " + MAX_RESOURCE_LENGTH
                    + " characters, this one has " + resource.length());
        }
        row.advance(connection, resource, resource, token, () -> insert(connection, resource, token));
    }

    /**
     * Like {@link #guard(Connection, String, long)}, with the lock's key as the resource and the token of the lease. An expired
     * lease is accepted too, as long as no later holder has used the fence.
     */
    public void guard(Connection connection, LockLease lease) throws SQLException {
        guard(connection, lease.key(), lease.token());
    }

    /**
     * Inserts the row. If two transactions try at once, the primary key lets one succeed, and the other continues with its row.
     */
    private boolean insert(Connection connection, String resource, long token) throws SQLException {
        // After a failed statement, some databases accept only a rollback, so set a savepoint.
        Savepoint before = connection.setSavepoint();
        String sql = "INSERT INTO " + row.table() + " (" + KEY_COLUMN + ", " + TOKEN_COLUMN + ") VALUES (?, ?)";
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, resource);
            insert.setLong(2, token);
            row.execute(insert, resource);
            return true;
        } catch (SQLException e) {
            if (e.getSQLState() == null || !e.getSQLState().startsWith(CONSTRAINT_VIOLATION)) {
                throw e;
            }
            try {
                connection.rollback(before);
            } catch (SQLException ofRollback) {
                PostgresSetting.throwUnlessReleasedByDriver(connection, ofRollback);
            }
            return false;
        }
    }
}
