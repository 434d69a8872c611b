package io.balsa.spring;

import io.balsa.spring.CallerClaims.Claim;
import io.balsa.spring.CallerClaims.Position;
import io.balsa.spring.RowState.Change;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.ManagedMappingType;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.springframework.beans.BeanUtils;

/**
 * The claims of an entity's caller. A <i>claim</i> is a bulk update that replaces a state, such as "new" by "running". It is the only committed
 * change that the caller's edit may overwrite, and only if PostgreSQL names its transaction as the row's last writer.
 *
 * @param writtenIn the transaction that has last flushed the entity's whole row, or null
 */
record OwnUpdates(List<Claim> claims, TransactionOutcome writtenIn) {
    /** The transaction, and the position of its statement. A later update overwrites {@code cmin}, even if it is rolled back. */
    private static final String WRITER =
            "xmin::text, CASE WHEN xmax::text <> '0' THEN 'UNKNOWN' WHEN cmin::text = '0' THEN 'FIRST' ELSE 'LATER' END";

    /**
     * A pooled thread also runs other tasks, so a claim needs a further link to the caller: its session, request or lock. Only a conditional
     * one without a lock needs none, since that is how a worker takes a job.
     *
     * @param task the task that has read the entity, or null
     * @param readUnder the lock under which the entity was read, or null
     */
    static OwnUpdates of(
            CallerClaims reader, Object task, Held readUnder, boolean isManaged, TransactionOutcome writtenIn) {
        CallerClaims here = CallerClaims.current();
        return new OwnUpdates(
                Stream.of(reader, here)
                        .distinct()
                        .flatMap(caller -> caller.all().stream()
                                .filter(claim -> isManaged
                                        || caller.isRequest
                                        || claim.task() == task
                                        || (claim.lock() == null
                                                ? claim.isConditional()
                                                : isCallers(claim.lock(), readUnder))))
                        .toList(),
                writtenIn);
    }

    private static boolean isCallers(Held lock, Held readUnder) {
        return lock.isValid() || (readUnder != null && lock.lease() == readUnder.lease());
    }

    /** Not those of numbers and documents, whose edits are computed from the old value. */
    static List<String> claimableColumns(EntityPersister type) {
        return claimableColumns(type.getPropertyTypes(), type);
    }

    private static List<String> claimableColumns(Type[] types, ManagedMappingType owner) {
        List<String> columns = new ArrayList<>();
        for (int i = 0; i < types.length; i++) {
            Class<?> value = types[i].getReturnedClass();
            if (types[i] instanceof ComponentType embeddable
                    && owner.getAttributeMapping(i) instanceof EmbeddableValuedModelPart mapping) {
                columns.addAll(claimableColumns(embeddable.getSubtypes(), mapping.getEmbeddableTypeDescriptor()));
            } else if (types[i].isEntityType()
                    || (value != null && BeanUtils.isSimpleValueType(value) && !Number.class.isAssignableFrom(value))) {
                columns.addAll(SessionStatements.columnsOf(owner.getAttributeMapping(i)));
            }
        }
        return columns;
    }

    /** The attributes whose edits replace a claim, and the unedited ones that the same claim has set. Those must get their stored values. */
    Set<Integer> claimedAttributes(
            RowState read, RowState stored, RowState current, Object id, SessionImplementor session) {
        EntityPersister type = read.persister();
        Set<Integer> claimed = new HashSet<>();
        Set<SqlText> statements = new HashSet<>();
        for (int i = 0; i < type.getPropertyTypes().length; i++) {
            List<SelectableMapping> changed = columns(read.changesAt(i, stored, session));
            for (Claim claim : writersOf(changed, type, id, session)) {
                if (columns(read.changesAt(i, current, session)).containsAll(changed)) {
                    claimed.add(i);
                    statements.add(new SqlText(claim.sql()));
                }
            }
        }
        for (int i = 0; i < type.getPropertyTypes().length; i++) {
            List<String> names = SessionStatements.columnsOf(type.getAttributeMapping(i));
            if (!read.differsAt(i, current, session)
                    && statements.stream().anyMatch(sql -> names.stream()
                            .anyMatch(name -> !sql.assignedTo(name).isEmpty()))) {
                claimed.add(i);
            }
        }
        claimed.forEach(
                i -> StaleEntity.warn(
                        type.getEntityName() + "." + type.getPropertyNames()[i],
                        "lacks a bulk update of its caller's thread, which saving it overwrites only if the attribute has a new value"));
        return claimed;
    }

    boolean haveChanged(RowState read, RowState stored, int attribute, Object id, SessionImplementor session) {
        return !writersOf(columns(read.changesAt(attribute, stored, session)), read.persister(), id, session)
                .isEmpty();
    }

    private static List<SelectableMapping> columns(List<Change> changes) {
        return changes.stream().map(Change::column).toList();
    }

    private List<Claim> writersOf(
            List<SelectableMapping> columns, EntityPersister type, Object id, SessionImplementor session) {
        if (claims.isEmpty() || columns.isEmpty() || columns.contains(null)) {
            return List.of();
        }
        String table = columns.get(0).getContainingTableExpression();
        List<String> names =
                columns.stream().map(SelectableMapping::getSelectionExpression).toList();
        List<Object> writer = claimableColumns(type).containsAll(names)
                ? RowWriters.valuesOf(session, type, table, id, WRITER)
                : List.of();
        List<Claim> fitting = claims.stream()
                .filter(claim -> writer.contains(claim.transaction().id)
                        && new SqlText(claim.sql()).updates(table)
                        && names.stream().allMatch(new SqlText(claim.sql())::replaces))
                .toList();
        return fitting.stream()
                                .map(claim -> literalsOf(claim, names))
                                .distinct()
                                .anyMatch(literals -> RowWriters.matches(session, type, table, id, literals))
                        && haveWritten(fitting, Position.valueOf((String) writer.get(1)), type, table, id)
                ? fitting
                : List.of();
    }

    /** A condition for the rows that have the literals that a claim assigns. Its parameters are unknown. */
    private static String literalsOf(Claim claim, List<String> columns) {
        StringBuilder condition = new StringBuilder("true");
        for (String column : columns) {
            String value = new SqlText(claim.sql()).assignedTo(column);
            if (value.matches("(?i)'(?!now')\\w*'|\\d+|true|false|null")
                    && claim.sql().contains(value)) {
                condition.append(" AND " + column + " IS NOT DISTINCT FROM " + value);
            }
        }
        return condition.toString();
    }

    /** The claims may be of other rows, while another statement of their transaction has written this one. */
    private boolean haveWritten(List<Claim> fitting, Position row, EntityPersister type, String table, Object id) {
        TransactionOutcome transaction = fitting.get(0).transaction();
        List<Position> positions = fitting.stream().map(Claim::position).toList();
        if (row != Position.UNKNOWN && !positions.contains(row) && !positions.contains(Position.UNKNOWN)) {
            // The rollback of this save may erase the evidence.
            transaction.addUpdate(TransactionOutcome.hashOfRow(type, id));
        }
        return transaction == writtenIn
                || (row == Position.FIRST && positions.contains(row))
                || !transaction.mayHaveUpdated(
                        type,
                        id,
                        sql -> new SqlText(sql).updates(table)
                                && fitting.stream().noneMatch(each -> each.sql().equals(sql)));
    }
}
