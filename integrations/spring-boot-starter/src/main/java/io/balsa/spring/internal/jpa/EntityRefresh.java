package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.jpa.TableVisibility.Rows;
import jakarta.persistence.LockModeType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * A three-way merge of one managed entity with its row. Each attribute has a <i>loaded</i> value, which is Hibernate's snapshot, a
 * <i>current</i> one in the entity, and a <i>stored</i> one in the database. If the stored value has changed, it replaces
 * both. If the current one differs too, one of two updates would be lost, so the call fails. All else stays untouched.
 */
final class EntityRefresh {
    /** Who may have acted on the stale state. */
    enum SeenBy {
        SECURITY,
        CALLER,
        /** Too late for a refresh, which would hide that it has computed from old values. The entity is only checked. */
        METHOD
    }

    private static final String UNREADABLE = "it can't be read by id, so saving it could overwrite a newer value";

    private final SessionImplementor session;
    private final PersistenceContext context;
    private final AttributeValues values;
    private final Object entity;
    private final EntityEntry entry;
    private final EntityPersister persister;
    private final Held lock;
    private final SeenBy seenBy;
    private final Object[] currentState;
    private final Object[] loadedState;
    private final boolean isDirty;

    private TableVisibility visibility;
    private Object[] storedState;
    private boolean isCompared;
    private boolean isInDoubt;
    private boolean isRefreshed;
    private boolean isHiddenByClaim;
    private Set<Integer> claimed;
    /** Stands in for the snapshot of a read-only entity. */
    private RowState unedited;

    /** The entities of a session that have a row and a state, oldest first. Maps, such as the audit rows of Envers, are left out. */
    static Stream<Object> managed(SessionImplementor session, int skipped) {
        return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                .skip(skipped)
                .filter(managed -> managed.getValue().isExistsInDatabase()
                        && !managed.getValue().getStatus().isDeletedOrGone())
                .map(Map.Entry::getKey)
                .filter(entity -> Hibernate.isInitialized(entity) && !(entity instanceof Map));
    }

    EntityRefresh(SessionImplementor session, Object entity, Held lock, SeenBy seenBy) {
        this.session = session;
        this.context = session.getPersistenceContextInternal();
        this.values = new AttributeValues(session);
        this.entity = entity;
        this.entry = context.getEntry(entity);
        this.persister = entry.getPersister();
        this.lock = lock;
        this.seenBy = seenBy;
        this.currentState = persister.getValues(entity);
        this.loadedState = snapshot(entry, entity);
        this.isDirty = IntStream.range(0, currentState.length)
                .filter(i -> persister.getPropertyCheckability()[i])
                .anyMatch(i -> !values.areEqual(persister.getPropertyTypes()[i], loadedState[i], currentState[i])
                        || (currentState[i] instanceof PersistentCollection<?> collection && collection.isDirty()));
    }

    /** A read-only entity has no snapshot. */
    private Object[] snapshot(EntityEntry of, Object instance) {
        return of.getLoadedState() == null ? persister.getValues(instance) : of.getLoadedState();
    }

    /** Hibernate also writes an unchanged entity if the class of an attribute lacks {@code equals}. */
    boolean awaitsUpdate() {
        return entry.getLoadedState() != null
                && persister.isMutable()
                && persister.findDirty(currentState, loadedState, entity, session) != null;
    }

    boolean differsFrom(EntityRefresh earlier) {
        return earlier == null
                || IntStream.range(0, currentState.length)
                        .anyMatch(i -> !values.areEqual(
                                persister.getPropertyTypes()[i], earlier.currentState[i], currentState[i]));
    }

    static boolean updatesAllColumns(EntityPersister persister) {
        return !AnnotatedElementUtils.hasAnnotation(persister.getMappedClass(), DynamicUpdate.class);
    }

    private boolean overwrites(String attribute) {
        return persister.getPropertyUpdateability()[indexOf(attribute)]
                && updatesAllColumns(persister)
                && awaitsUpdate();
    }

    /** Whether the current transaction has written the whole row, which no other one can have changed since. */
    boolean isWritten() {
        return entry.getLockMode() == LockMode.WRITE && updatesAllColumns(persister);
    }

    boolean isLocked() {
        return entry.getLockMode().greaterThan(LockMode.READ);
    }

    EntityPersister persister() {
        return persister;
    }

    Object entity() {
        return entity;
    }

    Object id() {
        return entry.getId();
    }

    /** A query, since {@code find} would join and lock eager associations too. Hibernate itself rejects the update of a deleted row. */
    void checkLockedRow(Session reader) {
        reader.createSelectionQuery("from " + entry.getEntityName() + " e where e = :entity", Object.class)
                .setParameter("entity", entity)
                .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                .getResultList()
                .forEach(row ->
                        copyFrom(Hibernate.unproxy(row), (SessionImplementor) reader, new TableVisibility(session)));
    }

    /** Whether its row was found, and has left no doubt. Otherwise its write has to be checked. */
    boolean isCurrent() {
        return isCompared && !isInDoubt;
    }

    /** @param row the same entity, as the other session has just read it */
    void copyFrom(Object row, SessionImplementor reader, TableVisibility tables) {
        visibility = tables;
        String[] names = persister.getPropertyNames();
        EntityEntry stored = reader.getPersistenceContextInternal().getEntry(row);
        boolean hasNewVersion = persister.isVersioned()
                && !values.areEqual(persister.getVersionType(), entry.getVersion(), stored.getVersion());
        boolean isCheckedByHibernate = hasNewVersion
                || persister.getEntityMappingType().optimisticLockStyle().isAllOrDirty();
        if (isCheckedByHibernate && (seenBy != SeenBy.SECURITY || isDirty)) {
            // The caller may have compared an ETag, or computed from the old state, so its write must fail.
            isCompared = true;
            return;
        }
        if (hasNewVersion && mayBeInTwin()) {
            return;
        }
        storedState = snapshot(stored, row);
        unedited = entry.getLoadedState() == null && !hasNewVersion ? DetachedEntities.unedited(entity) : null;
        List<Integer> readOnlyEdits = IntStream.range(0, names.length)
                .filter(i -> unedited != null && unedited.differsAt(i, rowOf(currentState), session))
                .boxed()
                .toList();
        for (int i : readOnlyEdits) {
            if (unedited.differsAt(i, rowOf(storedState), session)) {
                if (!persister.isVersioned()) {
                    // Only a merge can write it, and that is checked.
                    return;
                }
                boolean isSameChange = !(storedState[i] instanceof Number)
                        && !rowOf(currentState).differsAt(i, rowOf(storedState), session);
                if (!isSameChange && !isClaimed(i)) {
                    SessionStatements.recordNewSessions(session.getFactory());
                    throw conflict(names[i]);
                }
            }
        }
        List<Integer> collectionsLast = IntStream.range(0, names.length)
                .filter(i -> claimed == null || !claimed.contains(i) || !readOnlyEdits.contains(i))
                .boxed()
                .sorted(Comparator.comparing(i -> persister.getPropertyTypes()[i].isCollectionType()))
                .toList();
        for (int i : collectionsLast) {
            if (storedState[i] == LazyPropertyInitializer.UNFETCHED_PROPERTY
                    && AttributeValues.isKnown(loadedState[i])) {
                storedState[i] = ((LazyPropertyInitializer) persister).initializeLazyProperty(names[i], row, reader);
            }
            if (merge(names[i], persister.getPropertyTypes()[i], i, loadedState, currentState, storedState[i])) {
                persister.setValue(entity, i, currentState[i]);
                isRefreshed = true;
            }
        }
        isCompared = true;
        if (hasNewVersion) {
            LockMode mode = entry.getLockMode();
            entry.postUpdate(entity, entry.getLoadedState(), stored.getVersion());
            entry.setLockMode(mode);
        }
        if (isRefreshed) {
            readOnlyEdits.forEach(i -> loadedState[i] = storedState[i]);
            DetachedEntities.refreshed(entity, loadedState);
        }
        // Such callbacks expect the stored state.
        if (isRefreshed && !isDirty && readOnlyEdits.isEmpty()) {
            session.getFactory().getEventEngine().getCallbackRegistry().postLoad(entity);
        }
    }

    /** @return whether it has replaced the attribute at the index, in both arrays */
    @SuppressWarnings("removal") // Hibernate 7.1, of Spring Boot 4.0, has no replacement for getActionQueue.
    private boolean merge(String name, Type type, int i, Object[] loaded, Object[] current, Object stored) {
        if (!AttributeValues.isKnown(loaded[i]) || !AttributeValues.isKnown(stored)) {
            return false;
        }
        if (type instanceof CollectionType collection) {
            return mergeCollection(name, collection, i, loaded, current, stored);
        }
        if (values.areEqual(type, loaded[i], stored) || (type.isEntityType() && awaitsInsert(loaded[i]))) {
            return false;
        }
        if (AttributeValues.areEmbeddables(type, loaded[i], stored)
                && AttributeValues.areEmbeddables(type, current[i], stored)) {
            return mergeEmbeddable(name, (CompositeType) type, i, loaded, current, stored);
        }
        if (type.isComponentType() && isRemovable(name, type, loaded[i], stored)) {
            return false;
        }
        boolean isEdited = !values.areEqual(type, loaded[i], current[i]);
        boolean isOverwritten = isEdited || (seenBy == SeenBy.METHOD && overwrites(name));
        if (mayBeReadOnlyEdit(indexOf(name))
                || mayBeInTwin()
                || (stored == null && type instanceof EntityType association && mayBeHidden(association))
                || (!isOverwritten && isComputed(indexOf(name)))) {
            return false;
        }
        boolean isClaimed = isOverwritten && isClaimed(indexOf(name));
        if (isOverwritten && !isClaimed) {
            // Two equal numbers may be two increments. The method may have repeated another holder's work,
            // unless it mirrors its own bulk update, which leaves an action in the queue.
            boolean isSameChange = !(stored instanceof Number)
                    && values.areEqual(type, current[i], stored)
                    && (seenBy != SeenBy.METHOD || session.getActionQueue().hasAfterTransactionActions());
            if (isSameChange
                    || (!isEdited && mayBeOwnTimestamp(name, stored))
                    || isWritten()
                    || Rounding.mayBeStoredAs(loaded[i], stored)
                    || isUncommitted(indexOf(name))) {
                return false;
            }
            SessionStatements.recordNewSessions(session.getFactory());
            throw conflict(name);
        }
        if (isEdited || (seenBy == SeenBy.METHOD && !isClaimed)) {
            return false;
        }
        // An association must refer to an entity of this session.
        current[i] = stored != null && (type.isAssociationType() || type.isComponentType())
                ? type.replace(stored, null, session, entity, new IdentityHashMap<>())
                : stored;
        loaded[i] = type.deepCopy(current[i], session.getFactory());
        return true;
    }

    private int indexOf(String attribute) {
        return Arrays.asList(persister.getPropertyNames()).indexOf(attribute);
    }

    private RowState rowOf(Object[] state) {
        return new RowState(persister, state, true);
    }

    private boolean doubtIf(boolean condition) {
        isInDoubt |= condition;
        return condition;
    }

    /** Another transaction may merge a read-only entity, so a difference counts only if the row has changed. */
    private boolean mayBeReadOnlyEdit(int attribute) {
        if (unedited != null) {
            return !unedited.differsAt(attribute, rowOf(storedState), session);
        }
        return doubtIf(entry.getLoadedState() == null
                && persister.isMutable()
                && persister.isVersioned()
                && seenBy != SeenBy.SECURITY);
    }

    private boolean mayBeInTwin() {
        return mayBeInTwin(
                persister.getPropertySpaces(), SessionStatements.columnsOf(persister.getIdentifierMapping()));
    }

    /** At a flush, the application has made the settings of its transaction. */
    private boolean mayBeInTwin(String[] tables, List<String> key) {
        return doubtIf(seenBy != SeenBy.METHOD
                && Stream.of(tables).anyMatch(table -> visibility.mayBeInTwin(table, key, persister, id())));
    }

    private boolean mayBeHidden(EntityType association) {
        var target =
                session.getFactory().getMappingMetamodel().getEntityDescriptor(association.getAssociatedEntityName());
        return doubtIf(seenBy != SeenBy.METHOD && visibility.of(target.getPropertySpaces()) == Rows.SOME);
    }

    /** A value that a native query has computed can't be compared, so it may only be read. */
    private boolean isComputed(int attribute) {
        return doubtIf(statements().computes(persister, attribute));
    }

    private boolean isClaimed(int attribute) {
        if (claimed == null) {
            RowState read = unedited == null ? rowOf(loadedState) : unedited;
            claimed = DetachedEntities.ownUpdates(entity)
                    .claimedAttributes(read, rowOf(storedState), rowOf(currentState), id(), session);
        }
        return claimed.contains(attribute);
    }

    /** The caller may still read a row that it has softly deleted, but only an edit may overwrite that. */
    private boolean explainsHiddenRow(int attribute) {
        boolean isOwn = (!isDirty || rowOf(loadedState).differsAt(attribute, rowOf(currentState), session))
                && (DetachedEntities.ownUpdates(entity)
                                .haveChanged(rowOf(loadedState), rowOf(storedState), attribute, id(), session)
                        || isUncommitted(attribute));
        isHiddenByClaim |= isOwn;
        return isOwn || (!isDirty && isComputed(attribute));
    }

    /** A row that only the method can see was not refreshed, so it lacks the time that a trigger has set at the entity's last write. */
    private boolean mayBeOwnTimestamp(String name, Object stored) {
        String hasTrigger = "t.tableoid IN (SELECT tgrelid FROM pg_catalog.pg_trigger WHERE tgconstraint = 0)";
        boolean mayBe = (stored instanceof Temporal || stored instanceof Date)
                && DetachedEntities.wasWritten(entity)
                && StaleWrites.of(session).unseen().contains(entity)
                && Stream.of(persister.getPropertySpaces())
                        .anyMatch(table -> RowWriters.matches(session, persister, table, id(), hasTrigger));
        if (mayBe) {
            StaleEntity.warn(
                    entry.getEntityName() + "." + name, "overwrites a newer time, which a trigger has probably set");
        }
        return mayBe;
    }

    boolean isCompared() {
        return isCompared;
    }

    private boolean isHiddenByCaller(Object element) {
        EntityRefresh other = forOther(element);
        try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
            return reader.find(other.persister.getMappedClass(), other.id()) == null
                    && !other.isDeleted(visibility)
                    && other.isHiddenByClaim;
        }
    }

    private SessionStatements statements() {
        return SessionStatements.of(session);
    }

    private boolean isUncommitted(int attribute) {
        return new RowState(persister, loadedState).isCommittedAt(attribute, id(), session);
    }

    private boolean awaitsInsert(Object associated) {
        EntityEntry other = associated == null ? null : context.getEntry(associated);
        return other != null && !other.isExistsInDatabase();
    }

    private boolean mergeEmbeddable(
            String name, CompositeType type, int i, Object[] loaded, Object[] current, Object stored) {
        Object[] loadedValues = type.getPropertyValues(loaded[i], session);
        Object[] currentValues = type.getPropertyValues(current[i], session);
        Object[] storedValues = type.getPropertyValues(stored, session);
        boolean isChanged = false;
        for (int j = 0; j < type.getSubtypes().length; j++) {
            isChanged |= merge(name, type.getSubtypes()[j], j, loadedValues, currentValues, storedValues[j]);
        }
        if (isChanged) {
            // Copies, since entities may share an instance.
            loaded[i] =
                    type.replacePropertyValues(type.deepCopy(loaded[i], session.getFactory()), loadedValues, session);
            current[i] =
                    type.replacePropertyValues(type.deepCopy(current[i], session.getFactory()), currentValues, session);
        }
        return isChanged;
    }

    /** For an embeddable that the caller has removed: whether its columns are unchanged. A newer collection in it is a conflict. */
    private boolean isRemovable(String name, Type type, Object loaded, Object stored) {
        if (type instanceof CollectionType collection) {
            return !mergeCollection(name, collection, 0, new Object[] {loaded}, new Object[1], stored);
        }
        if (!AttributeValues.areEmbeddables(type, loaded == null ? stored : loaded, stored)) {
            return values.areEqual(type, loaded, stored);
        }
        CompositeType embeddable = (CompositeType) type;
        Object[] before = embeddable.getPropertyValues(loaded, session);
        Object[] after = embeddable.getPropertyValues(stored, session);
        boolean isRemovable = true;
        for (int i = 0; i < embeddable.getSubtypes().length; i++) {
            isRemovable &= isRemovable(name, embeddable.getSubtypes()[i], before[i], after[i]);
        }
        return isRemovable;
    }

    /** The snapshot shares an embeddable without columns with the entity, so it loses a collection that the caller replaces there. */
    private Object loadedCollection(CollectionType type, Object inSnapshot) {
        if (inSnapshot instanceof PersistentCollection
                || entry.getLoadedState() == null
                || type.isArrayType()
                || !AttributeValues.isKnown(inSnapshot)) {
            return inSnapshot;
        }
        Object key = type.getKeyOfOwner(entity, session);
        var mapping = session.getFactory().getMappingMetamodel().getCollectionDescriptor(type.getRole());
        return key == null ? null : context.getCollection(new CollectionKey(mapping, key));
    }

    private boolean mergeCollection(
            String name, CollectionType type, int i, Object[] loaded, Object[] current, Object stored) {
        Object read = loadedCollection(type, loaded[i]);
        PersistentCollection<?> old =
                read instanceof PersistentCollection<?> wrapper ? wrapper : context.getCollectionHolder(read);
        CollectionEntry known = old == null ? null : context.getCollectionEntry(old);
        if (known == null || known.getLoadedPersister() == null || !old.wasInitialized()) {
            // It is not inserted yet, or will be read under the lock.
            return false;
        }
        var mapping = known.getLoadedPersister();
        var before = values.countElements(mapping, known.getSnapshot() == null ? read : known.getSnapshot());
        var ours = values.countElements(mapping, current[i]);
        // Hibernate deletes all rows of a collection that was replaced, also by an equal one.
        boolean isEdited = !ours.equals(before)
                || current[i] == null
                || (seenBy == SeenBy.METHOD && current[i] != read && !mapping.isInverse());
        if (seenBy == SeenBy.METHOD && !isEdited) {
            return false;
        }
        // With a proven writer, and in the transaction that has read the owner, a policy is no reason for doubt. A
        // commit resets the lock mode.
        Rows trusted = isRefreshed && entry.getLockMode() != LockMode.NONE ? Rows.SOME : Rows.VIEW;
        var finding = new CollectionChange(
                        old, mapping, session, statements(), each -> isEdited && isHiddenByCaller(each))
                .find(
                        id(),
                        before,
                        ours,
                        current[i] != read,
                        stored,
                        tables -> visibility.of(tables).compareTo(trusted) <= 0
                                && !mayBeInTwin()
                                && !mayBeInTwin(mapping.getCollectionSpaces(), SessionStatements.keyColumns(mapping)));
        if (finding == CollectionChange.Finding.NONE) {
            return false;
        }
        if (finding == CollectionChange.Finding.PARTIAL
                || (finding == CollectionChange.Finding.CHECK && seenBy != SeenBy.METHOD)) {
            isInDoubt = true;
            return false;
        }
        if (isEdited) {
            throw conflict(name);
        }
        // A new collection, since the caller may be iterating over the old one.
        old.unsetSession(session);
        context.removeCollectionEntry(old);
        context.removeCollectionByKey(new CollectionKey(mapping, known.getLoadedKey()));
        current[i] = type.getCollection(known.getLoadedKey(), session, entity, false);
        loaded[i] = current[i];
        Hibernate.initialize(current[i]);
        return true;
    }

    /** For a row that the reader has not found: whether another writer has deleted it, if only softly. It may just be hidden. */
    boolean isDeleted(TableVisibility tables) {
        visibility = tables;
        if (mayBeInTwin()) {
            return false;
        }
        // This read ignores @SQLRestriction and @TenantId, as an association or a native query may have.
        try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
            reader.disableFilter(TenantIdBinder.FILTER_NAME);
            storedState = persister.getDatabaseSnapshot(id(), reader);
        }
        Type[] types = persister.getPropertyTypes();
        for (int i = 0; storedState != null && i < Math.min(storedState.length, types.length); i++) {
            if (types[i] instanceof BasicType
                    && persister.getPropertyUpdateability()[i]
                    && AttributeValues.isKnown(loadedState[i])
                    && !values.areEqual(types[i], loadedState[i], storedState[i])
                    && !Rounding.mayBeStoredAs(loadedState[i], storedState[i])
                    && !explainsHiddenRow(i)) {
                return true;
            }
        }
        return storedState == null
                && tables.of(persister.getPropertySpaces())
                                .compareTo(DetachedEntities.wasWritten(entity) ? Rows.ALL : Rows.VIEW)
                        <= 0
                && !statements().mayInvent(persister);
    }

    /** Before the write of an entity that the reader could not load. Its columns can still be compared, but its collections can't. */
    void checkUnreadableRow() {
        if (writesCollection() || isDeleted(new TableVisibility(session))) {
            throw stale(UNREADABLE);
        }
        // That has compared only the basic attributes.
        for (int i = 0; i < loadedState.length; i++) {
            Type type = persister.getPropertyTypes()[i];
            var mapping = persister.getAttributeMapping(i);
            if ((type.isEntityType() || type.isComponentType())
                    && persister.getPropertyUpdateability()[i]
                    && AttributeValues.isKnown(loadedState[i])) {
                mapping.breakDownJdbcValues(
                        loadedState[i], (index, value, column) -> checkColumn(column, value), session);
            }
        }
    }

    /** Hibernate does not count an entity as dirty if an embeddable without columns was replaced. */
    boolean writesCollection() {
        return IntStream.range(0, loadedState.length)
                .anyMatch(i -> writesCollection(persister.getPropertyTypes()[i], loadedState[i], currentState[i]));
    }

    private boolean writesCollection(Type type, Object loaded, Object current) {
        if (type instanceof ComponentType embeddable && AttributeValues.isKnown(loaded)) {
            Object[] before = embeddable.getPropertyValues(loaded);
            Object[] after = embeddable.getPropertyValues(current);
            return IntStream.range(0, embeddable.getSubtypes().length)
                    .anyMatch(i -> writesCollection(embeddable.getSubtypes()[i], before[i], after[i]));
        }
        if (!(type instanceof CollectionType collection)
                || !(loadedCollection(collection, loaded) instanceof PersistentCollection<?> old)
                || !old.wasInitialized()) {
            return false;
        }
        var mapping = session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
        return !mapping.isInverse() && (old.isDirty() || old != current);
    }

    private void checkColumn(SelectableMapping column, Object loaded) {
        if (!column.isUpdateable()) {
            return;
        }
        String sql =
                RowWriters.select(persister, column.getContainingTableExpression(), column.getSelectionExpression());
        Object stored = session.doReturningWork(connection -> {
            try (PreparedStatement query = connection.prepareStatement(sql)) {
                persister.getIdentifierType().nullSafeSet(query, id(), 1, session);
                try (ResultSet row = query.executeQuery()) {
                    return row.next()
                            ? column.getJdbcMapping().getJdbcValueExtractor().extract(row, 1, session)
                            : loaded;
                }
            }
        });
        if (!Objects.deepEquals(loaded, stored) && !Rounding.mayBeStoredAs(loaded, stored)) {
            throw stale(UNREADABLE);
        }
    }

    /** For a deleted row. Once detached, changes of the entity would be ignored, and saving it would insert it again. */
    void requireUnused(Set<Object> used) {
        if (isDirty || used.contains(entity)) {
            throw stale("its row was deleted meanwhile");
        }
    }

    void detach() {
        session.detach(entity);
    }

    EntityRefresh forOther(Object other) {
        return new EntityRefresh(session, other, lock, seenBy);
    }

    private RuntimeException conflict(String attribute) {
        return stale("its pending change conflicts with a newer '" + attribute + "' in the database");
    }

    RuntimeException stale(String cause) {
        return StaleEntity.failure(entry.getEntityName(), id(), lock.lease().key(), cause);
    }
}
