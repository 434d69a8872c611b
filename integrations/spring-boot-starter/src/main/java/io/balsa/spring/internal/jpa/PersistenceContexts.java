package io.balsa.spring.internal.jpa;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.jpa.EntityRefresh.SeenBy;
import jakarta.persistence.EntityNotFoundException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.JDBCException;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;
import org.hibernate.UnresolvableObjectException;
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
 * changes, and cascades. So a second session reads the rows on the same connection, and {@link EntityRefresh} copies what
 * has changed. That session can't see all that the application's has seen, so a difference alone proves nothing: see {@link SessionStatements},
 * {@link OwnUpdates} and {@link TableVisibility}. An entity in doubt stays as it is, and {@link StaleWrites} checks its write.
 */
public final class PersistenceContexts {
    private static final Log LOG = Log.of(PersistenceContexts.class);
    private static final int BATCH_SIZE = 500;
    /** Without a limit, a loop that locks each of N entities would read N times N rows. {@link StaleWrites} covers the others. */
    private static final int MAX_RECENT = 32;

    private static final String SIZES = PersistenceContexts.class.getName();
    private static final String IN_DOUBT = SIZES + ".inDoubt";
    private static final Map<EntityPersister, Boolean> HAS_TABLE = Collections.synchronizedMap(new WeakHashMap<>());
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private PersistenceContexts() {}

    /** Advice that notes where the caller's entities end, and those of the security expression begin. */
    public static final class BeforeSecurity implements MethodInterceptor {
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
    public static void lockAcquired(Held lock, MethodInvocation call) {
        sessions().forEach(session -> StaleWrites.of(session).detectSnapshot());
        ((ProxyMethodInvocation) call).setUserAttribute(IN_DOUBT, refreshAll(lock, call));
    }

    /** A transaction manager or an aspect may have made the settings that a read before the method's transaction lacked. */
    public static void retryInTransaction(Held lock, MethodInvocation call) {
        if (((ProxyMethodInvocation) call).getUserAttribute(IN_DOUBT) instanceof Set<?> types && !types.isEmpty()) {
            warn(CallersTransaction.isActive() ? refreshAll(lock, call) : types);
        }
    }

    /**
     * Refreshes the entities that the calling thread has read.
     *
     * @throws org.springframework.dao.OptimisticLockingFailureException if an entity can't be refreshed without losing
     *     an update
     */
    public static void refresh(Held lock, MethodInvocation call) {
        warn(refreshAll(lock, call));
    }

    private static void warn(Set<?> types) {
        types.forEach(
                type -> StaleEntity.warn(
                        type.toString(),
                        "may be stale, since the lock can't repeat that read; its write is checked, but not a total computed from it"));
    }

    /** @return the types of the entities that remain in doubt */
    private static Set<String> refreshAll(Held lock, MethodInvocation call) {
        Set<String> inDoubt = new HashSet<>();
        sessions().forEach(session -> refresh(session, lock, call, inDoubt));
        return inDoubt;
    }

    private static void refresh(SessionImplementor session, Held lock, MethodInvocation call, Set<String> inDoubt) {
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
        writes.checkWhileHeld(lock, unrefreshed);
        List<EntityRefresh> entities = new ArrayList<>();
        for (int i = 0; i < managed.size(); i++) {
            if (i >= ofCaller - MAX_RECENT || named.contains(managed.get(i))) {
                entities.add(new EntityRefresh(
                        session, managed.get(i), lock, i < ofCaller ? SeenBy.CALLER : SeenBy.SECURITY));
            }
        }
        // A locking read may have returned a newer row than the transaction's snapshot has.
        entities.removeIf(entity -> writes.readsSnapshot() && entity.isLocked());
        if (!entities.isEmpty()) {
            inTransactionWithoutFlush(session, () -> {
                merge(session, entities, passed);
                writes.noteSchema();
            });
        }
        for (EntityRefresh entity : entities) {
            if (entity.isCurrent()) {
                writes.markRefreshed(entity.entity());
            } else if (hasTable(entity.persister())
                    && session.getPersistenceContextInternal().isEntryFor(entity.entity())) {
                inDoubt.add(entity.persister().getEntityName());
                if (!entity.isCompared()) {
                    writes.unseen().add(entity.entity());
                }
            }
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
                elementsOf(entry.getPersister(), entity).forEach(named::add);
            }
        }
        return named;
    }

    private static Stream<Object> elementsOf(EntityPersister type, Object owner) {
        return flatten(Arrays.stream(type.getValues(owner))
                .filter(Hibernate::isInitialized)
                .map(value -> value instanceof Map<?, ?> map ? map.values() : value)
                .filter(Collection.class::isInstance));
    }

    /** Loads nothing. */
    private static Stream<Object> flatten(Stream<Object> values) {
        return values.filter(Hibernate::isInitialized)
                .map(value -> value instanceof Object[] array ? Arrays.asList(array) : value)
                .flatMap(value -> value instanceof Collection<?> many ? many.stream() : Stream.of(value))
                .filter(value -> value != null && Hibernate.isInitialized(value))
                .map(Hibernate::unproxy);
    }

    /** An entity may only map the result of a native query. The mapping does not tell, so each type is tried. */
    private static boolean hasTable(EntityPersister type) {
        return HAS_TABLE.getOrDefault(type, true);
    }

    /** Reads that the application has not asked for must not fail it, as by a policy that needs a setting. */
    private static void attempt(
            SessionImplementor session,
            EntityPersister type,
            List<EntityRefresh> entities,
            Consumer<List<EntityRefresh>> reads) {
        // On PostgreSQL, a failed statement aborts the transaction. JTA permits no savepoint.
        boolean isPostgres = session.getJdbcServices().getDialect() instanceof PostgreSQLDialect;
        Savepoint savepoint = isPostgres && !isJta(session)
                ? session.doReturningWork(connection -> connection.getAutoCommit() ? null : connection.setSavepoint())
                : null;
        try {
            reads.accept(entities);
            HAS_TABLE.put(type, true);
        } catch (JDBCException | EntityNotFoundException | UnresolvableObjectException e) {
            if (savepoint != null) {
                session.doWork(connection -> connection.rollback(savepoint));
            }
            if (isRollbackOnly(session) || (e instanceof JDBCException failure && !isAboutStatement(failure))) {
                throw e;
            }
            if (!(e instanceof JDBCException) && entities.size() > 1) {
                // One row refers to a missing one, which says nothing about the others.
                entities.stream()
                        .filter(entity -> !entity.isCurrent())
                        .forEach(entity -> attempt(session, type, List.of(entity), reads));
                return;
            }
            boolean exists = !(e instanceof SQLGrammarException)
                    || (savepoint != null
                            && new TableVisibility(session).existsInAnySchema(type.getPropertySpaces()[0]));
            HAS_TABLE.putIfAbsent(type, exists);
            if (WARNED.add(type.getEntityName() + " " + e.getClass().getName())) {
                LOG.warn(
                        "{} can't be read by id, so a lock has not refreshed it: {}",
                        type.getEntityName(),
                        e.getMessage());
            }
        } finally {
            if (savepoint != null) {
                session.doWork(connection -> connection.releaseSavepoint(savepoint));
            }
        }
    }

    /** By the class of the SQLSTATE: invalid data, or an exception that a function has raised. A timeout or a lost connection fails the call. */
    private static boolean isAboutStatement(JDBCException failure) {
        return failure instanceof SQLGrammarException
                || String.valueOf(failure.getSQLState()).matches("(22|42|P0).*");
    }

    @SuppressWarnings("removal") // The options of findMultiple differ between Hibernate 7.1 and 7.4.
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
                .filter(entity -> hasTable(entity.persister()))
                .collect(Collectors.groupingBy(EntityRefresh::persister, LinkedHashMap::new, Collectors.toList()));
        List<EntityRefresh> deleted = new ArrayList<>();
        TableVisibility visibility = new TableVisibility(session);
        byType.forEach((type, batch) -> attempt(session, type, batch, entities -> {
            try (SessionImplementor reader = openReader(session)) {
                List<?> rows = read(reader, type, entities);
                for (int i = 0; i < rows.size(); i++) {
                    if (rows.get(i) != null) {
                        entities.get(i).copyFrom(Hibernate.unproxy(rows.get(i)), reader, visibility);
                    } else if (entities.get(i).isDeleted(visibility)) {
                        deleted.add(entities.get(i));
                    }
                }
            }
        }));
        if (deleted.isEmpty()) {
            return;
        }
        // A collection that was not reloaded still has a deleted element, and a cascade would insert it again.
        Set<Object> used = identitySet();
        used.addAll(passed);
        all.stream()
                .filter(owner -> !owner.isCurrent() && !deleted.contains(owner))
                .flatMap(owner -> elementsOf(owner.persister(), owner.entity()))
                .forEach(used::add);
        deleted.forEach(entity -> entity.requireUnused(used));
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
        if (TransactionSynchronizationManager.isActualTransactionActive() && !CallersTransaction.isActive()) {
            // The transaction has completed. Its listeners can write only in a new one, which has its own context.
            return List.of();
        }
        return boundSessions().stream()
                .filter(session -> !isRollbackOnly(session))
                .toList();
    }

    static List<SessionImplementor> boundSessions() {
        List<SessionImplementor> sessions = new ArrayList<>();
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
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

    /** Shares only the connection, if it can. A session that shares the transaction would mark it for rollback when a read fails. */
    static SessionImplementor openReader(SessionImplementor session) {
        if (isJta(session) || !session.isTransactionInProgress()) {
            return openLockingReader(session);
        }
        return openReader(
                session,
                ((SessionFactory) session.getFactory())
                        .withOptions()
                        .tenantIdentifier(session.getTenantIdentifierValue())
                        .connection(session.getJdbcCoordinator()
                                .getLogicalConnection()
                                .getPhysicalConnection()));
    }

    static SessionImplementor openLockingReader(SessionImplementor session) {
        return openReader(session, session.sessionWithOptions().connection());
    }

    private static SessionImplementor openReader(SessionImplementor session, SessionBuilder builder) {
        UnaryOperator<String> inspector = SessionStatements.applicationsInspector(session.getFactory())::inspect;
        return asReader(builder.statementInspector(inspector).openSession());
    }

    private static SessionImplementor asReader(Session reader) {
        reader.setHibernateFlushMode(FlushMode.MANUAL);
        reader.setCacheMode(CacheMode.IGNORE);
        reader.setFetchBatchSize(BATCH_SIZE);
        SessionStatements.setFilters((SessionImplementor) reader, Map.of());
        return (SessionImplementor) reader;
    }

    /** Such a transaction loses no update, and its database may reject further queries. */
    private static boolean isRollbackOnly(SessionImplementor session) {
        return session.isTransactionInProgress() && session.accessTransaction().getRollbackOnly();
    }

    static boolean isJta(SessionImplementor session) {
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
