package io.balsa.spring;

import io.balsa.lock.LockLease;
import io.balsa.raft.logging.Log;
import io.balsa.spring.EntityRefresh.SeenBy;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.BeanUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the entities that a thread has read before it got a lock. JPA would return them unchanged to the locked method, even from a
 * query, and saving one would overwrite the previous holder's update. Loaded only if the application has Hibernate.
 *
 * <p>Clearing or replacing the persistence context would detach the caller's entities. {@code EntityManager.refresh} discards pending
 * changes, and cascades. So a second session reads the rows on the same connection, and {@link EntityRefresh} copies what differs.
 */
final class PersistenceContexts {
    private static final Log LOG = Log.of(PersistenceContexts.class);
    private static final int BATCH_SIZE = 500;
    /** Without a limit, a loop that locks each of N entities would read N times N rows. {@link StaleWrites} covers the others. */
    private static final int MAX_RECENT = 32;

    private static final String SIZES = PersistenceContexts.class.getName();
    private static final Map<EntityPersister, Boolean> HAS_TABLE = Collections.synchronizedMap(new WeakHashMap<>());

    private PersistenceContexts() {}

    /** Advice that notes where the caller's entities end, and those of the security expression begin. */
    static final class BeforeSecurity implements MethodInterceptor {
        @Override
        public Object invoke(MethodInvocation call) throws Throwable {
            IdentityHashMap<SessionImplementor, Integer> sizes = new IdentityHashMap<>();
            for (SessionImplementor session : sessions()) {
                sizes.put(session, session.getPersistenceContextInternal().getNumberOfManagedEntities());
            }
            ((ProxyMethodInvocation) call).setUserAttribute(SIZES, sizes);
            return call.proceed();
        }
    }

    /** Refreshes, and prepares for a transaction that has begun before the lock. */
    static void lockAcquired(LockLease lease, MethodInvocation call) {
        sessions().forEach(session -> StaleWrites.of(session).detectSnapshot());
        refresh(lease, call);
    }

    /** @throws org.springframework.dao.OptimisticLockingFailureException if an entity can't be refreshed without losing an update */
    static void refresh(LockLease lease, MethodInvocation call) {
        sessions().forEach(session -> refresh(session, lease, call));
    }

    private static void refresh(SessionImplementor session, LockLease lease, MethodInvocation call) {
        List<Object> managed = EntityRefresh.managed(session, 0).toList();
        Set<Object> passed = identitySet();
        if (!managed.isEmpty()) {
            flatten(Arrays.stream(call.getArguments())).forEach(passed::add);
        }
        Set<Object> named = namedBy(passed, managed, session);
        int ofCaller = managed.size();
        if (((ProxyMethodInvocation) call).getUserAttribute(SIZES) instanceof Map<?, ?> sizes
                && sizes.get(session) instanceof Integer size) {
            ofCaller -= (int) EntityRefresh.managed(session, size).count();
        }
        StaleWrites writes = StaleWrites.of(session);
        Set<Object> unrefreshed = identitySet();
        unrefreshed.addAll(managed);
        writes.checkWhileHeld(lease, unrefreshed);
        List<EntityRefresh> entities = new ArrayList<>();
        for (int i = 0; i < managed.size(); i++) {
            if (i >= ofCaller - MAX_RECENT || named.contains(managed.get(i))) {
                entities.add(new EntityRefresh(
                        session, managed.get(i), lease.key(), i < ofCaller ? SeenBy.CALLER : SeenBy.SECURITY));
            }
        }
        // A locking read may have returned a newer row than the transaction's snapshot has.
        entities.removeIf(entity -> writes.readsSnapshot() && entity.isLocked());
        if (!entities.isEmpty()) {
            inTransactionWithoutFlush(session, () -> {
                entities.removeIf(entity -> !hasTable(session, entity));
                merge(session, entities, passed);
            });
            entities.forEach(entity -> unrefreshed.remove(entity.entity()));
        }
    }

    /** The entities that are passed, or whose id is, and the elements of their loaded collections. */
    private static Set<Object> namedBy(Set<Object> passed, List<Object> managed, SessionImplementor session) {
        // The hashCode of another argument may load associations.
        Set<Object> ids = passed.stream()
                .filter(argument -> BeanUtils.isSimpleValueType(argument.getClass()))
                .collect(Collectors.toSet());
        Set<Object> named = identitySet();
        for (Object entity : managed) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (passed.contains(entity) || (!ids.isEmpty() && ids.contains(entry.getId()))) {
                named.add(entity);
                flatten(Arrays.stream(entry.getPersister().getValues(entity)).filter(Collection.class::isInstance))
                        .forEach(named::add);
            }
        }
        return named;
    }

    /** Loads nothing. */
    private static Stream<Object> flatten(Stream<Object> values) {
        return values.filter(Hibernate::isInitialized)
                .map(value -> value instanceof Object[] array ? Arrays.asList(array) : value)
                .flatMap(value -> value instanceof Collection<?> many ? many.stream() : Stream.of(value))
                .filter(value -> value != null && Hibernate.isInitialized(value))
                .map(Hibernate::unproxy);
    }

    /** An entity may only map the result of a native query. The mapping does not tell, so each type is tried once. */
    private static boolean hasTable(SessionImplementor session, EntityRefresh entity) {
        EntityPersister type = entity.persister();
        if (!HAS_TABLE.containsKey(type)) {
            // On PostgreSQL, a failed statement aborts the transaction. JTA permits no savepoint.
            Savepoint savepoint = session.getJdbcServices().getDialect() instanceof PostgreSQLDialect && !isJta(session)
                    ? session.doReturningWork(
                            connection -> connection.getAutoCommit() ? null : connection.setSavepoint())
                    : null;
            try (SessionImplementor reader = openReader(session)) {
                read(reader, type, List.of(entity));
                HAS_TABLE.put(type, true);
            } catch (SQLGrammarException e) {
                LOG.warn(
                        "{} can't be read by id, so locks do not refresh it: {}", type.getEntityName(), e.getMessage());
                HAS_TABLE.put(type, false);
            }
            if (savepoint != null) {
                session.doWork(connection -> {
                    connection.rollback(savepoint);
                    connection.releaseSavepoint(savepoint);
                });
            }
        }
        return HAS_TABLE.get(type);
    }

    private static List<?> read(SessionImplementor reader, EntityPersister type, List<EntityRefresh> entities) {
        return reader.byMultipleIds(type.getMappedClass())
                .withBatchSize(Math.min(BATCH_SIZE, entities.size()))
                .multiLoad(entities.stream().map(EntityRefresh::id).toList());
    }

    static void merge(SessionImplementor session, List<EntityRefresh> all, Set<Object> passed) {
        if (all.isEmpty()) {
            return;
        }
        Map<EntityPersister, List<EntityRefresh>> byType = all.stream()
                .collect(Collectors.groupingBy(EntityRefresh::persister, LinkedHashMap::new, Collectors.toList()));
        List<EntityRefresh> deleted = new ArrayList<>();
        try (SessionImplementor reader = openReader(session)) {
            byType.forEach((type, entities) -> {
                List<?> rows = read(reader, type, entities);
                for (int i = 0; i < rows.size(); i++) {
                    if (rows.get(i) == null) {
                        deleted.add(entities.get(i));
                    } else {
                        entities.get(i).copyFrom(Hibernate.unproxy(rows.get(i)), reader);
                    }
                }
            });
        }
        if (deleted.isEmpty()) {
            return;
        }
        deleted.forEach(entity -> entity.requireUnused(passed));
        List<EntityRefresh> others =
                EntityRefresh.managed(session, 0).map(deleted.get(0)::forOther).toList();
        deleted.forEach(EntityRefresh::detach);
        // Detaching cascades, also to a child that has moved to another parent.
        try (SessionImplementor reader = openReader(session)) {
            for (EntityRefresh other : others) {
                if (!session.getPersistenceContextInternal().isEntryFor(other.entity())
                        && read(reader, other.persister(), List.of(other)).get(0) != null) {
                    throw other.stale("the row of its parent was deleted meanwhile");
                }
            }
        }
    }

    static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    private static List<SessionImplementor> sessions() {
        List<SessionImplementor> sessions = new ArrayList<>();
        if (TransactionSynchronizationManager.isActualTransactionActive() && !CallersTransaction.isActive()) {
            // The transaction has completed. Its listeners can write only in a new one, which has its own context.
            return sessions;
        }
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session
                    && !isRollbackOnly(session)) {
                sessions.add(session);
            }
        }
        return sessions;
    }

    /** Shares the thread's connection, if it has one: the callers that wait for the lock may hold all others. */
    static SessionImplementor openReader(SessionFactory factory) {
        for (SessionImplementor session : sessions()) {
            if (session.getFactory() == factory
                    && session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()) {
                return openReader(session);
            }
        }
        return asReader(factory.openSession());
    }

    static SessionImplementor openReader(SessionImplementor session) {
        return asReader(session.sessionWithOptions().connection().openSession());
    }

    private static SessionImplementor asReader(Session reader) {
        reader.setHibernateFlushMode(FlushMode.MANUAL);
        reader.setCacheMode(CacheMode.IGNORE);
        reader.setFetchBatchSize(BATCH_SIZE);
        return (SessionImplementor) reader;
    }

    /** Such a transaction loses no update, and its database may reject further queries. */
    private static boolean isRollbackOnly(SessionImplementor session) {
        return session.isTransactionInProgress() && session.accessTransaction().getRollbackOnly();
    }

    private static boolean isJta(SessionImplementor session) {
        return session.getTransactionCoordinator()
                .getTransactionCoordinatorBuilder()
                .isJta();
    }

    /** PostgreSQL reads large objects only in a transaction. */
    private static void inTransactionWithoutFlush(SessionImplementor session, Runnable reads) {
        if (CallersTransaction.isActive()
                || session.isTransactionInProgress()
                // A commit would close the caller's cursor.
                || session.getJdbcCoordinator()
                        .getLogicalConnection()
                        .getResourceRegistry()
                        .hasRegisteredResources()
                || isJta(session)) {
            reads.run();
            return;
        }
        FlushMode mode = session.getHibernateFlushMode();
        Transaction transaction = session.beginTransaction();
        session.setHibernateFlushMode(FlushMode.MANUAL);
        try {
            reads.run();
        } finally {
            try {
                // A rollback detaches all entities, so it is only for failures of the database.
                if (transaction.getRollbackOnly()) {
                    transaction.rollback();
                } else {
                    transaction.commit();
                }
            } finally {
                session.setHibernateFlushMode(mode);
            }
        }
    }
}
