package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The latest statements that one thread has run with {@code executeUpdate}, in any session. They change rows behind its entities. Thread-safe. */
final class BulkUpdates {
    private static final int MAX_STATEMENTS = 64;
    private static final int MAX_LENGTH = 4096;
    private static final WeakIdentityMap<Thread, BulkUpdates> ALL = new WeakIdentityMap<>();
    private static final AtomicLong CLOCK = new AtomicLong();

    private final Map<Key, Run> runs = new LinkedHashMap<>();

    /** A run under a lock may not count as the caller's, so it must not replace one that does. */
    private record Key(String sql, boolean isLocked) {}

    /**
     * The last run of a statement.
     *
     * @param earlierCommit the time of the last committed run before it, or 0
     * @param lock under which it ran, or null
     */
    record Run(String sql, long time, TransactionOutcome outcome, long earlierCommit, LockLease lock) {
        long lastCommit() {
            return outcome.isCommitted ? time : earlierCommit;
        }
    }

    static BulkUpdates ofThread() {
        return ALL.getOrCreate(Thread.currentThread(), BulkUpdates::new);
    }

    /** A logical time, which orders reads and bulk updates. */
    static long now() {
        return CLOCK.get();
    }

    synchronized void add(String statement) {
        String sql = statement.substring(0, Math.min(statement.length(), MAX_LENGTH));
        Held lock = CurrentLock.innermostLock();
        Key key = new Key(sql, lock != null);
        Run last = runs.remove(key);
        runs.put(
                key,
                new Run(
                        sql,
                        CLOCK.incrementAndGet(),
                        TransactionOutcome.current(),
                        last == null ? 0 : last.lastCommit(),
                        lock == null ? null : lock.lease()));
        if (runs.size() > MAX_STATEMENTS) {
            runs.remove(runs.keySet().iterator().next());
        }
    }

    /** Those that are committed, or belong to the current transaction. */
    synchronized List<Run> since(long time) {
        return runs.values().stream()
                .filter(run ->
                        run.lastCommit() > time || (run.time > time && run.outcome == TransactionOutcome.current()))
                .toList();
    }
}
