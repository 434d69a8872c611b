package io.balsa.spring;

import java.lang.ref.SoftReference;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.springframework.beans.BeanUtils;

/**
 * A copy of an entity's attributes, without collections. It refers to no entity or session, so it keeps none alive. It outlives its entity for a
 * while, so it keeps only a {@link Fingerprint} of long strings and byte arrays. Other values that may be large are held softly, and become
 * unknown before the heap is full.
 */
final class RowState {
    private static final Object UNKNOWN = new Object();
    private static final int MAX_SHORT_STRING = 32;

    private final EntityPersister persister;
    private final Object[] values;
    private final long time = BulkUpdates.now();

    RowState(EntityPersister persister, Object[] attributes) {
        this.persister = persister;
        this.values = copy(persister.getPropertyTypes(), attributes);
    }

    static RowState of(EntityPersister persister, Object entity) {
        return new RowState(persister, persister.getValues(entity));
    }

    private Object[] copy(Type[] types, Object[] attributes) {
        Object[] copies = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            try {
                copies[i] = copy(types[i], attributes[i]);
            } catch (RuntimeException unsupportedType) {
                // This runs at each load, which must not fail for it.
                copies[i] = UNKNOWN;
            }
        }
        return copies;
    }

    private Object copy(Type type, Object value) {
        if (!AttributeValues.isKnown(value)
                || Rounding.isLargeObject(value)
                || type.isCollectionType()
                || type.isAnyType()) {
            return UNKNOWN;
        }
        if (type instanceof ComponentType embeddable) {
            return copy(embeddable.getSubtypes(), embeddable.getPropertyValues(value));
        }
        if (type.isEntityType() && value != null) {
            Object id = persister.getFactory().getPersistenceUnitUtil().getIdentifier(value);
            return id != null && BeanUtils.isSimpleValueType(id.getClass()) ? id : UNKNOWN;
        }
        if (value instanceof String text && text.length() > MAX_SHORT_STRING) {
            return Fingerprint.of(text);
        }
        if (value instanceof byte[] bytes) {
            return Fingerprint.of(bytes);
        }
        Object copy = type.deepCopy(value, persister.getFactory());
        boolean isSmall = copy instanceof CharSequence text
                ? text.length() <= MAX_SHORT_STRING
                : copy == null || copy instanceof Number || BeanUtils.isSimpleValueType(copy.getClass());
        return isSmall ? copy : new SoftReference<>(copy);
    }

    private static Object resolve(Object value) {
        return value instanceof SoftReference<?> soft ? Objects.requireNonNullElse(soft.get(), UNKNOWN) : value;
    }

    Object valueAt(int index) {
        return resolve(values[index]);
    }

    /** When the row had this state, in terms of {@link BulkUpdates#now()}. */
    long time() {
        return time;
    }

    /** Whether an attribute is known to have another value in a later state. */
    boolean differsAt(int index, RowState later, SessionImplementor session) {
        return differ(persister.getPropertyTypes()[index], values[index], later.values[index], session);
    }

    private static boolean differ(Type type, Object kept, Object keptLater, SessionImplementor session) {
        Object one = resolve(kept);
        Object later = resolve(keptLater);
        if (one == UNKNOWN || later == UNKNOWN) {
            return false;
        }
        if (type instanceof ComponentType embeddable) {
            Type[] types = embeddable.getSubtypes();
            return IntStream.range(0, types.length)
                    .anyMatch(i -> differ(types[i], ((Object[]) one)[i], ((Object[]) later)[i], session));
        }
        return (type.isEntityType() || one instanceof Fingerprint || later instanceof Fingerprint)
                ? !Objects.equals(one, later)
                : !new AttributeValues(session).areEqual(type, one, later) && !Rounding.mayBeStoredAs(one, later);
    }

    /**
     * Whether an update has lost nothing of this attribute, since the database has replaced the written value: by the former one, as if it pads a
     * string, or by its own timestamp. A number may have been changed by a later statement.
     */
    boolean isMaintainedAt(int index, RowState written, RowState after, SessionImplementor session) {
        Object value = after.values[index];
        return written.differsAt(index, after, session)
                && !(value instanceof Number)
                && (value instanceof Temporal || value instanceof Date || !differsAt(index, after, session));
    }

    /**
     * Whether the committed row still has this attribute. If the session sees another value, that is then from its own
     * transaction: a bulk update, plain JDBC or a trigger. Only a second connection can tell. Empty if that can't see the row.
     */
    Optional<Boolean> isCommittedAt(int index, Object id, SessionImplementor session) {
        if (!CallersTransaction.isActive() || valueAt(index) == UNKNOWN) {
            return Optional.empty();
        }
        List<String> database = databaseOf(session);
        SessionBuilder builder = ((SessionFactory) session.getFactory())
                .withOptions()
                .tenantIdentifier(session.getTenantIdentifierValue());
        return StaleEntity.readCommitted(() -> {
            try (Session other = builder.openSession()) {
                other.setCacheMode(CacheMode.IGNORE);
                other.beginTransaction();
                try {
                    Object row = Hibernate.unproxy(other.find(persister.getMappedClass(), id));
                    // A data source may route by thread.
                    return (databaseOf(other).equals(database) && row != null)
                            ? !differsAt(index, of(persister, row), (SessionImplementor) other)
                            : null;
                } finally {
                    other.getTransaction().rollback();
                }
            }
        });
    }

    private static List<String> databaseOf(Session session) {
        return session.doReturningWork(connection ->
                Arrays.asList(connection.getMetaData().getURL(), connection.getCatalog(), connection.getSchema()));
    }
}
