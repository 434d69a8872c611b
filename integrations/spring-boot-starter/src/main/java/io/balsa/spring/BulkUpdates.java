package io.balsa.spring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.hibernate.engine.spi.SessionImplementor;

/** The latest updates that one thread has run outside of a flush, in any session. They change rows behind its entities. Thread-safe. */
final class BulkUpdates {
    static final int MAX_STATEMENTS = 256;

    private static final int MAX_LENGTH = 4096;
    private static final WeakIdentityMap<Thread, BulkUpdates> ALL = new WeakIdentityMap<>();
    private static final AtomicLong CLOCK = new AtomicLong();

    private final Deque<Run> runs = new ArrayDeque<>();

    /** One execution. On PostgreSQL, {@link BulkUpdateListener} fills in its result before its transaction commits. */
    static final class Run {
        static final int UNKNOWN = -1;

        final String sql;
        final long time = CLOCK.incrementAndGet();
        final TransactionOutcome outcome = TransactionOutcome.current();
        /** Null without a lock. */
        final Held lock = CurrentLock.innermostLock();

        List<TableWrites> tables = List.of();
        int rows = UNKNOWN;
        /** The statement with the values of its parameters. */
        String bound = "";

        private Run(String sql) {
            this.sql = sql;
        }
    }

    static BulkUpdates ofThread() {
        return ALL.getOrCreate(Thread.currentThread(), BulkUpdates::new);
    }

    /** A logical time, which orders reads and bulk updates. */
    static long now() {
        return CLOCK.get();
    }

    /** Only on its own thread. */
    void add(String statement, SessionImplementor session) {
        Run run = new Run(shortened(statement));
        if (RowWriters.areKnown(session)) {
            BulkUpdateListener.of(session).beforeUpdate(run, new SqlText(statement));
        }
        add(run);
    }

    /** An expression that is cut off may depend on the old value. */
    static String shortened(String sql) {
        return sql.length() <= MAX_LENGTH ? sql : sql.substring(0, MAX_LENGTH) + SqlText.OLD_VALUE;
    }

    private synchronized void add(Run run) {
        if (runs.size() == MAX_STATEMENTS) {
            // A job's frequent updates of its progress must not displace its claim.
            List<Run> same =
                    runs.stream().filter(each -> each.sql.equals(run.sql)).toList();
            runs.remove(same.size() >= MAX_STATEMENTS / 2 ? same.get(0) : runs.element());
        }
        runs.add(run);
    }

    /** Those that are committed, or belong to the current transaction. */
    synchronized List<Run> since(long time) {
        return runs.stream()
                .filter(run ->
                        run.time > time && (run.outcome.isCommitted || run.outcome == TransactionOutcome.current()))
                .toList();
    }
}
