package io.balsa.spring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.SessionImplementor;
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
    private static final int BATCH_SIZE = 500;

    private PersistenceContexts() {}

    /** Refreshes, and prepares for a transaction that has begun before the lock. */
    static void lockAcquired(String lock, Object[] arguments) {
        sessions().forEach(session -> SnapshotWrites.checkIfNeeded(session, lock));
        refresh(lock, arguments);
    }

    /** @throws org.springframework.dao.OptimisticLockingFailureException if an entity can't be refreshed without losing an update */
    static void refresh(String lock, Object[] arguments) {
        for (SessionImplementor session : sessions()) {
            // A locking read may have returned a newer row than the transaction's snapshot has.
            boolean readsSnapshot = SnapshotWrites.areChecked(session);
            List<EntityRefresh> entities = EntityRefresh.all(session, lock).stream()
                    .filter(entity -> !(readsSnapshot && entity.isLocked()))
                    .toList();
            if (entities.isEmpty()) {
                continue;
            }
            if (CallersTransaction.isActive()
                    || session.isTransactionInProgress()
                    // A commit would close the caller's cursor.
                    || session.getJdbcCoordinator()
                            .getLogicalConnection()
                            .getResourceRegistry()
                            .hasRegisteredResources()
                    || session.getTransactionCoordinator()
                            .getTransactionCoordinatorBuilder()
                            .isJta()) {
                refresh(session, entities, arguments);
            } else {
                inTransactionWithoutFlush(session, () -> refresh(session, entities, arguments));
            }
        }
    }

    private static void refresh(SessionImplementor session, List<EntityRefresh> all, Object[] arguments) {
        Map<Class<?>, List<EntityRefresh>> byType = all.stream()
                .collect(Collectors.groupingBy(EntityRefresh::type, LinkedHashMap::new, Collectors.toList()));
        List<EntityRefresh> deleted = new ArrayList<>();
        List<EntityRefresh> existing = new ArrayList<>();
        try (SessionImplementor reader = openReader(session)) {
            byType.forEach((type, entities) -> {
                List<?> rows = reader.byMultipleIds(type)
                        .withBatchSize(BATCH_SIZE)
                        .multiLoad(entities.stream().map(EntityRefresh::id).toList());
                for (int i = 0; i < rows.size(); i++) {
                    if (rows.get(i) == null) {
                        deleted.add(entities.get(i));
                    } else {
                        entities.get(i).copyFrom(Hibernate.unproxy(rows.get(i)), reader);
                        existing.add(entities.get(i));
                    }
                }
            });
        }
        if (!deleted.isEmpty()) {
            List<Object> passed = Arrays.stream(arguments)
                    .filter(Hibernate::isInitialized)
                    .flatMap(argument -> argument instanceof Collection<?> many ? many.stream() : Stream.of(argument))
                    .filter(Hibernate::isInitialized)
                    .map(Hibernate::unproxy)
                    .toList();
            deleted.forEach(entity -> entity.requireUnused(passed));
            deleted.forEach(EntityRefresh::detach);
            existing.forEach(EntityRefresh::requireManaged);
        }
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

    static SessionImplementor openReader(SessionImplementor session) {
        SessionImplementor reader =
                (SessionImplementor) session.sessionWithOptions().connection().openSession();
        reader.setHibernateFlushMode(FlushMode.MANUAL);
        reader.setCacheMode(CacheMode.IGNORE);
        reader.setFetchBatchSize(BATCH_SIZE);
        return reader;
    }

    /** Such a transaction loses no update, and its database may reject further queries. */
    private static boolean isRollbackOnly(SessionImplementor session) {
        return session.isTransactionInProgress() && session.accessTransaction().getRollbackOnly();
    }

    /** PostgreSQL reads large objects only in a transaction. */
    private static void inTransactionWithoutFlush(SessionImplementor session, Runnable reads) {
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
