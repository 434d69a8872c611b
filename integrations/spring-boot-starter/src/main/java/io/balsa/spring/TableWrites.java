package io.balsa.spring;

import io.balsa.spring.BulkUpdates.Run;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Whether one transaction has updated a table only through its bulk updates. PostgreSQL counts the rows that a connection updates, so plain JDBC, a
 * flush or a trigger leaves a surplus. The count may include earlier transactions, so a write before the first bulk update is detected by the lock
 * that it holds on the table. Other threads read it only after the commit.
 */
final class TableWrites {
    private static final String COUNT =
            "SELECT coalesce(sum(pg_stat_get_xact_tuples_updated(id)), 0), " + RowWriters.CURRENT;

    /** Also finds the tables of that name, with their partitions. It may fail in any transaction, since the role and the database can differ. */
    private static final String FIRST_COUNT =
            """
            WITH RECURSIVE t(id) AS (
                SELECT oid FROM pg_catalog.pg_class WHERE relname IN (?::name, lower(?)::name)
                UNION SELECT inhrelid FROM pg_catalog.pg_inherits JOIN t ON inhparent = id)
            {count}, array_agg(id)::text,
                current_setting('track_counts')::bool AND NOT (txid_current_if_assigned() IS NOT NULL AND EXISTS (
                    SELECT FROM pg_catalog.pg_locks WHERE pid = pg_backend_pid() AND mode = 'RowExclusiveLock' AND relation IN (TABLE t)))
            FROM t"""
                    .replace("{count}", COUNT);

    /** Reads no catalog, so it needs no savepoint once the first count has worked. */
    private static final String NEXT_COUNT = COUNT + " FROM unnest(?::text::oid[]) id";

    private final String table;
    /** When each statement has last written rows, in terms of {@link BulkUpdates#now()}. */
    private final Map<String, Long> statements = new HashMap<>();

    /** An array in SQL; null if the first count has failed. */
    private String tableIds;

    private volatile String transaction;
    private long expectedRows;
    private volatile boolean hasOtherWrites;
    /** Null once the transaction has completed. */
    private SessionImplementor session;

    private TableWrites(String table, SessionImplementor session) {
        this.table = table;
        this.session = session;
    }

    /** Before the transaction's first bulk update of the table. */
    static TableWrites begin(String table, SessionImplementor session) {
        TableWrites writes = new TableWrites(table, session);
        List<Object> row = RowWriters.firstRow(session, FIRST_COUNT, true, table, table);
        if (!row.isEmpty()) {
            writes.expectedRows = ((Number) row.get(0)).longValue();
            writes.tableIds = (String) row.get(2);
            writes.hasOtherWrites = !(Boolean) row.get(3);
        }
        // Hibernate 6 and 7 have no common callback before a commit. The listener covers the last flush.
        if (CallersTransaction.isActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    writes.verify(session);
                }
            });
        }
        return writes;
    }

    private long count() {
        List<Object> row = tableIds == null ? List.of() : RowWriters.firstRow(session, NEXT_COUNT, false, tableIds);
        if (row.isEmpty()) {
            hasOtherWrites = true;
            return 0;
        }
        transaction = (String) row.get(1);
        return ((Number) row.get(0)).longValue();
    }

    void add(Run run) {
        expectedRows = run.rows == Run.UNKNOWN ? count() : expectedRows + run.rows;
        hasOtherWrites |= statements.size() == BulkUpdates.MAX_STATEMENTS;
        if (run.rows != 0 && !hasOtherWrites) {
            statements.put(run.sql, run.time);
        }
    }

    /** Compares the count, if the transaction is that session's current one. */
    void verify(SessionImplementor current) {
        if (current == session && count() != expectedRows) {
            hasOtherWrites = true;
        }
    }

    void close() {
        session = null;
    }

    boolean isOf(String qualifiedTable) {
        return new SqlText(table).mentions(qualifiedTable);
    }

    /** As of the last count. */
    boolean isBy(String writer) {
        return writer.equals(transaction);
    }

    /** Whether only the statements of these runs have updated the table after that time. */
    boolean consistsOf(List<Run> runs, long time) {
        return !hasOtherWrites
                && statements.entrySet().stream()
                        .allMatch(each -> each.getValue() <= time
                                || runs.stream().anyMatch(run -> run.sql.equals(each.getKey())));
    }
}
