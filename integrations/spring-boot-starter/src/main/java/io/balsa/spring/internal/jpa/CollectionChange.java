package io.balsa.spring.internal.jpa;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Decides whether another writer has changed a loaded collection. Its elements are counted by {@link AttributeValues#countElements}.
 *
 * @param statements of the session that has loaded it
 * @param isHiddenByCaller whether the caller's bulk update has softly deleted a managed element
 */
record CollectionChange(
        PersistentCollection<?> loaded,
        CollectionPersister mapping,
        SessionImplementor session,
        SessionStatements statements,
        Predicate<Object> isHiddenByCaller) {
    enum Finding {
        NONE,
        /** It lacks elements, which the caller's query may have omitted. Its write leaves those alone. */
        PARTIAL,
        /** Loading it again may give other elements than the caller's query would, so only its write is checked. */
        CHECK,
        RELOAD
    }

    /** @param stored the collection of a reader without filters */
    Finding find(
            Object ownerId,
            Map<List<?>, Integer> before,
            Map<List<?>, Integer> ours,
            boolean isReplaced,
            Object stored,
            Predicate<String[]> areVisible) {
        Map<List<?>, Integer> theirs = new AttributeValues(session).countElements(mapping, stored);
        var onDemand = LazyCollections.filtersOf(loaded);
        boolean isInserted = DetachedEntities.wasInserted(loaded.getOwner());
        boolean isUnknown = onDemand == null && !isInserted && statements.mayLackFetchOf(mapping);
        if (isUnknown && mapping.isInverse()) {
            SessionStatements.recordNewSessions(session.getFactory());
        }
        if (theirs.equals(before)) {
            return Finding.NONE;
        }
        var filters = onDemand != null && !mapping.hasCache() ? List.of(onDemand) : statements.filtersOf(mapping);
        var current = SessionStatements.filtersOf(session);
        boolean isFiltered = filters.stream().anyMatch(this::isAffectedBy);
        boolean isPartial =
                isUnknown || (onDemand == null && isNarrowed(theirs.keySet())) || (isFiltered && filters.size() > 1);
        if (isFiltered && !isPartial) {
            theirs = read(ownerId, filters.get(0));
        }
        if (isPartial) {
            // Hibernate writes these by deleting or renumbering all rows, including those that were not loaded.
            boolean mayErase = !mapping.isInverse()
                    && (isReplaced || ours.isEmpty() || mapping.hasIndex() || loaded.needsRecreate(mapping));
            return mayErase || differs(before, ours, theirs, true) ? Finding.CHECK : Finding.PARTIAL;
        }
        if (!differs(before, ours, theirs, false)) {
            return Finding.NONE;
        }
        // Without a statement, it came from a cache.
        return (!filters.isEmpty() || isInserted)
                        && (isFiltered ? filters.contains(current) : !isAffectedBy(current))
                        && areVisible.test(tables().toArray(String[]::new))
                ? Finding.RELOAD
                : Finding.CHECK;
    }

    private boolean differs(
            Map<List<?>, Integer> before, Map<List<?>, Integer> ours, Map<List<?>, Integer> theirs, boolean isPartial) {
        return Stream.concat(before.keySet().stream(), isPartial ? Stream.empty() : theirs.keySet().stream())
                .filter(element -> isPartial
                        ? !theirs.containsKey(element)
                        : !Objects.equals(theirs.get(element), before.get(element)))
                // The caller's own change may be stored already, as the row of a child.
                .filter(element -> !(mapping.isInverse() && Objects.equals(theirs.get(element), ours.get(element))))
                .anyMatch(element -> theirs.containsKey(element) ? !isOwnAddition(element) : !isOwnRemoval(element));
    }

    /** By persisting a child without adding it to the inverse side. */
    private boolean isOwnAddition(List<?> element) {
        return mapping.isInverse() && mapping.isOneToMany() && DetachedEntities.wasInserted(managed(element));
    }

    private boolean isOwnRemoval(List<?> element) {
        return elementType() != null
                && (DetachedEntities.wasDeleted(AttributeValues.elementOf(element))
                        || (managed(element) != null && isHiddenByCaller.test(managed(element))));
    }

    private Object managed(List<?> element) {
        Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(AttributeValues.elementOf(element));
        return id == null
                ? null
                : session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, elementType()));
    }

    private Stream<String> tables() {
        return Stream.concat(
                Stream.of(mapping.getCollectionSpaces()),
                Stream.ofNullable(elementType()).flatMap(type -> Stream.of(type.getPropertySpaces())));
    }

    /** Null if the elements are values. */
    private EntityPersister elementType() {
        return mapping.getAttributeMapping().getElementDescriptor().getPartMappingType()
                        instanceof EntityMappingType type
                ? type.getEntityPersister()
                : null;
    }

    private boolean isNarrowed(Collection<List<?>> stored) {
        EntityPersister type = elementType();
        return statements.narrows(
                mapping,
                column -> type != null
                        && IntStream.range(0, type.getPropertyTypes().length)
                                .filter(i -> type.getPropertyTypes()[i].isEntityType()
                                        && SessionStatements.columnsOf(type.getAttributeMapping(i))
                                                .contains(column))
                                .anyMatch(i -> stored.stream()
                                        .allMatch(each ->
                                                type.getValue(Hibernate.unproxy(AttributeValues.elementOf(each)), i)
                                                        != null)));
    }

    private boolean isAffectedBy(Map<String, Map<String, ?>> filters) {
        if (filters.isEmpty()) {
            return false;
        }
        try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
            reader.disableFilter(TenantIdBinder.FILTER_NAME);
            SessionStatements.setFilters(reader, filters);
            return mapping.isAffectedByEnabledFilters(reader);
        }
    }

    private Map<List<?>, Integer> read(Object ownerId, Map<String, Map<String, ?>> filters) {
        try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
            SessionStatements.setFilters(reader, filters);
            EntityPersister type = mapping.getOwnerEntityPersister();
            Object owner = Hibernate.unproxy(reader.find(type.getMappedClass(), ownerId));
            String path = mapping.getRole().substring(type.getEntityName().length() + 1);
            return new AttributeValues(session)
                    .countElements(mapping, owner == null ? List.of() : type.getPropertyValue(owner, path));
        }
    }
}
