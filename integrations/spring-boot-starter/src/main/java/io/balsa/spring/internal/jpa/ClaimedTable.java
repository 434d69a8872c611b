package io.balsa.spring.internal.jpa;

import jakarta.transaction.Synchronization;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Proves which rows of a table the claims of one transaction have written. A row's {@code xmin} is not enough, since a claim may have missed a row
 * that JDBC then touched. So PostgreSQL's count of updated rows must grow only during claims, or the row must be from the transaction's first
 * write. Thread-safe.
 */
final class ClaimedTable implements Synchronization {
    private static final int MAX_COUNTED_CLAIMS = 1000;
    private static final String COUNT =
            "SELECT sum(pg_stat_get_xact_tuples_updated(id) + pg_stat_get_xact_tuples_deleted(id))";
    /** The count may include earlier transactions, so only a lock shows an earlier write. A row has the lower 32 bits of the transaction's id. */
    private static final String BEGIN =
            """
            WITH t(id) AS (SELECT to_regclass(?)::oid UNION SELECT relid FROM pg_partition_tree(to_regclass(?)))
            {count}, array_agg(id)::text, txid_current_if_assigned() IS NULL,
                current_setting('track_counts')::bool AND (txid_current_if_assigned() IS NULL OR NOT EXISTS (
                    SELECT FROM pg_lock_status() WHERE pid = pg_backend_pid() AND mode = 'RowExclusiveLock' AND relation IN (TABLE t))),
                (txid_current() % 4294967296)::text
            FROM t HAVING NOT pg_is_in_recovery()"""
                    .replace("{count}", COUNT);
    /** Another transaction's update overwrites {@code cmin}, even if it is rolled back, and {@code xmax} does not tell that from a row lock. */
    private static final String IS_FIRST_WRITE = "cmin::text = '0' AND xmax::text IN ('0', xmin::text)";
    /** The count can't tell a claim from a trigger that updates the same table: by name, in an upsert or merge, or by a computed name. */
    private static final String NO_TRIGGER =
            """
            NOT (EXISTS (SELECT FROM pg_trigger WHERE (tgrelid = t.tableoid OR tgdeferrable) AND NOT tgisinternal)
                AND EXISTS (SELECT FROM pg_class c, pg_proc WHERE c.oid IN (t.tableoid, pg_partition_root(t.tableoid))
                    AND (prosrc ~* ('update\\s+(only\\s+|)\\S*\\m' || relname || '\\M')
                        OR prosrc ~* ('into\\s+(only\\s+|)\\S*\\m' || relname || '\\M[^;]*\\mupdate\\s')
                        OR prosrc ~* '[''$]\\s*update\\s+(only\\s+|)\\S*[%'']')))""";

    final String transactionId;

    private final String tableIds;
    /** The claim that was the transaction's first write, or null. */
    private final String firstWrite;

    private final Set<String> statements = new HashSet<>();
    private Object count;
    private int claims;
    private boolean hasOnlyClaims;
    /** Null once the transaction has completed. */
    private SessionImplementor session;

    /** One per session, since a listener can't be removed. */
    private static final class AfterClaim implements SessionEventListener {
        private static final long serialVersionUID = 1L;
        private final transient Set<ClaimedTable> running = new HashSet<>();

        @Override
        public void jdbcExecuteStatementEnd() {
            running.forEach(ClaimedTable::readCount);
            running.clear();
        }
    }

    private ClaimedTable(List<Object> row, String sql, SessionImplementor session) {
        count = row.get(0);
        tableIds = (String) row.get(1);
        firstWrite = (Boolean) row.get(2) ? sql : null;
        hasOnlyClaims = (Boolean) row.get(3);
        transactionId = (String) row.get(4);
        this.session = session;
    }

    /** Null if the database can't tell. */
    static ClaimedTable begin(String table, String sql, boolean mayFail, SessionImplementor session) {
        List<Object> row = RowWriters.firstRow(session, BEGIN, mayFail, table, table);
        if (row.isEmpty()) {
            return null;
        }
        ClaimedTable claimed = new ClaimedTable(row, sql, session);
        // Unlike Spring's callbacks, this one runs after the last flush.
        session.accessTransaction().registerSynchronization(claimed);
        return claimed;
    }

    synchronized void beforeClaim(String sql) {
        if (claims++ > 0) {
            beforeCompletion();
        }
        hasOnlyClaims &= claims <= MAX_COUNTED_CLAIMS;
        if (hasOnlyClaims && session != null) {
            statements.add(sql);
            AfterClaim listener = (AfterClaim) session.getProperties().get(AfterClaim.class.getName());
            if (listener == null) {
                listener = new AfterClaim();
                session.setProperty(AfterClaim.class.getName(), listener);
                session.addEventListeners(listener);
            }
            listener.running.add(this);
        }
    }

    private synchronized void readCount() {
        if (session != null) {
            List<Object> row = RowWriters.firstRow(session, COUNT + " FROM unnest(?::text::oid[]) id", false, tableIds);
            count = row.isEmpty() ? null : row.get(0);
        }
    }

    @Override
    public synchronized void beforeCompletion() {
        if (hasOnlyClaims) {
            Object expected = count;
            readCount();
            hasOnlyClaims = count != null && count.equals(expected);
        }
    }

    @Override
    public synchronized void afterCompletion(int status) {
        session = null;
    }

    /** An SQL condition under which one of these claims has written a row {@code t} whose last writer is this transaction. */
    synchronized String wasWrittenBy(Collection<String> fitting, SessionImplementor current) {
        if (current == session) {
            beforeCompletion();
        }
        return (firstWrite != null && fitting.contains(firstWrite) ? IS_FIRST_WRITE : "false")
                + (hasOnlyClaims && fitting.containsAll(statements)
                        ? " OR t.tableoid = ANY ('" + tableIds + "') AND " + NO_TRIGGER
                        : "");
    }
}
