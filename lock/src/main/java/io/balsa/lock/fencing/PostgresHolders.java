package io.balsa.lock.fencing;

import io.balsa.raft.logging.Log;
import io.balsa.raft.port.SystemClock;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Terminates the PostgreSQL transactions that keep a fence's row locked with an older token. An idle timeout would also hit valid holders.
 *
 * <p>An uncommitted token is invisible, so each guard publishes it in {@code pg_locks}: as two shared advisory locks, each with half of the
 * resource's hash and half of the token. They block nothing, and last as long as the transaction.
 */
final class PostgresHolders {
    private static final Log LOG = Log.of(PostgresHolders.class);

    /** How long an older holder may still take to commit. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A failed statement aborts the transaction. Other products use the same driver, and a privilege may be revoked. */
    private static final String IS_SUPPORTED =
            """
            SELECT 1 FROM pg_proc
            WHERE proname IN ('pg_try_advisory_xact_lock_shared', 'pg_terminate_backend', 'pg_lock_status', 'set_config')
              AND version() LIKE 'PostgreSQL __.%' AND version() NOT LIKE '%-YB-%'
            HAVING count(DISTINCT proname) = 4 AND bool_and(has_function_privilege(oid, 'EXECUTE'))
              AND has_table_privilege('pg_locks', 'SELECT') AND has_table_privilege('pg_stat_activity', 'SELECT')""";

    /** Only the first 16 guards of a transaction publish, since the server's lock table is small. */
    private static final String PUBLISH =
            """
            SELECT pg_try_advisory_xact_lock_shared(?, ?), pg_try_advisory_xact_lock_shared(?, ?),
              set_config('balsa.guards', concat(current_setting('balsa.guards', true), 'x'), true)
            WHERE length(concat(current_setting('balsa.guards', true))) < 16""";

    /** The lock on the table distinguishes schemas. Terminating another user's session needs a privilege. */
    private static final String OLDER =
            """
            FROM (SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
              WHERE usename = current_user AND datname = current_database() AND pid <> pg_backend_pid()
              GROUP BY pid
              HAVING bool_or(relation = to_regclass(?))
                AND (max(objid::bigint) FILTER (WHERE objsubid = 2 AND classid = ?::oid) << 32)
                  + max(objid::bigint) FILTER (WHERE objsubid = 2 AND classid = ?::oid) < ?) older""";

    private static final Map<String, Boolean> SUPPORT = new ConcurrentHashMap<>();

    private PostgresHolders() {}

    /** Returns when no older holder is known to lock the row. Does nothing in other databases. */
    static void displace(Connection connection, FencedRow row, String resource, Object key, long token)
            throws SQLException {
        if (!isSupported(connection)) {
            return;
        }
        String name = row.tokenColumn().toLowerCase(Locale.ROOT) + " " + resource;
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        int high = (int) (hash.getMostSignificantBits() >>> 32);
        int low = (int) hash.getLeastSignificantBits();
        hasRows(connection, PUBLISH, high, (int) (token >>> 32), low, (int) token);

        String tryLock = "SELECT 1 FROM " + row.table() + row.whereNotNewer() + " FOR NO KEY UPDATE SKIP LOCKED";
        Object[] older = {row.table(), high, low, token};
        long began = SystemClock.INSTANCE.nanoTime();
        while (!hasRows(connection, tryLock, key, token)
                && hasRows(connection, "SELECT 1 " + OLDER, older)
                && !Thread.currentThread().isInterrupted()) {
            if (SystemClock.INSTANCE.nanosSince(began) >= GRACE_NANOS) {
                if (hasRows(connection, "SELECT pg_terminate_backend(pid) " + OLDER, older)) {
                    LOG.warn(
                            "terminated the transaction of a former holder of '{}', which blocked token {}",
                            resource,
                            token);
                }
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static boolean isSupported(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        if (!"PostgreSQL".equals(database.getDatabaseProductName())) {
            return false;
        }
        String login = database.getUserName() + " " + database.getURL();
        if (!SUPPORT.containsKey(login)) {
            SUPPORT.put(login, database.getDatabaseMajorVersion() >= 10 && hasRows(connection, IS_SUPPORTED));
        }
        return SUPPORT.get(login);
    }

    private static boolean hasRows(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                query.setObject(i + 1, parameters[i]);
            }
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }
}
