package io.balsa.spring.internal.jpa;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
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
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails a transaction that merges a stale entity under a lock: one that is detached, or belongs to another thread, and has no version. By itself,
 * a stale value looks like the caller's edit. So this listener remembers the row from which an entity was read, for as long as the entity lives.
 * Code without a lock pays for that too, so {@link RowState} and {@link WeakIdentityMap} are built to be cheap.
 */
public final class DetachedEntities
        implements PostLoadEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                PostDeleteEventListener,
                MergeEventListener {
    private static final Log LOG = Log.of(DetachedEntities.class);
    private static final WeakIdentityMap<Object, Remembered> ORIGINS = new WeakIdentityMap<>();
    /** True for an entity that the application has inserted, and false for one that it has deleted. */
    private static final WeakIdentityMap<Object, Boolean> HAS_ROW = new WeakIdentityMap<>();
    /** Of read-only entities with a version, to tell an edit from an update that has skipped the version. */
    private static final WeakIdentityMap<Object, RowState> READ_ONLY_ROWS = new WeakIdentityMap<>();
    /** Per session, so that a large query pays nothing. */
    private static final int MAX_READ_ONLY = 256;

    private final WeakIdentityMap<Object, Map<EntityPersister, Load>> lastLoads = new WeakIdentityMap<>();

    private sealed interface Remembered {
        EntityPersister persister();
    }

    /** Stands in for the origins of many entities, most of which are never needed. The numbers of each are its row and the hash of its id. */
    private record Load(EntityPersister persister, CallerClaims reader, CallerClaims.Task task) implements Remembered {}

    /** What an entity knows of its committed row. It passes between threads with the entity. */
    private static final class Origin implements Remembered {
        final EntityPersister persister;
        /** Not the id, which may refer to entities. */
        final int idHash;

        final Load load;

        /** The lock under which it is known to be current, or null. */
        Held readUnder;

        RowState read;
        Write write;
        /** Its last merge, unless an earlier one has committed. The snapshots of its collections are outdated by that. */
        TransactionOutcome merge;
        /** Its attributes at its last merge. The managed copy may have been changed further. */
        Write merged;

        Origin(Load load, int idHash, RowState read, Held readUnder) {
            this.persister = load.persister;
            this.load = load;
            this.idHash = idHash;
            this.read = read;
            this.readUnder = readUnder;
        }

        @Override
        public EntityPersister persister() {
            return persister;
        }

        OwnUpdates ownUpdates(boolean isManaged) {
            // An update of only some columns or tables says nothing about the others.
            boolean isWhole = write != null
                    && write.isFlushed
                    && EntityRefresh.updatesAllColumns(persister)
                    && persister.getPropertySpaces().length == 1;
            return OwnUpdates.of(load.reader, isManaged ? null : load.task, readUnder, isWhole ? write.outcome : null);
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
        boolean isFlushed;

        Write(RowState row) {
            this.row = row;
        }
    }

    /** A merged entity knows the row that its managed copy commits, so it can be saved again. */
    private static final class AfterMerge implements MergeEventListener {
        @Override
        public void onMerge(MergeEvent event) {
            Origin original = originOf(event.getOriginal());
            Origin copy = originOf(event.getResult());
            if (copy != null && original != null && original != copy) {
                original.merge = original.isMerged() ? original.merge : TransactionOutcome.current();
                original.onCommit(copy.pending());
                original.merged = new Write(RowState.of(original.persister, Hibernate.unproxy(event.getOriginal())));
            }
        }

        @Override
        public void onMerge(MergeEvent event, MergeContext cascade) {
            onMerge(event);
        }
    }

    public static void install(EntityManagerFactory factory) {
        // A closed factory may reach entities through its application's beans, which would then outlive each restart.
        ORIGINS.removeIf(origin -> origin.persister().getFactory().isClosed());
        READ_ONLY_ROWS.removeIf(row -> row.persister().getFactory().isClosed());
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

    private static boolean needsOrigin(Object entity, EntityPersister persister) {
        return !persister.isVersioned() && persister.isMutable() && !(entity instanceof Map);
    }

    /** Notes the row with which a lock has refreshed an entity. */
    static void refreshed(Object entity, Object[] attributes) {
        Origin origin = originOf(entity);
        if (origin != null) {
            origin.read = new RowState(origin.persister, attributes);
            origin.write = null;
            origin.merged = null;
        }
        RowState readOnly = READ_ONLY_ROWS.get(entity);
        if (readOnly != null) {
            READ_ONLY_ROWS.put(entity, new RowState(readOnly.persister(), attributes));
        }
    }

    /** An entity's attributes without its unsaved edits, or null if they are unknown. */
    static RowState unedited(Object entity) {
        Origin origin = originOf(entity);
        if (origin == null) {
            return READ_ONLY_ROWS.get(entity);
        }
        return origin.merged != null && origin.merged.outcome.isCommitted ? origin.merged.row : origin.committed();
    }

    /** For a managed entity. */
    static OwnUpdates ownUpdates(Object entity) {
        Origin origin = originOf(entity);
        return origin == null ? OwnUpdates.of(CallerClaims.current(), null, null, null) : origin.ownUpdates(true);
    }

    static boolean wasInserted(Object entity) {
        return Boolean.TRUE.equals(HAS_ROW.get(entity));
    }

    static boolean wasDeleted(Object entity) {
        return Hibernate.isInitialized(entity) && Boolean.FALSE.equals(HAS_ROW.get(Hibernate.unproxy(entity)));
    }

    static boolean wasWritten(Object entity) {
        Origin origin = originOf(entity);
        return origin != null && origin.write != null;
    }

    private static Origin originOf(Object entity) {
        Object instance = Hibernate.isInitialized(entity) ? Hibernate.unproxy(entity) : null;
        Remembered known = ORIGINS.get(instance);
        if (known instanceof Load load) {
            long[] numbers = ORIGINS.numbersOf(instance);
            known = new Origin(load, (int) numbers[numbers.length - 1], new RowState(load.persister, numbers), null);
            // With the numbers, since another thread may be about to read them.
            ORIGINS.put(instance, known, numbers);
        }
        return (Origin) known;
    }

    private void remember(Object entity, Object id, RowState row, SessionImplementor session) {
        EntityPersister persister = row.persister();
        Map<EntityPersister, Load> loads = lastLoads.getOrCreate(CallerClaims.identity(), HashMap::new);
        Load load = loads.get(persister);
        if (load == null || !load.task.equals(load.reader.task(session))) {
            CallerClaims reader = CallerClaims.current();
            load = new Load(persister, reader, reader.task(session));
            for (String table : persister.getPropertySpaces()) {
                reader.lastReaders.put(table, load.task);
            }
            loads.put(persister, load);
        }
        int idHash = persister.getIdentifierType().getHashCode(id, persister.getFactory());
        Held lock = HeldByThread.innermostLock();
        if (lock == null && row.packed() != null) {
            long[] numbers = Arrays.copyOf(row.packed(), row.packed().length + 1);
            numbers[numbers.length - 1] = idHash;
            ORIGINS.put(entity, load, numbers);
        } else {
            ORIGINS.put(entity, new Origin(load, idHash, row, lock));
        }
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        Object entity = event.getEntity();
        // The event has the persister of a proxy, which may be that of a superclass.
        EntityEntry entry = event.getSession().getPersistenceContextInternal().getEntry(entity);
        if (entry != null && needsOrigin(entity, entry.getPersister())) {
            // A read-only entity has no snapshot.
            RowState row = entry.getLoadedState() == null
                    ? RowState.of(entry.getPersister(), entity)
                    : new RowState(entry.getPersister(), entry.getLoadedState(), true);
            remember(entity, entry.getId(), row, event.getSession());
        } else if (entry != null
                && entry.getLoadedState() == null
                && entry.getPersister().isVersioned()
                && entry.getPersister().isMutable()
                && event.getSession().getPersistenceContextInternal().getNumberOfManagedEntities() <= MAX_READ_ONLY) {
            READ_ONLY_ROWS.put(entity, RowState.of(entry.getPersister(), entity));
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        HAS_ROW.put(event.getEntity(), true);
        if (needsOrigin(event.getEntity(), event.getPersister()) && event.getId() != null && event.getState() != null) {
            // This event's getSession() has another return type in Hibernate 7.4.
            SessionImplementor session =
                    PersistenceContexts.boundSessions().stream().findFirst().orElse(null);
            remember(event.getEntity(), event.getId(), new RowState(event.getPersister(), event.getState()), session);
            Origin origin = originOf(event.getEntity());
            origin.onCommit(new Write(origin.read));
            origin.write.isFlushed = true;
        }
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        Origin origin = originOf(event.getEntity());
        if (origin != null && event.getState() != null) {
            Write write = origin.pending();
            write.row = new RowState(origin.persister, event.getState());
            write.isFlushed = true;
        }
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        HAS_ROW.put(event.getEntity(), false);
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
        Origin stored = originOf(managed);
        if (stored == null) {
            return;
        }
        RowState before = stored.committed();
        RowState read = origin.committed();
        RowState current = RowState.of(persister, entity);
        List<Integer> conflicts = staleAttributes(entity, managed, session)
                // Two equal numbers may be two increments.
                .filter(i -> read.changesAt(i, before, session).stream()
                                .anyMatch(change -> change.isNumber() && persister.getValue(entity, i) != null)
                        || current.differsAt(i, before, session))
                .boxed()
                .collect(Collectors.toCollection(ArrayList::new));
        if (!conflicts.isEmpty()) {
            for (Integer i : origin.ownUpdates(false).claimedAttributes(read, before, current, id, session)) {
                Type type = persister.getPropertyTypes()[i];
                if (read.differsAt(i, current, session)) {
                    conflicts.remove(i);
                } else if (!embedsCollection(type) && conflicts.remove(i)) {
                    persister.setValue(entity, i, type.deepCopy(persister.getValue(managed, i), session.getFactory()));
                }
            }
        }
        OptionalInt collection = staleCollection(entity, managed, session);
        if (!conflicts.isEmpty() || collection.isPresent()) {
            StaleMerge merge = new StaleMerge(session, managed, stored, id, read, before, conflicts, collection, lock);
            if (!CallersTransaction.isActive()) {
                throw merge.failure(collection.orElseGet(() -> conflicts.get(0)));
            }
            TransactionSynchronizationManager.registerSynchronization(merge);
        }
    }

    private static boolean embedsCollection(Type type) {
        return type instanceof ComponentType embeddable
                && Arrays.stream(embeddable.getSubtypes())
                        .anyMatch(each -> each.isCollectionType() || embedsCollection(each));
    }

    /**
     * Notes which arguments of a locked method are current. The method may change their rows in transactions of its own before it saves them, which
     * would look like another holder's work.
     */
    public static void confirm(Object[] arguments, Held lock) {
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
            return row != null
                    && staleAttributes(entity, row, reader).findAny().isEmpty()
                    && staleCollection(entity, row, reader).isEmpty();
        } catch (RuntimeException e) {
            // The method may not need the database.
            LOG.debug("can't read the row of an argument", e);
            return false;
        }
    }

    /** The indexes of the attributes that an entity has read differently from its managed copy, without collections. */
    private static IntStream staleAttributes(Object entity, Object managed, SessionImplementor session) {
        Origin origin = originOf(entity);
        RowState stored = originOf(managed).committed();
        EntityPersister persister = origin.persister;
        return IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> persister.getPropertyUpdateability()[i]
                        && origin.committed().differsAt(i, stored, session));
    }

    /** The index of the first attribute that is a stale collection, or embeds one. */
    private static OptionalInt staleCollection(Object entity, Object managed, SessionImplementor session) {
        Origin origin = originOf(entity);
        EntityPersister persister = origin.persister;
        return origin.isMerged()
                ? OptionalInt.empty()
                : firstStale(
                        persister.getPropertyTypes(),
                        persister.getValues(entity),
                        i -> persister.getValue(managed, i),
                        session);
    }

    private static OptionalInt firstStale(
            Type[] types, Object[] detached, IntFunction<Object> managed, SessionImplementor session) {
        return IntStream.range(0, types.length)
                .filter(i -> (types[i] instanceof ComponentType embeddable && AttributeValues.isKnown(detached[i]))
                        ? firstStale(
                                        embeddable.getSubtypes(),
                                        embeddable.getPropertyValues(detached[i]),
                                        j -> embeddable.getPropertyValues(managed.apply(i))[j],
                                        session)
                                .isPresent()
                        : detached[i] instanceof PersistentCollection<?> collection
                                && isStale(collection, managed.apply(i), session))
                .findFirst();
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
        // That includes elements that a query has omitted. The merge would delete them, and they may be another
        // writer's.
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
            Object managed,
            Origin stored,
            Object id,
            RowState read,
            RowState before,
            List<Integer> conflicts,
            OptionalInt staleCollection,
            Held lock)
            implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            if (readOnly) {
                return;
            }
            session.flush();
            if (wasDeleted(managed)) {
                return;
            }
            if (staleCollection.isPresent()) {
                throw failure(staleCollection.getAsInt());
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
