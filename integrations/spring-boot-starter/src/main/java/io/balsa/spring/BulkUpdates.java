package io.balsa.spring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.hibernate.engine.spi.SessionImplementor;

/** The latest updates that one thread has run outside of a flush, in any session. They change rows behind its entities. Thread-safe. */
final class BulkUpdates {
    private static final int MAX_STATEMENTS = 256;
    private static final int MAX_LENGTH = 4096;
    private static final WeakIdentityMap<Thread, BulkUpdates> ALL = new WeakIdentityMap<>();
    private static final AtomicLong CLOCK = new AtomicLong();

    private final Deque<Run> runs = new ArrayDeque<>();

    /**
     * @param bound the statement with the values of its parameters, if they are known
     * @param transaction from {@link RowWriters}, or null
     * @param lock under which it ran, or null
     */
    record Run(
            String sql,
            AtomicReference<String> bound,
            long time,
            TransactionOutcome outcome,
            String transaction,
            Held lock) {}

    static BulkUpdates ofThread() {
        return ALL.getOrCreate(Thread.currentThread(), BulkUpdates::new);
    }

    /** A logical time, which orders reads and bulk updates. */
    static long now() {
        return CLOCK.get();
    }

    /** Only on its own thread. */
    void add(String statement, SessionImplementor session) {
        TransactionOutcome outcome = TransactionOutcome.current();
        Run last = runs.peekLast();
        String sql = shortened(statement);
        Run run = new Run(
                sql,
                new AtomicReference<>(sql),
                CLOCK.incrementAndGet(),
                outcome,
                last != null && last.outcome == outcome && !outcome.isCommitted
                        ? last.transaction
                        : RowWriters.currentTransaction(session),
                CurrentLock.innermostLock());
        add(run);
        if (run.transaction != null && sql.contains("?")) {
            BoundValues.ofNextStatement(session, text -> run.bound.set(shortened(text)));
        }
    }

    private static String shortened(String sql) {
        return sql.substring(0, Math.min(sql.length(), MAX_LENGTH));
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
