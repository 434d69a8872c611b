package io.balsa.lock.fencing;

import io.balsa.lock.LockLease;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * Guards rows of an application's table. A column of each row has its newest token.
 *
 * <p>Use it if a lock protects one row. It needs no other table, and each row shows the token of its last writer. All rules of
 * {@link JdbcFence} apply: call {@link #guard} first in the transaction, and the row stays locked until it ends. The column needs
 * a 64-bit integer type. It may be null in rows that were never guarded:
 *
 * <pre>ALTER TABLE orders ADD fence_token BIGINT</pre>
 *
 * <p>Thread-safe; its connections need not be.
 */
public final class JdbcRowFence {
    private final FencedRow row;

    private JdbcRowFence(FencedRow row) {
        this.row = row;
    }

    /**
     * Creates a fence for the rows of a table. Names have letters, digits and {@code _}, without quotes.
     *
     * @param table the table, after {@code schema.} if needed
     * @param keyColumn a unique column that identifies a row, such as a primary key
     * @param tokenColumn the column with the newest token; only the fence may write it
     * @throws IllegalArgumentException if a name has other characters
     */
    public static JdbcRowFence on(String table, String keyColumn, String tokenColumn) {
        return new JdbcRowFence(new FencedRow(table, keyColumn, tokenColumn));
    }

    /** Like {@link JdbcFence#withLockWait}. */
    public JdbcRowFence withLockWait(Duration wait) {
        return new JdbcRowFence(row.withLockWait(wait));
    }

    /** Like {@link JdbcFence#withTermination}. */
    public JdbcRowFence withTermination(boolean enabled) {
        return new JdbcRowFence(row.withTermination(enabled));
    }

    /**
     * Lets a transaction continue only if the row has no newer token. If this throws an exception, roll the transaction back.
     *
     * @param connection in the transaction of the guarded writes
     * @param key the key of the row, in the type that the driver needs for the column
     * @param token the fencing token of the lock that protects the row; zero or larger
     * @throws StaleTokenException if the row has a newer token
     * @throws NoSuchElementException if the row does not exist
     * @throws IllegalStateException if the connection is in auto-commit mode, has no transactions, or is at READ UNCOMMITTED
     * @throws SQLException if the database fails; after SQL state 40001, repeat the whole transaction
     */
    public void guard(Connection connection, Object key, long token) throws SQLException {
        Objects.requireNonNull(connection, "connection");
        Objects.requireNonNull(key, "key");
        row.advance(connection, row.table() + "[" + key + "]", key, token, () -> {
            throw new NoSuchElementException("no row of " + row.table() + " has the " + row.keyColumn() + " '" + key
                    + "', so there is nothing to guard; a row that is still to be inserted is guarded by a JdbcFence");
        });
    }

    /**
     * Like {@link #guard(Connection, Object, long)}, with the token of a lease. An expired lease is accepted too, as long as no
     * later holder has written the row.
     */
    public void guard(Connection connection, Object key, LockLease lease) throws SQLException {
        guard(connection, key, lease.token());
    }
}
