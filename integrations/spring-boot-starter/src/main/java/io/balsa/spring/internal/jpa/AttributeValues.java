package io.balsa.spring.internal.jpa;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.property.access.internal.PropertyAccessStrategyBackRefImpl;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ObjectUtils;

/** Compares the values of entities' attributes as the database stores them, also between two sessions. */
final class AttributeValues {
    private final SessionImplementor session;

    AttributeValues(SessionImplementor session) {
        this.session = session;
    }

    /** False for Hibernate's placeholders: a lazy attribute, and the foreign key of a unidirectional collection. */
    static boolean isKnown(Object value) {
        return value != LazyPropertyInitializer.UNFETCHED_PROPERTY
                && value != PropertyAccessStrategyBackRefImpl.UNKNOWN;
    }

    static boolean areEmbeddables(Type type, Object one, Object other) {
        return type.isComponentType()
                && !type.isAnyType()
                && one != null
                && other != null
                && one.getClass() == other.getClass();
    }

    /** Entities are compared by id; collections and large objects by identity. */
    boolean areEqual(Type type, Object one, Object other) {
        if (one == other
                || one == PropertyAccessStrategyBackRefImpl.UNKNOWN
                || other == PropertyAccessStrategyBackRefImpl.UNKNOWN) {
            return true;
        }
        if (!isKnown(one) || !isKnown(other) || Rounding.isLargeObject(one) || type.isCollectionType()) {
            return false;
        }
        if (areEmbeddables(type, one, other) && type instanceof CompositeType embeddable) {
            Type[] types = embeddable.getSubtypes();
            Object[] ones = embeddable.getPropertyValues(one, session);
            Object[] others = embeddable.getPropertyValues(other, session);
            return IntStream.range(0, types.length).allMatch(i -> areEqual(types[i], ones[i], others[i]));
        }
        if (one == null || other == null) {
            // An embeddable of nulls is read as null.
            return type.isComponentType() && !type.isAnyType() && type.isEqual(one, other, session.getFactory());
        }
        return type.isEqual(one, other, session.getFactory())
                || (type instanceof BasicType<?> basic && Objects.deepEquals(column(basic, one), column(basic, other)));
    }

    /** The class of a converted or JSON attribute may lack {@code equals}. */
    private Object column(BasicType<?> type, Object value) {
        return type.getJavaTypeDescriptor() instanceof FormatMapperBasedJavaType
                ? ((Type) type).disassemble(value, session, null)
                : type.convertToRelationalValue(value);
    }

    private int hash(Type type, Object value) {
        if (value == null) {
            return 0;
        }
        if (areEmbeddables(type, value, value) && type instanceof CompositeType embeddable) {
            Type[] types = embeddable.getSubtypes();
            Object[] attributes = embeddable.getPropertyValues(value, session);
            return IntStream.range(0, types.length)
                    .map(i -> hash(types[i], attributes[i]))
                    .sum();
        }
        // A new entity has no id yet.
        boolean hasHash = type.isEntityType()
                ? session.getFactory().getPersistenceUnitUtil().getIdentifier(value) != null
                : BeanUtils.isSimpleValueType(value.getClass()) && !type.isMutable();
        return hasHash ? type.getHashCode(value, session.getFactory()) : 0;
    }

    /**
     * How often each element occurs, with its index or key if that is stored.
     *
     * @param container a collection, map or array, or its snapshot, which for a set is a map
     */
    // The replacement of these accessors has no Type, which the comparison needs.
    @SuppressWarnings({"deprecation", "removal"})
    Map<List<?>, Integer> countElements(CollectionPersister mapping, Object container) {
        Map<List<?>, Integer> counts = new HashMap<>();
        BiConsumer<Object, Object> count = (index, element) -> {
            // Null elements are not stored.
            if (element != null) {
                Element key = mapping.hasIndex() ? new Element(mapping.getIndexType(), index) : null;
                counts.merge(Arrays.asList(key, new Element(mapping.getElementType(), element)), 1, Integer::sum);
            }
        };
        if (container instanceof Map<?, ?> map) {
            map.forEach(count);
        } else {
            Object[] elements =
                    container instanceof Collection<?> many ? many.toArray() : ObjectUtils.toObjectArray(container);
            for (int i = 0; i < elements.length; i++) {
                count.accept(i, elements[i]);
            }
        }
        return counts;
    }

    /** @param counted a key from {@link #countElements} */
    static Object elementOf(List<?> counted) {
        return ((Element) counted.get(1)).value;
    }

    private final class Element {
        private final Type type;
        private final Object value;

        Element(Type type, Object value) {
            this.type = type;
            this.value = value;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Element element && areEqual(type, value, element.value);
        }

        @Override
        public int hashCode() {
            return hash(type, value);
        }
    }
}
