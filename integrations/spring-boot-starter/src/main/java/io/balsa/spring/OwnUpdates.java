package io.balsa.spring;

import io.balsa.spring.BulkUpdates.Run;
import io.balsa.spring.RowState.Change;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/**
 * The caller's bulk updates since it has read an entity. A changed column counts as their work only with evidence; in doubt, it is another
 * writer's. The evidence is one of these:
 *
 * <ul>
 *   <li>One of them has written this row, and has replaced the column or added exactly the difference. Its transaction must be the row's last
 *       writer. That it was this statement follows from its condition on the id, or from {@link TableWrites}.
 *   <li>The row's last writer has also flushed the whole entity, and has kept the row locked from then on.
 *   <li>The change is not committed, so it is the current transaction's. That includes plain JDBC and triggers.
 * </ul>
 *
 * @param writtenIn the transaction that has last flushed all columns of the entity itself, or null
 * @param isOneThread whether this thread has also read the entity
 */
record OwnUpdates(List<Run> runs, long readTime, TransactionOutcome writtenIn, boolean isOneThread) {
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
                        .flatMap(thread -> thread.since(readTime).stream().filter(run -> isOwn.test(thread, run.lock)))
                        .toList(),
                readTime,
                writtenIn,
                reader == here);
    }

    /** In a loop that locks and updates one row at a time, each update would hide what another holder has done to the next row. */
    OwnUpdates exceptUnderReleasedLocks() {
        return new OwnUpdates(
                runs.stream()
                        .filter(run -> run.lock == null || run.lock.isValid())
                        .toList(),
                readTime,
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
        List<Change> unproven = changes.stream()
                .filter(change -> change.column() == null || !isWrittenByRun(change, type, id, isEdited, session))
                .toList();
        boolean isOwn = !changes.isEmpty()
                && unproven.stream().allMatch(change -> mayBeUncommitted(change, type, id, session))
                && (unproven.stream().allMatch(change -> followsFlush(change, type, TransactionOutcome.current()))
                        || read.isCommittedAt(attribute, id, session));
        if (isOwn) {
            StaleEntity.warn(
                    type.getEntityName() + "." + type.getPropertyNames()[attribute],
                    "lacks an update that its caller's thread has made since, which saving it overwrites");
        }
        return isOwn;
    }

    private boolean isWrittenByRun(
            Change change, EntityPersister type, Object id, boolean isEdited, SessionImplementor session) {
        String table = change.column().getContainingTableExpression();
        List<TableWrites> transactions = runs.stream()
                .flatMap(run -> run.tables.stream())
                .distinct()
                .filter(writes -> writes.isOf(table))
                .toList();
        String writer = transactions.isEmpty() ? null : RowWriters.lastTransaction(session, type, table, id);
        List<String> key = SessionStatements.columnsOf(type.getIdentifierMapping());
        for (TableWrites writes : transactions) {
            writes.verify(session);
            if (writer != null && writes.isBy(writer)) {
                Map<Boolean, List<Run>> byFit = runs.stream()
                        .filter(run -> run.tables.contains(writes) && run.rows != 0)
                        .collect(Collectors.partitioningBy(
                                run -> isOfCaller(run, change, isEdited) && accountsFor(run, change)));
                List<Run> fitting = byFit.get(true);
                return fitting.stream()
                                .anyMatch(run -> followsFlush(change, type, run.outcome)
                                        || (run.rows == 1
                                                && key.size() == 1
                                                && new SqlText(run.bound).requires(key.get(0), id)))
                        || (!fitting.isEmpty() && byFit.get(false).isEmpty() && writes.consistsOf(fitting, readTime));
            }
        }
        return false;
    }

    /** Whether the current transaction may have written the row. Only then is it worth a second connection. */
    private boolean mayBeUncommitted(Change change, EntityPersister type, Object id, SessionImplementor session) {
        if (change.column() == null || change.column().isFormula() || !CallersTransaction.isActive()) {
            return false;
        }
        String table = change.column().getContainingTableExpression();
        return runs.stream()
                        .filter(run -> !run.outcome.isCommitted)
                        .map(run -> new SqlText(run.sql))
                        .anyMatch(sql -> sql.updates(table)
                                && !sql.assignedTo(change.column().getSelectionExpression())
                                        .isEmpty())
                || RowWriters.matches(session, type, table, id, "xmin::text = " + RowWriters.CURRENT);
    }

    /** Of several tables, a flush writes only those with a change. */
    private boolean followsFlush(Change change, EntityPersister type, TransactionOutcome transaction) {
        return transaction == writtenIn
                && transaction != TransactionOutcome.UNMANAGED
                && change.column().isUpdateable()
                && type.getPropertySpaces().length == 1;
    }

    /** While an entity passes between threads, both may serve other callers. So it may then only replace a claim, as "done" replaces "claimed". */
    private boolean isOfCaller(Run run, Change change, boolean isEdited) {
        return isOneThread || run.lock != null || !run.outcome.isCommitted || (isEdited && !change.isNumber());
    }

    /** An unknown increment would explain any value, and so hide each deposit of another holder. */
    private static boolean accountsFor(Run run, Change change) {
        String column = change.column().getSelectionExpression();
        String expression = new SqlText(run.sql).assignedTo(column);
        if (!expression.contains(SqlText.OLD_VALUE)) {
            return !expression.isEmpty();
        }
        BigDecimal before = decimal(change.before());
        BigDecimal after = decimal(change.after());
        String sum = expression.contains("?") ? new SqlText(run.bound).assignedTo(column) : expression;
        BigDecimal increment =
                decimal(sum.replaceAll("[()' ]", "").replace("+-", "-").replaceFirst("^" + SqlText.OLD_VALUE, ""));
        return before != null
                && after != null
                && increment != null
                && before.add(increment).compareTo(after) == 0;
    }

    private static BigDecimal decimal(Object value) {
        return value.toString().matches("[+-]?\\d+(\\.\\d+)?(E[+-]?\\d+)?") ? new BigDecimal(value.toString()) : null;
    }
}
