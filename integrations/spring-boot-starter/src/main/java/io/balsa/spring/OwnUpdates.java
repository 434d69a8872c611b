package io.balsa.spring;

import io.balsa.spring.BulkUpdates.Run;
import io.balsa.spring.RowState.Change;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/**
 * The caller's bulk updates since it has read an entity. A changed column counts as their work only with evidence; in doubt, it is another
 * writer's. The evidence is one of these:
 *
 * <ul>
 *   <li>The row was last written by one of their transactions, in which each update of the table replaces that column, or adds exactly the
 *       difference. A constant or parameter must also equal the stored value.
 *   <li>The change is not committed, so it is the current transaction's.
 * </ul>
 *
 * @param writtenIn the transaction that has last flushed all columns of the entity itself, or null
 * @param isOneThread whether this thread has also read the entity
 */
record OwnUpdates(List<Run> runs, TransactionOutcome writtenIn, boolean isOneThread) {
    private static final String TYPE = "[\\w.]+( precision| varying)?(\\([\\d,]+\\))?( with(out)? time zone)?";

    /** A literal with its casts, and nothing else. It is evaluated again, and may come from a user's text if the statement was cut off inside a string. */
    static final String CONSTANT =
            "(?i)(cast ?\\(|\\()*(E'(\\\\U\\w{8})*+'|-?[\\d.]+|true|false|null)(\\)|(::| as )" + TYPE + ")*";

    /**
     * The caller is this thread, and the one that has read the entity. Pooled threads also serve other holders, and a loop locks other rows, so an
     * update under a lock needs a further link to the caller.
     *
     * @param readUnder the lock under which the entity was read, or null
     * @param usedUnder the lock under which the entity is used
     */
    static OwnUpdates since(
            long readTime, BulkUpdates reader, Held readUnder, Held usedUnder, TransactionOutcome writtenIn) {
        BulkUpdates here = BulkUpdates.ofThread();
        BiPredicate<BulkUpdates, Held> isOwn = (thread, lock) -> lock == null
                || (readUnder != null && lock.lease() == readUnder.lease())
                || (thread == here && lock.isValid())
                || (lock.keys().equals(usedUnder.keys()) && (lock.isValid() || reader == here));
        return new OwnUpdates(
                Stream.of(reader, here)
                        .distinct()
                        .flatMap(
                                thread -> thread.since(readTime).stream().filter(run -> isOwn.test(thread, run.lock())))
                        .toList(),
                writtenIn,
                reader == here);
    }

    /** In a loop that locks and updates one row at a time, each update would hide what another holder has done to the next row. */
    OwnUpdates exceptUnderReleasedLocks() {
        return new OwnUpdates(
                runs.stream()
                        .filter(run -> run.lock() == null || run.lock().isValid())
                        .toList(),
                writtenIn,
                isOneThread);
    }

    /**
     * Whether they account for the whole difference of an attribute.
     *
     * @param isEdited whether the caller has given the attribute a new value
     */
    boolean explain(
            RowState read, RowState stored, int attribute, Object id, boolean isEdited, SessionImplementor session) {
        EntityPersister type = read.persister();
        List<Change> changes = read.changesAt(attribute, stored, session);
        for (Change change : changes) {
            if (change.column() == null) {
                return false;
            }
            String table = change.column().getContainingTableExpression();
            String column = change.column().getSelectionExpression();
            Map<String, SqlText> texts = new HashMap<>();
            List<Run> ofTable = runs.stream()
                    .filter(run ->
                            texts.computeIfAbsent(run.sql(), SqlText::new).updates(table))
                    .toList();
            Function<Run, String> value = run -> texts.get(run.sql()).assignedTo(column);
            List<Run> ofColumn =
                    ofTable.stream().filter(run -> !value.apply(run).isEmpty()).toList();
            if (ofColumn.isEmpty()) {
                return false;
            }
            String writer =
                    ofColumn.get(0).transaction() == null ? null : RowWriters.lastTransaction(session, type, table, id);
            List<Run> last = ofTable.stream()
                    .filter(run -> writer != null && writer.equals(run.transaction()))
                    .toList();
            boolean isLastWriter = last.stream()
                            .allMatch(run -> isOfCaller(run, change, isEdited)
                                    && !mayFlushRow(run, type)
                                    && accountsFor(value.apply(run), change))
                    // Plain JDBC may have written the row, while these updates matched others.
                    && last.stream()
                            .map(run -> run.bound().get())
                            .distinct()
                            .map(sql -> SqlText.withEscapedStrings(sql).assignedTo(column))
                            .anyMatch(assigned -> assigned.matches(CONSTANT)
                                    ? RowWriters.matches(
                                            session, type, table, id, column + " IS NOT DISTINCT FROM " + assigned)
                                    : last.stream().map(value).noneMatch(each -> each.contains("?")));
            boolean isOwn = isLastWriter
                    || (ofColumn.stream().anyMatch(run -> !run.outcome().isCommitted)
                            && read.isCommittedAt(attribute, id, session));
            if (!isOwn) {
                return false;
            }
        }
        if (!changes.isEmpty()) {
            StaleEntity.warn(
                    type.getEntityName() + "." + type.getPropertyNames()[attribute],
                    "lacks a bulk update of its own caller, which saving it overwrites");
        }
        return !changes.isEmpty();
    }

    /** While an entity passes between threads, both may serve other callers. So it may then only replace a claim, as "done" replaces "claimed". */
    private boolean isOfCaller(Run run, Change change, boolean isEdited) {
        return isOneThread || run.lock() != null || !run.outcome().isCommitted || (isEdited && !change.isNumber());
    }

    /** Then the transaction may have written the row through another instance, while its bulk update matched other rows. */
    private boolean mayFlushRow(Run run, EntityPersister type) {
        return run.outcome() != writtenIn && run.outcome().flushedTypes.contains(type.getRootEntityName());
    }

    /** An unknown increment would explain any value, and so hide each deposit of another holder. */
    private static boolean accountsFor(String expression, Change change) {
        if (!expression.contains(SqlText.OLD_VALUE)) {
            return !expression.isEmpty();
        }
        BigDecimal before = decimal(change.before());
        BigDecimal after = decimal(change.after());
        BigDecimal increment = decimal(expression.replaceAll("[() ]", "").substring(1));
        return before != null
                && after != null
                && increment != null
                && before.add(increment).compareTo(after) == 0;
    }

    private static BigDecimal decimal(Object value) {
        return value.toString().matches("[+-]?\\d+(\\.\\d+)?(E[+-]?\\d+)?") ? new BigDecimal(value.toString()) : null;
    }
}
