package io.balsa.lock.fencing;

import io.balsa.lock.fencing.PostgresHolders.Holder;
import io.balsa.lock.fencing.PostgresHolders.TableWriter;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.SystemClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One guard's wait for former holders on PostgreSQL. It terminates those that stay idle, or fails if it can't.
 * An idle timeout would also hit valid holders.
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

    /** Without any configured timeout, a guard waits this long for an idle transaction that it can't terminate. */
    private static final long FROZEN_WAIT_MILLIS = 10_000;

    /** The same for a transaction whose activity it may not see. */
    private static final long INVISIBLE_WAIT_MILLIS = 60_000;

    private static final String LOCK_NOT_AVAILABLE = "55P03";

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
    private final long fenceLimitMillis;
    private final long databaseLimitMillis;

    private PostgresWait(Connection connection, FencedRow row, String resource, Write write) throws SQLException {
        this.connection = connection;
        this.row = row;
        this.resource = resource;
        this.write = write;
        List<Long> timeouts = PostgresHolders.query(connection, TIMEOUTS, result -> result.getLong(1));
        deadlockTimeoutMillis = timeouts.get(0);
        databaseLimitMillis = Math.min(asLimit(timeouts.get(1)), asLimit(timeouts.get(2)));
        fenceLimitMillis = asLimit(TimeUnit.SECONDS.toMillis(row.waitSeconds()));
    }

    private static long asLimit(long timeout) {
        return timeout == 0 ? Long.MAX_VALUE : timeout;
    }

    /** Publishes the token, and returns when the row is ours, or a configured timeout bounds the wait. Does nothing in other databases. */
    static void displace(Connection connection, FencedRow row, String resource, Object key, long token, Write write)
            throws SQLException {
        if (!PostgresHolders.isSupported(connection)) {
            return;
        }
        PostgresHolders holders = new PostgresHolders(connection, row, resource, key, token);
        holders.publish();
        if (holders.tryLockRow()) {
            return;
        }
        PostgresWait wait = new PostgresWait(connection, row, resource, write);
        if (row.terminates()) {
            wait.terminateIdle(holders, holders.lockRowOrListOlder());
        }
        if (Math.min(wait.fenceLimitMillis, wait.databaseLimitMillis) == Long.MAX_VALUE && !holders.tryLockRow()) {
            wait.awaitUnlessFrozen(holders);
        }
    }

    /** How long a former holder may be idle. The limits are {@code Long.MAX_VALUE} unless set. */
    static long maxIdleMillis(long fenceLimitMillis, long databaseLimitMillis) {
        long idle = fenceLimitMillis == Long.MAX_VALUE
                ? DEFAULT_IDLE_MILLIS
                : Math.min(fenceLimitMillis / 2, MAX_IDLE_MILLIS);
        return Math.max(MIN_IDLE_MILLIS, Math.min(idle, databaseLimitMillis / 2));
    }

    private void terminateIdle(PostgresHolders holders, List<Holder> first) throws SQLException {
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
            } else if (tryWrite(Math.min(limitMillis - waitedMillis, deadlockTimeoutMillis + POLL_MILLIS))) {
                return;
            }
        }
    }

    /** The blocker is among the writers that outlast an attempt, so the guard gives up only if all of those are frozen. */
    private void awaitUnlessFrozen(PostgresHolders holders) throws SQLException {
        long attemptMillis = Math.max(FROZEN_WAIT_MILLIS, deadlockTimeoutMillis + POLL_MILLIS);
        List<TableWriter> before = holders.listWriters();
        for (long waitedMillis = attemptMillis; !tryWrite(attemptMillis); waitedMillis += attemptMillis) {
            List<TableWriter> after = holders.listWriters();
            if (areFrozen(before, after, waitedMillis)) {
                throw row.timedOut(resource, TimeUnit.MILLISECONDS.toSeconds(waitedMillis), null);
            }
            before = after;
        }
    }

    static boolean areFrozen(List<TableWriter> before, List<TableWriter> after, long waitedMillis) {
        List<String> earlier = before.stream().map(TableWriter::transaction).toList();
        List<TableWriter> lasting = after.stream()
                .filter(writer -> earlier.contains(writer.transaction()))
                .toList();
        return !lasting.isEmpty()
                && before.containsAll(lasting)
                && lasting.stream().noneMatch(TableWriter::hasSameToken)
                && lasting.stream()
                        .map(TableWriter::holder)
                        .allMatch(
                                holder -> holder.isVisible() ? holder.isIdle() : waitedMillis >= INVISIBLE_WAIT_MILLIS);
    }

    /** Returns false if the row stays locked, or throws if there was no time left. */
    private boolean tryWrite(long timeoutMillis) throws SQLException {
        PostgresSetting timeout =
                PostgresSetting.override(connection, "lock_timeout", Long.toString(Math.max(1, timeoutMillis)));
        try {
            write.run();
            timeout.restore();
            return true;
        } catch (RuntimeException e) {
            // After a stale token, the transaction is still usable, and must get its lock_timeout back.
            timeout.rollBack();
            throw e;
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
            if (timeoutMillis <= 0) {
                throw fenceLimitMillis <= databaseLimitMillis ? row.timedOut(resource, row.waitSeconds(), e) : e;
            }
            timeout.rollBack();
            return false;
        }
    }

    private void warnOfPrivileges(Holder holder) {
        LOG.warn(
                "the fence of '{}' waits for a former holder (PostgreSQL process {}), and can't terminate it if it is frozen;"
                        + " log in as the same user, or as one with pg_read_all_stats and pg_signal_backend, and keep track_activities on",
                resource,
                holder.pid());
    }
}
