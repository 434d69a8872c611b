package io.balsa.spring;

import io.balsa.raft.logging.Log;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistrationException;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Fails a transaction that merges a stale entity under a lock: one that is detached, or belongs to another thread, and has no version. By itself,
 * a stale value looks like the caller's edit. So this listener remembers the row from which an entity was read, for as long as the entity lives.
 * Code without a lock pays for that too, so in a large persistence context it is limited to {@link LockedEntityTypes}, and in a huge one it stops.
 */
final class DetachedEntities
        implements PostLoadEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                PostDeleteEventListener,
                MergeEventListener {
    private static final Log LOG = Log.of(DetachedEntities.class);
    private static final int MAX_CONTEXT = 100;
    private static final long MAX_CONTEXT_FOR_LOCKED_TYPES =
            Runtime.getRuntime().maxMemory() / (16 * 1024);
    private static final WeakIdentityMap<Object, Origin> ORIGINS = new WeakIdentityMap<>();
    /** Its return type differs between the versions of Hibernate. */
    private static final Method SESSION_OF_INSERT = ClassUtils.getMethod(PostInsertEvent.class, "getSession");

    private final LockedEntityTypes lockedTypes;
    /** The types of which an entity was not remembered, and whether a merge has warned of that. */
    private final Map<Class<?>, Boolean> skipped = new ConcurrentHashMap<>();

    private DetachedEntities(LockedEntityTypes lockedTypes) {
        this.lockedTypes = lockedTypes;
    }

    /** What an entity knows of its committed row. It passes between threads with the entity. */
    private static final class Origin {
        final EntityPersister persister;
        /** Not the id, which may refer to entities. */
        final int idHash;

        final SessionStatements statements;

        /** The lock under which it is known to be current, or null. */
        Held readUnder = CurrentLock.innermostLock();

        long readTime = BulkUpdates.now();
        RowState read;
        Write write;
        /** Its last merge, unless an earlier one has committed. The snapshots of its collections are outdated by that. */
        TransactionOutcome merge;

        boolean isInserted;
        boolean isDeleted;

        Origin(EntityPersister persister, Object id, Object[] attributes, SessionImplementor session) {
            this.statements = SessionStatements.of(session);
            this.persister = persister;
            this.idHash = persister.getIdentifierType().getHashCode(id, persister.getFactory());
            this.read = new RowState(persister, attributes);
        }

        OwnUpdates ownUpdates(String lock) {
            // An update of only some columns says nothing about the others.
            return OwnUpdates.since(
                    write != null && write.outcome.isCommitted && EntityRefresh.updatesAllColumns(persister)
                            ? Math.max(readTime, write.row.time())
                            : readTime,
                    statements,
                    readUnder,
                    lock);
        }

        boolean isMerged() {
            return merge != null && merge.isCommitted;
        }

        /** Then its row is locked, or has been checked. */
        boolean isWrittenInThisTransaction() {
            return write != null && !write.outcome.isCommitted && write.outcome == TransactionOutcome.current();
        }

        RowState committed() {
            return write != null && write.outcome.isCommitted ? write.row : read;
        }

        /** Its write in the current transaction. */
        Write pending() {
            if (write == null || write.outcome != TransactionOutcome.current()) {
                onCommit(new Write(committed()));
            }
            return write;
        }

        void onCommit(Write next) {
            read = committed();
            write = next;
        }
    }

    private static final class Write {
        final TransactionOutcome outcome = TransactionOutcome.current();
        RowState row;

        Write(RowState row) {
            this.row = row;
        }
    }

    /** A merged entity knows the row that its managed copy commits, so it can be saved again. */
    private static final class AfterMerge implements MergeEventListener {
        @Override
        public void onMerge(MergeEvent event) {
            Origin original = originOf(event.getOriginal());
            Origin copy =
                    original == null ? null : originOfManaged(Hibernate.unproxy(event.getResult()), event.getSession());
            if (copy != null && original != copy) {
                original.merge = original.isMerged() ? original.merge : TransactionOutcome.current();
                original.onCommit(copy.pending());
            }
        }

        @Override
        public void onMerge(MergeEvent event, MergeContext cascade) {
            onMerge(event);
        }
    }

    static void install(EntityManagerFactory factory, LockedEntityTypes lockedTypes) {
        // A closed factory may reach entities through its application's beans, which would then outlive each restart.
        ORIGINS.removeIf(origin -> origin.persister.getFactory().isClosed());
        EventListenerRegistry registry =
                factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
        DetachedEntities listener = new DetachedEntities(lockedTypes);
        try {
            registry.prependListeners(EventType.POST_LOAD, listener);
        } catch (EventListenerRegistrationException installedByAnotherContext) {
            return;
        }
        registry.appendListeners(EventType.POST_INSERT, listener);
        registry.appendListeners(EventType.POST_UPDATE, listener);
        registry.appendListeners(EventType.POST_DELETE, listener);
        registry.prependListeners(EventType.MERGE, listener);
        registry.appendListeners(EventType.MERGE, new AfterMerge());
    }

    private boolean isWorthRemembering(Object entity, SessionImplementor session) {
        // Hibernate adds all results of a query before it reports the first.
        int size = session.getPersistenceContextInternal().getNumberOfManagedEntities();
        if (size <= MAX_CONTEXT || (size <= MAX_CONTEXT_FOR_LOCKED_TYPES && lockedTypes.contains(entity.getClass()))) {
            return true;
        }
        skipped.putIfAbsent(entity.getClass(), false);
        return false;
    }

    private void warnIfSkipped(Class<?> type, SessionImplementor session) {
        EntityPersister persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(type);
        if (persister != null && !persister.isVersioned() && skipped.replace(type, false, true)) {
            LOG.warn(
                    "a detached {} is saved unchecked under a @BalsaLock, probably since it was read with over {} other entities, so it may"
                            + " overwrite a newer row; read it under the lock, or give it a @Version",
                    persister.getEntityName(),
                    MAX_CONTEXT);
        }
    }

    /** Notes the row that an entity has just read or inserted. Null for an entity that needs no check. */
    private static Origin remember(
            Object entity, EntityPersister persister, Object id, Object[] attributes, SessionImplementor session) {
        if (persister.isVersioned()
                || !persister.isMutable()
                || entity instanceof Map
                || id == null
                || attributes == null) {
            return null;
        }
        Origin origin = new Origin(persister, id, attributes, session);
        ORIGINS.put(entity, origin);
        return origin;
    }

    /**
     * Notes the row with which a lock has refreshed an entity.
     *
     * @param isWhole false if the entity still lacks a change of the caller's own statements
     */
    static void refreshed(Object entity, Object[] attributes, boolean isWhole) {
        Origin origin = originOf(entity);
        if (origin != null) {
            origin.read = new RowState(origin.persister, attributes);
            origin.write = null;
            if (isWhole) {
                origin.readTime = origin.read.time();
            }
        }
    }

    /** For a managed entity. If its read was not noted, all since its session began. */
    static OwnUpdates ownUpdates(Object entity, SessionStatements session, String lock) {
        Origin origin = originOf(entity);
        return origin == null ? OwnUpdates.since(session.start(), session, null, lock) : origin.ownUpdates(lock);
    }

    static boolean wasLoaded(Object entity) {
        Origin origin = originOf(entity);
        return origin != null && !origin.isInserted;
    }

    static boolean mayBeRemoved(Object entity) {
        Origin origin = originOf(entity);
        return origin == null || origin.isDeleted;
    }

    private static Origin originOfManaged(Object entity, SessionImplementor session) {
        Origin origin = originOf(entity);
        if (origin != null || entity == null) {
            return origin;
        }
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        return entry == null
                ? null
                : remember(entity, entry.getPersister(), entry.getId(), entry.getLoadedState(), session);
    }

    private static Origin originOf(Object entity) {
        return entity != null && Hibernate.isInitialized(entity) ? ORIGINS.get(Hibernate.unproxy(entity)) : null;
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        Object entity = event.getEntity();
        // The application may be refreshing an entity that is remembered.
        if (!isWorthRemembering(entity, event.getSession()) && ORIGINS.get(entity) == null) {
            return;
        }
        // The event has the persister of a proxy, which may be that of a superclass.
        EntityEntry entry = event.getSession().getPersistenceContextInternal().getEntry(entity);
        if (entry != null && !entry.getPersister().isVersioned()) {
            remember(
                    entity,
                    entry.getPersister(),
                    entry.getId(),
                    entry.getPersister().getValues(entity),
                    event.getSession());
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        Origin origin = ReflectionUtils.invokeMethod(SESSION_OF_INSERT, event) instanceof SessionImplementor session
                        && isWorthRemembering(event.getEntity(), session)
                ? remember(event.getEntity(), event.getPersister(), event.getId(), event.getState(), session)
                : null;
        if (origin != null) {
            origin.isInserted = true;
            written(event.getEntity(), event.getState());
        }
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        written(event.getEntity(), event.getState());
    }

    private static void written(Object entity, Object[] attributes) {
        Origin origin = originOf(entity);
        if (origin != null && attributes != null) {
            origin.pending().row = new RowState(origin.persister, attributes);
        }
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        Origin origin = originOf(event.getEntity());
        if (origin != null) {
            origin.isDeleted = true;
        }
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext cascade) {
        onMerge(event);
    }

    @Override
    public void onMerge(MergeEvent event) {
        Held lock = CallersTransaction.anyLock();
        if (lock == null || !Hibernate.isInitialized(event.getOriginal())) {
            return;
        }
        Object entity = Hibernate.unproxy(event.getOriginal());
        Origin origin = originOf(entity);
        SessionImplementor session = event.getSession();
        if (!session.getPersistenceContextInternal().isEntryFor(entity)) {
            lockedTypes.add(entity.getClass());
            if (origin == null) {
                warnIfSkipped(entity.getClass(), session);
            }
        }
        if (origin == null
                || origin.readUnder == lock
                || origin.isWrittenInThisTransaction()
                || origin.persister.getFactory() != session.getFactory()) {
            return;
        }
        EntityPersister persister = origin.persister;
        Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
        // With another id, it is the template of another row.
        if (session.getPersistenceContextInternal().isEntryFor(entity)
                || id == null
                || persister.getIdentifierType().getHashCode(id, persister.getFactory()) != origin.idHash) {
            return;
        }
        Object managed = Hibernate.unproxy(session.find(persister.getMappedClass(), id));
        Origin stored = originOfManaged(managed, session);
        if (stored == null) {
            return;
        }
        RowState before = stored.committed();
        List<Integer> conflicts = staleAttributes(entity, managed, session, lock)
                .filter(i -> persister.getPropertyTypes()[i].isCollectionType()
                        // Two equal numbers may be two increments.
                        || persister.getValue(entity, i) instanceof Number
                        || RowState.of(persister, entity).differsAt(i, before, session))
                .filter(i -> persister.getPropertyTypes()[i].isCollectionType()
                        || !origin.ownUpdates(lock.lease().key())
                                .explain(
                                        persister,
                                        i,
                                        origin.committed().valueAt(i),
                                        before.valueAt(i),
                                        () -> origin.committed().isCommittedAt(i, id, session)))
                .filter(i -> !origin.statements.computes(persister, i))
                .boxed()
                .toList();
        if (!conflicts.isEmpty()) {
            StaleMerge merge = new StaleMerge(session, stored, id, origin.committed(), before, conflicts, lock);
            if (!CallersTransaction.isActive()) {
                throw merge.failure(conflicts.get(0));
            }
            TransactionSynchronizationManager.registerSynchronization(merge);
        }
    }

    /**
     * Notes which arguments of a locked method are current. The method may change their rows in transactions of its own before it saves them, which
     * would look like another holder's work.
     */
    static void confirm(Object[] arguments, Held lock) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return;
        }
        for (Object argument : arguments) {
            Origin origin = originOf(argument);
            if (origin != null
                    && origin.readUnder != lock
                    && isCurrent(Hibernate.unproxy(argument), origin.persister, lock)) {
                origin.readUnder = lock;
            }
        }
    }

    private static boolean isCurrent(Object entity, EntityPersister persister, Held lock) {
        try (SessionImplementor reader = PersistenceContexts.openReader(persister.getFactory())) {
            Object id = persister.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
            Object row = Hibernate.unproxy(reader.find(persister.getMappedClass(), id));
            return row != null
                    && staleAttributes(entity, row, reader, lock).findAny().isEmpty();
        } catch (RuntimeException e) {
            // The method may not need the database.
            LOG.debug("can't read the row of an argument", e);
            return false;
        }
    }

    /** The indexes of the attributes that an entity has read differently from its managed copy. */
    private static IntStream staleAttributes(Object entity, Object managed, SessionImplementor session, Held lock) {
        Origin origin = originOf(entity);
        RowState stored = originOfManaged(managed, session).committed();
        EntityPersister persister = origin.persister;
        Object[] attributes = persister.getValues(entity);
        return IntStream.range(0, attributes.length)
                .filter(i -> attributes[i] instanceof PersistentCollection<?> collection
                        ? !origin.isMerged()
                                && isStale(origin, collection, persister.getValue(managed, i), session, lock)
                        : persister.getPropertyUpdateability()[i]
                                && origin.committed().differsAt(i, stored, session));
    }

    /** Merging the inverse side of an association writes nothing, unless it removes orphans. */
    private static boolean isStale(
            Origin origin, PersistentCollection<?> detached, Object managed, SessionImplementor session, Held lock) {
        if (!detached.wasInitialized()
                || detached.getStoredSnapshot() == null
                || !(managed instanceof PersistentCollection<?> current)) {
            return false;
        }
        var mapping = session.getPersistenceContextInternal()
                .getCollectionEntry(current)
                .getLoadedPersister();
        if (mapping == null || (mapping.isInverse() && !mapping.hasOrphanDelete())) {
            return false;
        }
        current.forceInitialization();
        AttributeValues values = new AttributeValues(session);
        return new CollectionChange(
                        detached,
                        mapping,
                        session,
                        origin.statements,
                        origin.ownUpdates(lock.lease().key()))
                .isStale(
                        values.countElements(mapping, detached.getStoredSnapshot()),
                        values.countElements(mapping, current.getStoredSnapshot()));
    }

    /**
     * Decides at the commit, since a repository also merges an entity in order to delete it, and only the update shows which columns the database maintains.
     *
     * @param stored that of the managed copy
     * @param read the row as the merged entity knew it
     * @param before the row at the merge
     */
    private record StaleMerge(
            SessionImplementor session,
            Origin stored,
            Object id,
            RowState read,
            RowState before,
            List<Integer> conflicts,
            Held lock)
            implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            if (readOnly) {
                return;
            }
            session.flush();
            if (stored.isDeleted) {
                return;
            }
            try (SessionImplementor reader = PersistenceContexts.openReader(session)) {
                Object row = Hibernate.unproxy(reader.find(stored.persister.getMappedClass(), id));
                RowState written = stored.pending().row;
                RowState after = row == null ? written : RowState.of(stored.persister, row);
                for (int i : conflicts) {
                    if (!before.isMaintainedAt(i, written, after, session)
                            && !read.isCommittedAt(i, id, session).orElse(false)) {
                        throw failure(i);
                    }
                }
            }
        }

        RuntimeException failure(int attribute) {
            return StaleEntity.failure(
                    stored.persister.getEntityName(),
                    id,
                    lock.lease().key(),
                    "saving it would overwrite a newer '" + stored.persister.getPropertyNames()[attribute] + "'");
        }
    }
}
