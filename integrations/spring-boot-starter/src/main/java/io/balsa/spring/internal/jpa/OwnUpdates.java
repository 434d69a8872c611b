package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.jpa.CallerClaims.Claim;
import io.balsa.spring.internal.jpa.CallerClaims.Task;
import io.balsa.spring.internal.jpa.RowState.Change;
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
 * change that the caller's edit may overwrite, and only if {@link ClaimedTable} proves that it was the row's last write.
 *
 * @param writtenIn the transaction that has last flushed the entity's whole row, or null
 */
record OwnUpdates(List<Claim> claims, TransactionOutcome writtenIn) {
    /**
     * The claims of the task that has read the entity, of the one that saves it, and under their locks.
     *
     * @param readIn null for a managed entity, whose task has not ended
     * @param readUnder the lock under which the entity was read, or null
     */
    static OwnUpdates of(CallerClaims reader, Task readIn, Held readUnder, TransactionOutcome writtenIn) {
        CallerClaims here = CallerClaims.current();
        Task saving = here.task(
                PersistenceContexts.boundSessions().stream().findFirst().orElse(null));
        return new OwnUpdates(
                Stream.of(reader, here)
                        .distinct()
                        .flatMap(caller -> caller.all().stream()
                                .filter(claim -> readIn == null
                                        || (caller == reader && caller.isOfReader(claim, readIn))
                                        || (caller == here && caller.isOfTask(claim, saving))
                                        || (claim.lock() != null && isCallers(claim.lock(), readUnder))))
                        .toList(),
                writtenIn);
    }

    private static boolean isCallers(Held lock, Held readUnder) {
        return HeldByThread.all().contains(lock) || (readUnder != null && lock.lease() == readUnder.lease());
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
                ? RowWriters.valuesOf(session, type, table, id, "xmin::text")
                : List.of();
        List<Claim> fitting = claims.stream()
                .filter(claim -> claim.transaction().claimed.containsKey(table)
                        && writer.contains(claim.transaction().claimed.get(table).transactionId)
                        && new SqlText(claim.sql()).updates(table)
                        && names.stream().allMatch(new SqlText(claim.sql())::replaces))
                .toList();
        // No other transaction can have written the row since this one has flushed the entity.
        if (fitting.isEmpty() || fitting.get(0).transaction() == writtenIn) {
            return fitting;
        }
        ClaimedTable claimed = fitting.get(0).transaction().claimed.get(table);
        String proof = claimed.wasWrittenBy(fitting.stream().map(Claim::sql).toList(), session);
        return RowWriters.matches(session, type, table, id, proof) ? fitting : List.of();
    }
}
