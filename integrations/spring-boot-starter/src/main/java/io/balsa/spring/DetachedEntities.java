package io.balsa.spring;

import io.balsa.raft.logging.Log;
import jakarta.persistence.EntityManagerFactory;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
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

/**
 * Fails a transaction that merges a stale entity under a lock: one that is detached, or belongs to another thread, and has no version. By itself,
 * a stale value looks like the caller's edit. So this listener remembers the row from which each entity was read, for as long as the entity lives.
 */
final class DetachedEntities
        implements PostLoadEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                PostDeleteEventListener,
                MergeEventListener {
    private static final Log LOG = Log.of(DetachedEntities.class);
    private static final Map<Identity, Origin> ORIGINS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object entity) {
            super(entity, COLLECTED);
            hash = System.identityHashCode(entity);
        }

        @Override
        public boolean equals(Object other) {
            return this == other || (other instanceof Identity identity && !refersTo(null) && identity.refersTo(get()));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** What an entity knows of its committed row. It passes between threads with the entity. */
    private static final class Origin {
        final EntityPersister persister;
        /** Not the id, which may refer to entities. */
        final int idHash;

        /** The lock under which it is known to be current, or null. */
        Held readUnder = CurrentLock.innermostLock();

        RowState read;
        Write write;
        /** Its last merge, unless an earlier one has committed. The snapshots of its collections are outdated by that. */
        Outcome merge;

        boolean isDeleted;

        Origin(EntityPersister persister, Object id, Object[] attributes) {
            this.persister = persister;
            this.idHash = persister.getIdentifierType().getHashCode(id, persister.getFactory());
            this.read = new RowState(persister, attributes);
        }

        boolean isMerged() {
            return merge != null && merge.isCommitted;
        }

        /** Then its row is locked, or has been checked. */
        boolean isWrittenInThisTransaction() {
            return write != null && !write.outcome.isCommitted && write.outcome == Outcome.current();
        }

        RowState committed() {
            return write != null && write.outcome.isCommitted ? write.row : read;
        }

        /** Its write in the current transaction. */
        Write pending() {
            if (write == null || write.outcome != Outcome.current()) {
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
        final Outcome outcome = Outcome.current();
        RowState row;

        Write(RowState row) {
            this.row = row;
        }
    }

    /** One per transaction, so that a large one keeps no row alive. */
    private static final class Outcome implements TransactionSynchronization {
        static final Outcome UNMANAGED = new Outcome(true);

        volatile boolean isCommitted;

        Outcome(boolean isCommitted) {
            this.isCommitted = isCommitted;
        }

        static Outcome current() {
            if (TransactionSynchronizationManager.getResource(Outcome.class) instanceof Outcome known) {
                return known;
            }
            if (!CallersTransaction.isActive()) {
                return UNMANAGED;
            }
            Outcome outcome = new Outcome(false);
            TransactionSynchronizationManager.registerSynchronization(outcome);
            outcome.resume();
            return outcome;
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(Outcome.class, this);
        }

        @Override
        public void suspend() {
            TransactionSynchronizationManager.unbindResourceIfPossible(Outcome.class);
        }

        @Override
        public int getOrder() {
            // A listener may pass the entity to a locked method.
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            isCommitted = true;
        }

        @Override
        public void afterCompletion(int status) {
            isCommitted = status == STATUS_COMMITTED;
            suspend();
        }
    }

    /** A merged entity knows the row that its managed copy commits, so it can be saved again. */
    private static final class AfterMerge implements MergeEventListener {
        @Override
        public void onMerge(MergeEvent event) {
            Origin copy = originOf(event.getResult());
            Origin original = originOf(event.getOriginal());
            if (copy != null && original != null && original != copy) {
                original.merge = original.isMerged() ? original.merge : Outcome.current();
                original.onCommit(copy.pending());
            }
        }

        @Override
        public void onMerge(MergeEvent event, MergeContext cascade) {
            onMerge(event);
        }
    }

    static void install(EntityManagerFactory factory) {
        // A closed factory may reach entities through its application's beans, which would then outlive each restart.
        ORIGINS.values().removeIf(origin -> origin.persister.getFactory().isClosed());
        EventListenerRegistry registry =
                factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
        DetachedEntities listener = new DetachedEntities();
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

    /** Notes the row that an entity has just read or inserted. */
    static void remember(Object entity, EntityPersister persister, Object id, Object[] attributes) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            ORIGINS.remove((Identity) gone);
        }
        if (!persister.isVersioned()
                && persister.isMutable()
                && !(entity instanceof Map)
                && id != null
                && attributes != null) {
            ORIGINS.put(new Identity(entity), new Origin(persister, id, attributes));
        }
    }

    private static Origin originOf(Object entity) {
        return entity != null && Hibernate.isInitialized(entity)
                ? ORIGINS.get(new Identity(Hibernate.unproxy(entity)))
                : null;
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        Object entity = event.getEntity();
        // The event has the persister of a proxy, which may be that of a superclass.
        EntityEntry entry = event.getSession().getPersistenceContextInternal().getEntry(entity);
        if (entry != null && !entry.getPersister().isVersioned()) {
            remember(
                    entity,
                    entry.getPersister(),
                    entry.getId(),
                    entry.getPersister().getValues(entity));
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        remember(event.getEntity(), event.getPersister(), event.getId(), event.getState());
        written(event.getEntity(), event.getState());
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
        Origin origin = lock == null ? null : originOf(event.getOriginal());
        SessionImplementor session = event.getSession();
        if (origin == null
                || origin.readUnder == lock
                || origin.isWrittenInThisTransaction()
                || origin.persister.getFactory() != session.getFactory()) {
            return;
        }
        Object entity = Hibernate.unproxy(event.getOriginal());
        EntityPersister persister = origin.persister;
        Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
        // With another id, it is the template of another row.
        if (session.getPersistenceContextInternal().isEntryFor(entity)
                || id == null
                || persister.getIdentifierType().getHashCode(id, persister.getFactory()) != origin.idHash) {
            return;
        }
        Object managed = Hibernate.unproxy(session.find(persister.getMappedClass(), id));
        Origin stored = originOf(managed);
        if (stored == null) {
            return;
        }
        RowState before = stored.committed();
        List<Integer> conflicts = staleAttributes(entity, managed, session)
                .filter(i -> persister.getPropertyTypes()[i].isCollectionType()
                        // Two equal numbers may be two increments.
                        || persister.getValue(entity, i) instanceof Number
                        || RowState.of(persister, entity).differsAt(i, before, session))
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
                    && isCurrent(Hibernate.unproxy(argument), origin.persister)) {
                origin.readUnder = lock;
            }
        }
    }

    private static boolean isCurrent(Object entity, EntityPersister persister) {
        try (SessionImplementor reader = PersistenceContexts.openReader(persister.getFactory())) {
            Object id = persister.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
            Object row = Hibernate.unproxy(reader.find(persister.getMappedClass(), id));
            return row != null && staleAttributes(entity, row, reader).findAny().isEmpty();
        } catch (RuntimeException e) {
            // The method may not need the database.
            LOG.debug("can't read the row of an argument", e);
            return false;
        }
    }

    /** The indexes of the attributes that an entity has read differently from its managed copy. */
    private static IntStream staleAttributes(Object entity, Object managed, SessionImplementor session) {
        Origin origin = originOf(entity);
        RowState stored = originOf(managed).committed();
        EntityPersister persister = origin.persister;
        Object[] attributes = persister.getValues(entity);
        return IntStream.range(0, attributes.length)
                .filter(i -> attributes[i] instanceof PersistentCollection<?> collection
                        ? !origin.isMerged() && isStale(collection, persister.getValue(managed, i), session)
                        : persister.getPropertyUpdateability()[i]
                                && origin.committed().differsAt(i, stored, session));
    }

    /** Merging the inverse side of an association writes nothing, unless it removes orphans. */
    private static boolean isStale(PersistentCollection<?> detached, Object managed, SessionImplementor session) {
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
        return !values.countElements(mapping, detached.getStoredSnapshot())
                .equals(values.countElements(mapping, current.getStoredSnapshot()));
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
                    if (!before.isMaintainedAt(i, written, after, session) && !read.isCommittedAt(i, id, session)) {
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
