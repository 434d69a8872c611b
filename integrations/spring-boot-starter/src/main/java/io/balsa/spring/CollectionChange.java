package io.balsa.spring;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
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
 */
record CollectionChange(
        PersistentCollection<?> loaded,
        CollectionPersister mapping,
        SessionImplementor session,
        SessionStatements statements,
        OwnUpdates own) {
    enum Finding {
        NONE,
        /** Loading it again may give other elements than the caller's query would, so only its write is checked. */
        CHECK,
        RELOAD
    }

    /** @param stored the collection of a reader without filters */
    Finding find(
            Object ownerId,
            Map<List<?>, Integer> before,
            Map<List<?>, Integer> ours,
            Object stored,
            Predicate<String[]> areVisible) {
        Map<List<?>, Integer> theirs = new AttributeValues(session).countElements(mapping, stored);
        if (theirs.equals(before)) {
            return Finding.NONE;
        }
        var filters = statements.filtersOf(mapping);
        var current = SessionStatements.filtersOf(session);
        boolean isFiltered = filters.stream().anyMatch(this::isAffectedBy);
        boolean isPartial = isNarrowed(theirs.keySet()) || (isFiltered && filters.size() > 1);
        if (isFiltered && !isPartial) {
            theirs = read(ownerId, filters.get(0));
        }
        if (!differs(before, ours, theirs, isPartial)) {
            return Finding.NONE;
        }
        // Without a statement, it came from a cache, or the session is not recorded.
        boolean isRecorded = statements.isComplete()
                && (!filters.isEmpty()
                        || statements.any(sql ->
                                sql.inserts(mapping.getOwnerEntityPersister().getPropertySpaces()[0])));
        return isRecorded
                        && !isPartial
                        && (isFiltered ? filters.contains(current) : !isAffectedBy(current))
                        && areVisible.test(tables().toArray(String[]::new))
                ? Finding.RELOAD
                : Finding.CHECK;
    }

    /** For a detached collection, and that of its managed copy. */
    boolean isStale(Map<List<?>, Integer> before, Map<List<?>, Integer> theirs) {
        if (before.equals(theirs)) {
            return false;
        }
        var current = SessionStatements.filtersOf(session);
        return statements.filtersOf(mapping).stream()
                        .allMatch(each -> each.equals(current) || !(isAffectedBy(each) || isAffectedBy(current)))
                && differs(before, before, theirs, isNarrowed(theirs.keySet()));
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

    /** By a bulk update, or by persisting a child without adding it to the inverse side. */
    private boolean isOwnAddition(List<?> element) {
        String key = SessionStatements.keyColumns(mapping).get(0);
        return own.any(onTable(SqlText::inserts))
                || own.any(onTable(SqlText::updates)
                        .and(sql -> elementType() == null
                                || sql.assignedTo(key).findAny().isPresent()))
                || (mapping.isInverse()
                        && managed(element) != null
                        && statements.any(onTable(SqlText::inserts))
                        && !DetachedEntities.wasLoaded(managed(element)));
    }

    private boolean isOwnRemoval(List<?> element) {
        return own.any(onTable(SqlText::deletes).or(onTable(SqlText::updates)))
                || (mapping.isInverse()
                        && managed(element) == null
                        && statements.any(onTable(SqlText::deletes).or(onTable(SqlText::updates)))
                        && DetachedEntities.mayBeRemoved(AttributeValues.elementOf(element)));
    }

    private Object managed(List<?> element) {
        Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(AttributeValues.elementOf(element));
        return id == null
                ? null
                : session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, elementType()));
    }

    private Predicate<SqlText> onTable(BiPredicate<SqlText, String> test) {
        return sql -> tables().anyMatch(table -> test.test(sql, table));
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
        return !LazyCollections.contains(loaded)
                && statements.narrows(
                        mapping,
                        column -> type != null
                                && IntStream.range(0, type.getPropertyTypes().length)
                                        .filter(i -> type.getPropertyTypes()[i].isEntityType()
                                                && SessionStatements.columnsOf(type.getAttributeMapping(i))
                                                        .contains(column))
                                        .anyMatch(i -> stored.stream()
                                                .allMatch(each -> type.getValue(
                                                                Hibernate.unproxy(AttributeValues.elementOf(each)), i)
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
