package io.balsa.spring;

import io.balsa.spring.BulkUpdates.Run;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Whether one transaction has updated a table only through its bulk updates. PostgreSQL counts the rows that a connection updates, so plain JDBC, a
 * flush or a trigger leaves a surplus. The count may include earlier transactions, so a write before the first bulk update is detected by the lock
 * that it holds on the table. Other threads read it only after the commit.
 */
final class TableWrites {
    /** The tables of that name, with their partitions. Resolving the name could fail, which would abort the transaction. */
    private static final String QUERY =
            """
            WITH RECURSIVE t(id) AS (
                SELECT oid FROM pg_catalog.pg_class WHERE relname IN (?::name, lower(?)::name)
                UNION SELECT inhrelid FROM pg_catalog.pg_inherits JOIN t ON inhparent = id)
            SELECT coalesce(sum(pg_stat_get_xact_tuples_updated(id)), 0), {transaction},
                current_setting('track_counts')::bool AND NOT (? AND txid_current_if_assigned() IS NOT NULL AND EXISTS (
                    SELECT FROM pg_catalog.pg_locks WHERE pid = pg_backend_pid() AND mode = 'RowExclusiveLock' AND relation IN (TABLE t)))
            FROM t"""
                    .replace("{transaction}", RowWriters.CURRENT);

    private final String table;
    /** When each statement has last written rows, in terms of {@link BulkUpdates#now()}. */
    private final Map<String, Long> statements = new HashMap<>();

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
        writes.expectedRows = writes.count(true);
        // This runs after the last flush.
        session.getActionQueue().registerProcess(completing -> writes.verify(session));
        return writes;
    }

    private long count(boolean isFirst) {
        List<Object> row = RowWriters.queryCatalog(session, QUERY, table, table, isFirst);
        if (row.isEmpty()) {
            hasOtherWrites = true;
            return 0;
        }
        transaction = (String) row.get(1);
        hasOtherWrites |= !(Boolean) row.get(2);
        return ((Number) row.get(0)).longValue();
    }

    void add(Run run) {
        expectedRows = run.rows == Run.UNKNOWN ? count(false) : expectedRows + run.rows;
        hasOtherWrites |= statements.size() == BulkUpdates.MAX_STATEMENTS;
        if (run.rows != 0 && !hasOtherWrites) {
            statements.put(run.sql, run.time);
        }
    }

    /** Compares the count, if the transaction is that session's current one. */
    void verify(SessionImplementor current) {
        if (current == session && count(false) != expectedRows) {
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
