package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.CallersTransaction;
import java.lang.ref.SoftReference;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.springframework.beans.BeanUtils;

/**
 * A copy of an entity's attributes, without collections. It refers to no entity or session, so it keeps none alive. It outlives its entity for a
 * while, so it is small: {@link PackedValue}s and {@link Fingerprint}s share one array, and other values that may be large are held softly. Once the JVM has
 * cleared such a value, it counts as changed.
 */
final class RowState {
    private static final Object UNKNOWN = new Object();
    private static final Object CLEARED = new Object();
    /** Arbitrary, like a fingerprint. */
    private static final Long NULL = 0x9e3779b97f4a7c15L;

    private final EntityPersister persister;
    private final long[] packed;
    /** The values that are not packed. Null if all of those are collections. */
    private final Object[] others;

    /**
     * A difference between two states.
     *
     * @param column null for the inverse side of an association
     */
    record Change(SelectableMapping column, boolean isNumber) {}

    RowState(EntityPersister persister, Object[] attributes) {
        this(persister, attributes, false);
    }

    /** @param isSnapshot whether the values are Hibernate's own copies, which nothing modifies */
    RowState(EntityPersister persister, Object[] attributes, boolean isSnapshot) {
        Type[] types = persister.getPropertyTypes();
        this.persister = persister;
        this.packed = new long[types.length];
        Object[] objects = null;
        for (int i = 0; i < Math.min(types.length, attributes.length); i++) {
            if (attributes[i] instanceof String text) {
                packed[i] = Fingerprint.of(text);
            } else if (attributes[i] instanceof Integer number) {
                packed[i] = number;
            } else if (!types[i].isCollectionType()) {
                Object copy = attributes[i] != null && types[i] instanceof BasicType
                        ? PackedValue.pack(types[i].getReturnedClass(), attributes[i])
                        : null;
                copy = copy == null ? copy(types[i], attributes[i], isSnapshot) : copy;
                if (copy instanceof Long number) {
                    packed[i] = number;
                } else {
                    objects = objects == null ? new Object[types.length] : objects;
                    objects[i] = copy;
                }
            }
        }
        this.others = objects;
    }

    /** @param packed begins with the result of {@link #packed()} */
    RowState(EntityPersister persister, long[] packed) {
        this.persister = persister;
        this.packed = packed;
        this.others = null;
    }

    /** The whole state, or null if a value does not fit. */
    long[] packed() {
        return others == null ? packed : null;
    }

    static RowState of(EntityPersister persister, Object entity) {
        return new RowState(persister, persister.getValues(entity));
    }

    private Object copy(Type type, Object value, boolean isSnapshot) {
        if (value instanceof Number && !type.isMutable()) {
            return value;
        }
        if (!AttributeValues.isKnown(value)
                || Rounding.isLargeObject(value)
                || type.isCollectionType()
                || type.isAnyType()) {
            return UNKNOWN;
        }
        try {
            if (type instanceof ComponentType embeddable) {
                Object[] values = embeddable.getPropertyValues(value);
                return IntStream.range(0, embeddable.getSubtypes().length)
                        .mapToObj(i -> copy(embeddable.getSubtypes()[i], values[i], isSnapshot))
                        .toArray();
            }
            if (value == null) {
                return NULL;
            }
            if (type.isEntityType()) {
                Object id = persister.getFactory().getPersistenceUnitUtil().getIdentifier(value);
                if (id instanceof Integer || id instanceof Long) {
                    return ((Number) id).longValue();
                }
                if (id instanceof String || id instanceof UUID) {
                    return Fingerprint.of(id.toString());
                }
                return id != null && BeanUtils.isSimpleValueType(id.getClass()) ? id : UNKNOWN;
            }
            if (value instanceof String || value instanceof UUID) {
                return Fingerprint.of(value.toString());
            }
            if (value instanceof byte[] bytes) {
                return Fingerprint.of(bytes);
            }
            Object copy = isSnapshot ? value : type.deepCopy(value, persister.getFactory());
            return BeanUtils.isSimpleValueType(copy.getClass()) && !(copy instanceof CharSequence)
                    ? copy
                    : new SoftReference<>(copy);
        } catch (RuntimeException unsupportedType) {
            // This runs at each load, which must not fail for it.
            return UNKNOWN;
        }
    }

    private static Object resolve(Object value) {
        return value instanceof SoftReference<?> soft ? Objects.requireNonNullElse(soft.get(), CLEARED) : value;
    }

    private Object valueAt(int index) {
        if (persister.getPropertyTypes()[index].isCollectionType()) {
            return UNKNOWN;
        }
        if (others != null && others[index] != null) {
            return others[index];
        }
        return packed[index] == NULL
                ? NULL
                : PackedValue.unpack(persister.getPropertyTypes()[index].getReturnedClass(), packed[index]);
    }

    EntityPersister persister() {
        return persister;
    }

    boolean differsAt(int index, RowState later, SessionImplementor session) {
        return !changesAt(index, later, session).isEmpty();
    }

    List<Change> changesAt(int index, RowState later, SessionImplementor session) {
        return changes(
                persister.getPropertyTypes()[index],
                persister.getAttributeMapping(index),
                valueAt(index),
                later.valueAt(index),
                session);
    }

    private static List<Change> changes(
            Type type, ModelPart mapping, Object kept, Object keptLater, SessionImplementor session) {
        Object one = resolve(kept);
        Object later = resolve(keptLater);
        List<Change> changes = new ArrayList<>();
        if (one == UNKNOWN || later == UNKNOWN) {
            return changes;
        }
        if (type instanceof ComponentType embeddable) {
            for (int i = 0; i < embeddable.getSubtypes().length; i++) {
                ModelPart member = ((EmbeddableValuedModelPart) mapping)
                        .getEmbeddableTypeDescriptor()
                        .getAttributeMapping(i);
                changes.addAll(changes(
                        embeddable.getSubtypes()[i], member, ((Object[]) one)[i], ((Object[]) later)[i], session));
            }
        } else if (one == CLEARED || later == CLEARED || differ(type, one, later, session)) {
            boolean isNumber = Number.class.isAssignableFrom(type.getReturnedClass());
            mapping.forEachSelectable((i, column) -> changes.add(new Change(column, isNumber)));
            if (changes.isEmpty()) {
                changes.add(new Change(null, isNumber));
            }
        }
        return changes;
    }

    private static boolean differ(Type type, Object one, Object later, SessionImplementor session) {
        return (type.isEntityType() || one instanceof Long || later instanceof Long)
                ? !one.equals(later)
                : !new AttributeValues(session).areEqual(type, one, later) && !Rounding.mayBeStoredAs(one, later);
    }

    /**
     * Whether an update has lost nothing of this attribute, since the database has replaced the written value: by the former one, as if it pads a
     * string, or by its own timestamp. A number may have been changed by a later statement.
     */
    boolean isMaintainedAt(int index, RowState written, RowState after, SessionImplementor session) {
        Object value = after.valueAt(index);
        return written.differsAt(index, after, session)
                && !Number.class.isAssignableFrom(persister.getPropertyTypes()[index].getReturnedClass())
                && (value instanceof Temporal || value instanceof Date || !differsAt(index, after, session));
    }

    /**
     * Whether the committed row still has this attribute. If the session sees another value, that is then from its own
     * transaction: a bulk update, plain JDBC or a trigger. Only a second connection can tell.
     */
    boolean isCommittedAt(int index, Object id, SessionImplementor session) {
        if (!CallersTransaction.isActive() || valueAt(index) == UNKNOWN) {
            return false;
        }
        List<String> database = databaseOf(session);
        SessionBuilder builder = ((SessionFactory) session.getFactory())
                .withOptions()
                .tenantIdentifier(session.getTenantIdentifierValue());
        return StaleEntity.isRefutedBy(() -> {
            try (Session other = builder.openSession()) {
                other.setCacheMode(CacheMode.IGNORE);
                other.beginTransaction();
                try {
                    Object row = Hibernate.unproxy(other.find(persister.getMappedClass(), id));
                    // A data source may route by thread.
                    return databaseOf(other).equals(database)
                            && row != null
                            && !differsAt(index, of(persister, row), (SessionImplementor) other);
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
