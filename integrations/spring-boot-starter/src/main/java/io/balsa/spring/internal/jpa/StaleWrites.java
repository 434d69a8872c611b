package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.Held;
import jakarta.persistence.OptimisticLockException;
import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.hibernate.FlushMode;
import org.hibernate.SessionEventListener;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Before each flush under a lock, compares the changed entities that may be stale with their rows. Those are the ones that the lock has
 * not refreshed, or all if the transaction's snapshot may be older than the lock: with {@code REPEATABLE_READ}, a refresh reads that
 * snapshot again, and MySQL accepts the stale update. Only a locking read then sees the newest row.
 */
final class StaleWrites implements SessionEventListener {
    private static final long serialVersionUID = 1L;

    private final transient SessionImplementor session;
    private final transient Deque<Held> locks = new ArrayDeque<>();
    // Each query may start a flush that writes nothing, so a change stays pending.
    private final transient IdentityHashMap<Object, EntityRefresh> checked = new IdentityHashMap<>();
    private final transient Set<Object> checkedCollections = PersistenceContexts.identitySet();
    private final transient Set<Object> unseen = PersistenceContexts.identitySet();
    /** These are stale after all if the method selects another schema than the refresh has read. */
    private final transient Set<Object> refreshed = PersistenceContexts.identitySet();

    private transient String schema;
    private transient Set<Object> unrefreshed = Set.of();
    private transient boolean readsSnapshot;

    private StaleWrites(SessionImplementor session) {
        this.session = session;
    }

    /** One per session, since a listener can't be removed. */
    static StaleWrites of(SessionImplementor session) {
        if (session.getProperties().get(StaleWrites.class.getName()) instanceof StaleWrites writes) {
            return writes;
        }
        StaleWrites writes = new StaleWrites(session);
        session.setProperty(StaleWrites.class.getName(), writes);
        session.addEventListeners(writes);
        return writes;
    }

    void detectSnapshot() {
        readsSnapshot = readsSnapshot
                || (session.isTransactionInProgress()
                        // It rejects such updates itself.
                        && !(session.getJdbcServices().getDialect() instanceof PostgreSQLDialect)
                        && session.doReturningWork(Connection::getTransactionIsolation)
                                == Connection.TRANSACTION_REPEATABLE_READ);
    }

    boolean readsSnapshot() {
        return readsSnapshot;
    }

    /** The entities whose rows the last refresh could not see. */
    Set<Object> unseen() {
        return unseen;
    }

    void checkWhileHeld(Held lock, Set<Object> entities) {
        dropReleased();
        locks.push(lock);
        unrefreshed = entities;
        unseen.clear();
        refreshed.clear();
    }

    void noteSchema() {
        schema = RowWriters.areKnown(session) ? session.doReturningWork(Connection::getSchema) : null;
    }

    void markRefreshed(Object entity) {
        unrefreshed.remove(entity);
        if (schema != null) {
            refreshed.add(entity);
        }
    }

    private void dropReleased() {
        while (!locks.isEmpty() && !locks.element().lease().isValid()) {
            locks.pop();
        }
    }

    @Override
    public void transactionCompletion(boolean successful) {
        readsSnapshot = false;
        flushEnd(0, 0);
    }

    @Override
    public void flushEnd(int entities, int collections) {
        checked.clear();
        checkedCollections.clear();
    }

    @Override
    public void partialFlushStart() {
        if (!session.getHibernateFlushMode().lessThan(FlushMode.AUTO)) {
            flushStart();
        }
    }

    @Override
    public void flushStart() {
        dropReleased();
        if (locks.isEmpty() || (!readsSnapshot && unrefreshed.isEmpty() && refreshed.isEmpty())) {
            return;
        }
        try {
            if (!readsSnapshot) {
                List<EntityRefresh> changed = new ArrayList<>(changed());
                if (changed.stream().anyMatch(each -> refreshed.contains(each.entity()))
                        && schema.equals(session.doReturningWork(Connection::getSchema))) {
                    changed.removeIf(each -> refreshed.contains(each.entity()));
                }
                PersistenceContexts.merge(session, changed, Set.of());
                changed.stream()
                        .filter(each -> !each.isCompared() && !each.persister().isVersioned())
                        .forEach(EntityRefresh::checkUnreadableRow);
                return;
            }
            for (EntityRefresh entity : changed()) {
                try (SessionImplementor reader = PersistenceContexts.openLockingReader(session)) {
                    entity.checkLockedRow(reader);
                }
            }
        } catch (OptimisticLockingFailureException stale) {
            // As for a stale version. Spring reports other failures of a commit as system errors.
            session.markForRollbackOnly();
            throw new OptimisticLockException(stale.getMessage());
        }
    }

    private boolean mayBeStale(Object entity) {
        return readsSnapshot || unrefreshed.contains(entity) || refreshed.contains(entity);
    }

    private List<EntityRefresh> changed() {
        Set<Object> owners = PersistenceContexts.identitySet();
        session.getPersistenceContextInternal()
                .forEachCollectionEntry(
                        (collection, entry) -> {
                            if (mayBeStale(collection.getOwner())
                                    && collection.wasInitialized()
                                    && entry.getLoadedPersister() != null
                                    && entry.getSnapshot() != null
                                    && !collection.equalsSnapshot(entry.getLoadedPersister())
                                    && checkedCollections.add(collection)) {
                                owners.add(collection.getOwner());
                            }
                        },
                        true);
        return EntityRefresh.managed(session, 0)
                .filter(this::mayBeStale)
                .map(entity -> new EntityRefresh(session, entity, locks.element(), EntityRefresh.SeenBy.METHOD))
                .filter(each -> (((each.awaitsUpdate() && !each.isWritten()) || each.writesCollection())
                                && each.differsFrom(checked.put(each.entity(), each)))
                        || owners.contains(each.entity()))
                .toList();
    }
}
