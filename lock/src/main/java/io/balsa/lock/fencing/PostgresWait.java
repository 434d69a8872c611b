package io.balsa.lock.fencing;

import io.balsa.lock.fencing.PostgresHolders.Holder;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.SystemClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One guard's wait for former holders on PostgreSQL. It terminates those that stay idle; an idle timeout would also hit valid holders.
 *
 * <p>A connection that waits for a row can't observe its holder, and PostgreSQL can't detect the deadlock of one that only polls. So the guard
 * polls while a holder is idle, and otherwise waits for the row, a little longer than {@code deadlock_timeout} at a time.
 */
final class PostgresWait {
    private static final Log LOG = Log.of(PostgresWait.class);

    private static final long POLL_MILLIS = 50;
    private static final long MIN_IDLE_MILLIS = 2_000;
    private static final long DEFAULT_IDLE_MILLIS = 5_000;
    private static final long MAX_IDLE_MILLIS = 30_000;

    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String SET_LOCK_TIMEOUT = "SELECT set_config('lock_timeout', ?::text, true)";

    private static final String TIMEOUTS =
            """
            SELECT setting FROM pg_settings
            WHERE name IN ('deadlock_timeout', 'lock_timeout', 'statement_timeout') ORDER BY name""";

    /** Writes the token to the row. */
    interface Write {
        void run() throws SQLException;
    }

    private final Connection connection;
    private final FencedRow row;
    private final String resource;
    private final Write write;
    private final long deadlockTimeoutMillis;
    private final long lockTimeoutMillis;
    private final long fenceLimitMillis;
    private final long databaseLimitMillis;

    private PostgresWait(Connection connection, FencedRow row, String resource, Write write) throws SQLException {
        this.connection = connection;
        this.row = row;
        this.resource = resource;
        this.write = write;
        List<Long> timeouts = PostgresHolders.query(connection, TIMEOUTS, result -> result.getLong(1));
        deadlockTimeoutMillis = timeouts.get(0);
        lockTimeoutMillis = timeouts.get(1);
        databaseLimitMillis = Math.min(asLimit(lockTimeoutMillis), asLimit(timeouts.get(2)));
        fenceLimitMillis = asLimit(TimeUnit.SECONDS.toMillis(row.waitSeconds()));
    }

    private static long asLimit(long timeout) {
        return timeout == 0 ? Long.MAX_VALUE : timeout;
    }

    /** Publishes the token, and returns when the row is not locked by a holder that could be terminated. Does nothing in other databases. */
    static void displace(Connection connection, FencedRow row, String resource, Object key, long token, Write write)
            throws SQLException {
        if (!PostgresHolders.isSupported(connection)) {
            return;
        }
        PostgresHolders holders = new PostgresHolders(connection, row, resource, key, token);
        holders.publish();
        List<Holder> older = holders.lockRowOrListOlder();
        if (!older.isEmpty()) {
            new PostgresWait(connection, row, resource, write).await(holders, older);
        }
    }

    /** How long a former holder may be idle. The limits are {@code Long.MAX_VALUE} unless set. */
    static long maxIdleMillis(long fenceLimitMillis, long databaseLimitMillis) {
        long idle = fenceLimitMillis == Long.MAX_VALUE
                ? DEFAULT_IDLE_MILLIS
                : Math.min(fenceLimitMillis / 2, MAX_IDLE_MILLIS);
        return Math.max(MIN_IDLE_MILLIS, Math.min(idle, databaseLimitMillis / 2));
    }

    private void await(PostgresHolders holders, List<Holder> first) throws SQLException {
        long maxIdleMillis = maxIdleMillis(fenceLimitMillis, databaseLimitMillis);
        long limitMillis = Math.max(maxIdleMillis, Math.min(fenceLimitMillis, databaseLimitMillis));
        // A holder that has made progress is another key.
        Map<Holder, Long> seenSince = new HashMap<>();
        first.forEach(holder -> seenSince.put(holder, 0L));
        long began = SystemClock.INSTANCE.nanoTime();
        for (List<Holder> older = first; !older.isEmpty(); older = holders.lockRowOrListOlder()) {
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(SystemClock.INSTANCE.nanosSince(began));
            seenSince.keySet().retainAll(older);
            boolean isAnyIdle = false;
            for (Holder holder : older) {
                Long since = seenSince.putIfAbsent(holder, waitedMillis);
                if (!holder.isVisible()) {
                    warnOfPrivileges(holder);
                    return;
                }
                if (since == null || !holder.isIdle()) {
                    continue;
                }
                isAnyIdle = true;
                if (waitedMillis - since >= maxIdleMillis) {
                    if (!holders.terminate(holder)) {
                        warnOfPrivileges(holder);
                        return;
                    }
                    if (waitedMillis >= limitMillis) {
                        // The guard's own write waits until that connection is gone.
                        return;
                    }
                    seenSince.remove(holder);
                }
            }
            if (isAnyIdle
                    && waitedMillis < limitMillis
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            } else if (tryWrite(limitMillis - waitedMillis)) {
                return;
            }
        }
    }

    /** Returns false if the row stays locked, or throws if there was no time left. */
    private boolean tryWrite(long remainingMillis) throws SQLException {
        long timeoutMillis = Math.max(1, Math.min(remainingMillis, deadlockTimeoutMillis + POLL_MILLIS));
        Savepoint before = connection.setSavepoint();
        boolean isWritten = false;
        try {
            PostgresHolders.hasRows(connection, SET_LOCK_TIMEOUT, timeoutMillis);
            write.run();
            PostgresHolders.hasRows(connection, SET_LOCK_TIMEOUT, lockTimeoutMillis);
            isWritten = true;
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
            if (remainingMillis <= 0) {
                throw fenceLimitMillis <= databaseLimitMillis ? row.timedOut(resource, e) : e;
            }
            connection.rollback(before);
        }
        connection.releaseSavepoint(before);
        return isWritten;
    }

    private void warnOfPrivileges(Holder holder) {
        LOG.warn(
                "the fence of '{}' waits for a former holder (PostgreSQL process {}), and can't terminate it if it is frozen;"
                        + " log in as the same user, or as one with pg_read_all_stats and pg_signal_backend, and keep track_activities on",
                resource,
                holder.pid());
    }
}
