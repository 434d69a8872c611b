package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.OptimisticLockException;
import java.math.BigDecimal;
import java.util.Objects;
import org.eclipse.persistence.descriptors.ClassDescriptor;
import org.eclipse.persistence.descriptors.DescriptorEvent;
import org.eclipse.persistence.descriptors.DescriptorEventAdapter;
import org.eclipse.persistence.internal.sessions.AbstractSession;
import org.eclipse.persistence.mappings.DirectToFieldMapping;
import org.eclipse.persistence.queries.ReadObjectQuery;
import org.eclipse.persistence.queries.WriteObjectQuery;
import org.eclipse.persistence.sessions.Session;
import org.eclipse.persistence.sessions.changesets.ChangeRecord;
import org.eclipse.persistence.sessions.changesets.ObjectChangeSet;

/**
 * Fails an update of EclipseLink under a lock if it replaces another value than the entity has read, whether from the persistence context or
 * from the shared cache. EclipseLink writes only the changed columns, so only those matter. Loaded only if the application has EclipseLink.
 */
public final class EclipseLinkWrites extends DescriptorEventAdapter {
    private final AbstractSession server;

    private EclipseLinkWrites(AbstractSession server) {
        this.server = server;
    }

    public static void install(EntityManagerFactory factory) {
        AbstractSession server = factory.unwrap(AbstractSession.class);
        for (ClassDescriptor type : server.getDescriptors().values()) {
            // A subclass notifies the listeners of its root.
            if (!type.usesOptimisticLocking() && type.isDescriptorTypeNormal() && !type.isChildDescriptor()) {
                type.getEventManager().addListener(new EclipseLinkWrites(server));
            }
        }
    }

    @Override
    public void aboutToUpdate(DescriptorEvent event) {
        Held lock = CallersTransaction.anyLock();
        if (lock == null || !(event.getQuery() instanceof WriteObjectQuery update)) {
            return;
        }
        ObjectChangeSet changes = update.getObjectChangeSet();
        if (changes == null || changes.isNew()) {
            return;
        }
        Object row = read(event.getSession(), event.getObject());
        for (ChangeRecord change : changes.getChanges()) {
            if (row != null
                    && update.getDescriptor().getMappingForAttributeName(change.getAttribute())
                            instanceof DirectToFieldMapping column
                    && differs(column, change.getOldValue(), row)
                    && !StaleEntity.isRefutedBy(() -> !differs(column, change.getOldValue(), read(server, row)))) {
                // Otherwise a retry would read the same state from the shared cache.
                server.getIdentityMapAccessor().invalidateObject(row);
                throw new OptimisticLockException(StaleEntity.failure(
                                row.getClass().getName(),
                                changes.getId(),
                                lock.lease().key(),
                                "saving it would overwrite a newer '" + change.getAttribute() + "'")
                        .getMessage());
            }
        }
    }

    private static Object read(Session session, Object entity) {
        ReadObjectQuery query = new ReadObjectQuery(entity);
        query.dontMaintainCache();
        query.dontCheckCache();
        return session.executeQuery(query);
    }

    private boolean differs(DirectToFieldMapping column, Object read, Object row) {
        Object stored = column.getAttributeValueFromObject(row);
        boolean isSameNumber =
                read instanceof BigDecimal one && stored instanceof BigDecimal other && one.compareTo(other) == 0;
        return !isSameNumber
                && !Rounding.mayBeStoredAs(read, stored)
                && !Objects.deepEquals(column.getFieldValue(read, server), column.getFieldValue(stored, server));
    }
}
