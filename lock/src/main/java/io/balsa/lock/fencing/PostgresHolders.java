package io.balsa.lock.fencing;

import io.balsa.raft.internal.base.logging.Log;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the PostgreSQL transactions that may block one guard, and terminates those that have guarded its resource with an older token.
 *
 * <p>An uncommitted token is invisible, so each guard publishes it in {@code pg_locks}: as two shared advisory locks, each with half of the
 * resource's hash and half of the token. They block nothing, and last as long as the transaction.
 */
final class PostgresHolders {
    private static final Log LOG = Log.of(PostgresHolders.class);

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** A failed statement aborts the transaction. Other products use the same driver, and a privilege may be revoked. */
    private static final String IS_SUPPORTED =
            """
            SELECT 1 FROM pg_proc
            WHERE proname IN ('pg_try_advisory_xact_lock_shared', 'pg_stat_clear_snapshot', 'pg_lock_status', 'set_config')
              AND version() LIKE 'PostgreSQL __.%' AND version() NOT LIKE '%-YB-%'
            HAVING count(DISTINCT proname) = 4
              AND bool_and(has_function_privilege(oid, 'EXECUTE') AND has_function_privilege(session_user, oid, 'EXECUTE'))
              AND has_table_privilege(session_user, 'pg_locks', 'SELECT')
              AND has_table_privilege(session_user, 'pg_stat_activity', 'SELECT')""";

    /** Only the first 16 guards of a transaction publish, since the server's lock table is small. */
    private static final String PUBLISH =
            """
            SELECT pg_try_advisory_xact_lock_shared(?, ?), pg_try_advisory_xact_lock_shared(?, ?),
              set_config('balsa.guards', concat(current_setting('balsa.guards', true), 'x'), true)
            WHERE length(concat(current_setting('balsa.guards', true))) < 16""";

    /** A transaction would otherwise keep its first view of {@code pg_stat_activity}. */
    private static final String CONTEXT =
            "SELECT to_regclass(?)::oid, current_user <> session_user, pg_stat_clear_snapshot()";

    /** The lock on the table distinguishes schemas. */
    private static final String OLDER =
            """
            FROM pg_stat_activity a WHERE datname = current_database() AND pid <> pg_backend_pid() AND pid IN (
              SELECT pid FROM pg_locks GROUP BY pid
              HAVING bool_or(relation = ?::oid)
                AND (max(objid::bigint) FILTER (WHERE objsubid = 2 AND classid = ?::oid) << 32)
                  + max(objid::bigint) FILTER (WHERE objsubid = 2 AND classid = ?::oid) < ?)""";

    /** Omits transactions that wait for a row, as other guards do. */
    private static final String WRITERS =
            """
            FROM pg_stat_activity a JOIN (
              SELECT pid, min(virtualtransaction) AS id, bool_or(objsubid = 2 AND objid = ?::oid) AS same_token
              FROM pg_locks GROUP BY pid
              HAVING bool_or(relation = ?::oid AND mode = 'RowExclusiveLock')
                AND bool_and(granted OR locktype NOT IN ('tuple', 'transactionid'))) writers USING (pid)
            WHERE datname = current_database() AND pid <> pg_backend_pid()""";

    /** Not {@code state}: a client that freezes within a batch, a COPY or a large result leaves its connection "active". */
    private static final String IDLE_AT =
            """
            CASE WHEN wait_event_type = 'Client'
              THEN concat(state_change, ' ', (SELECT bytes_processed FROM pg_stat_progress_copy c WHERE c.pid = a.pid)) END""";

    /** These versions do not report the progress of a COPY. */
    private static final String IDLE_AT_BEFORE_14 =
            "CASE WHEN wait_event_type = 'Client' AND (state <> 'active' OR query !~* 'std(in|out)') THEN state_change::text END";

    private static final Map<String, Boolean> SUPPORT = new ConcurrentHashMap<>();

    /**
     * The connection of a transaction that may have locked the row.
     *
     * @param isVisible whether this user can see its activity
     * @param idleAt changes whenever it makes progress; null unless the server is waiting for its client
     */
    record Holder(int pid, boolean isVisible, String idleAt) {
        boolean isIdle() {
            return idleAt != null;
        }
    }

    /** A transaction that has written to the fence's table. PostgreSQL does not reliably show which of them has locked a row. */
    record TableWriter(Holder holder, String transaction, boolean hasSameToken) {}

    private record Context(long tableOid, boolean hasRole) {}

    interface RowReader<T> {
        T read(ResultSet result) throws SQLException;
    }

    private final Connection connection;
    private final FencedRow row;
    private final String resource;
    private final Object key;
    private final long token;
    private final int high;
    private final int low;

    PostgresHolders(Connection connection, FencedRow row, String resource, Object key, long token) {
        this.connection = connection;
        this.row = row;
        this.resource = resource;
        this.key = key;
        this.token = token;
        String name = row.tokenColumn().toLowerCase(Locale.ROOT) + " " + resource;
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        high = (int) (hash.getMostSignificantBits() >>> 32);
        low = (int) hash.getLeastSignificantBits();
    }

    void publish() throws SQLException {
        if (row.terminates()) {
            hasRows(connection, PUBLISH, high, (int) (token >>> 32), low, (int) token);
        } else {
            // The lower half alone identifies the lease, but never counts as an older token.
            hasRows(connection, PUBLISH, low, (int) token, low, (int) token);
        }
    }

    boolean tryLockRow() throws SQLException {
        String sql = "SELECT 1 FROM " + row.table() + row.whereNotNewer() + " FOR NO KEY UPDATE SKIP LOCKED";
        return hasRows(connection, sql, key, token);
    }

    /** Never waits. Returns no holders if it has locked the row. */
    List<Holder> lockRowOrListOlder() throws SQLException {
        if (tryLockRow()) {
            return List.of();
        }
        Context context = context();
        String sql = "SELECT pid, state_change IS NOT NULL, " + idleAt() + " " + OLDER;
        RowReader<Holder> reader = PostgresHolders::readHolder;
        Object[] parameters = {context.tableOid(), high, low, token};
        return context.hasRole() ? queryAsLogin(sql, reader, parameters) : query(connection, sql, reader, parameters);
    }

    List<TableWriter> listWriters() throws SQLException {
        Context context = context();
        String sql = "SELECT pid, state_change IS NOT NULL, " + idleAt() + ", id, same_token " + WRITERS;
        RowReader<TableWriter> reader =
                result -> new TableWriter(readHolder(result), result.getString(4), result.getBoolean(5));
        Object[] parameters = {(int) token, context.tableOid()};
        return context.hasRole() ? queryAsLogin(sql, reader, parameters) : query(connection, sql, reader, parameters);
    }

    private static Holder readHolder(ResultSet result) throws SQLException {
        return new Holder(result.getInt(1), result.getBoolean(2), result.getString(3));
    }

    /** Terminates a holder unless it has made progress meanwhile. Returns false if this user lacks the privilege. */
    boolean terminate(Holder holder) throws SQLException {
        String sql = "SELECT pg_terminate_backend(pid) " + OLDER + " AND pid = ? AND " + idleAt() + " = ?";
        Object[] parameters = {context().tableOid(), high, low, token, holder.pid(), holder.idleAt()};
        try {
            if (queryAsLogin(sql, result -> result.getBoolean(1), parameters).contains(true)) {
                LOG.warn(
                        "terminated the transaction of a former holder of '{}', which blocked token {}",
                        resource,
                        token);
            }
            return true;
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }

    private Context context() throws SQLException {
        return query(connection, CONTEXT, result -> new Context(result.getLong(1), result.getBoolean(2)), row.table())
                .get(0);
    }

    private String idleAt() throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion() >= 14 ? IDLE_AT : IDLE_AT_BEFORE_14;
    }

    /** Connections belong to the user that logged in, so a role from SET ROLE has no access to them. */
    private <T> List<T> queryAsLogin(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        PostgresSetting role = PostgresSetting.override(connection, "role", "none");
        try {
            return query(connection, sql, reader, parameters);
        } finally {
            role.rollBack();
        }
    }

    static boolean isSupported(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        if (!"PostgreSQL".equals(database.getDatabaseProductName())) {
            return false;
        }
        String login = database.getUserName() + " " + database.getURL();
        if (!SUPPORT.containsKey(login)) {
            boolean isSupported = database.getDatabaseMajorVersion() >= 10 && hasRows(connection, IS_SUPPORTED);
            if (SUPPORT.put(login, isSupported) == null && !isSupported) {
                LOG.warn(
                        "fences of the database user '{}' can't terminate a frozen holder, which needs PostgreSQL 10 or later, advisory"
                                + " locks, pg_locks and pg_stat_activity; grant access, or set idle_in_transaction_session_timeout",
                        database.getUserName());
            }
        }
        return SUPPORT.get(login);
    }

    static boolean hasRows(Connection connection, String sql, Object... parameters) throws SQLException {
        return !query(connection, sql, result -> true, parameters).isEmpty();
    }

    static <T> List<T> query(Connection connection, String sql, RowReader<T> reader, Object... parameters)
            throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                query.setObject(i + 1, parameters[i]);
            }
            try (ResultSet result = query.executeQuery()) {
                List<T> rows = new ArrayList<>();
                while (result.next()) {
                    rows.add(reader.read(result));
                }
                return rows;
            }
        }
    }
}
