package io.balsa.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.RollbackException;
import java.util.Objects;
import org.hibernate.FlushMode;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Runs the flush of a JPA commit ahead of that commit, and fails as the commit would have. Loaded only if the
 * application has JPA.
 */
public final class CommitFlush {
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Session", CommitFlush.class.getClassLoader());

    private CommitFlush() {}

    /** Does nothing unless the commit of this transaction would flush. */
    public static void run(PlatformTransactionManager manager, TransactionExecution transaction) {
        if (manager instanceof ResourceTransactionManager resources
                && TransactionSynchronizationManager.getResource(resources.getResourceFactory())
                        instanceof EntityManagerHolder holder
                && transaction instanceof TransactionStatus status
                && !status.isRollbackOnly()
                && !(HAS_HIBERNATE && HibernateSessions.flushesManually(holder.getEntityManager()))) {
            if (manager instanceof JpaTransactionManager jpa) {
                flush(jpa, holder.getEntityManager(), status);
            } else {
                // HibernateTransactionManager translates the failures of a flush and of a commit alike.
                status.flush();
            }
        }
    }

    /**
     * A JPA commit wraps each failure in a {@link RollbackException}, which a flush does not. So one that Spring can't
     * translate, such as a violation of Bean Validation, reaches the caller as a {@link TransactionSystemException}.
     */
    private static void flush(JpaTransactionManager manager, EntityManager entities, TransactionStatus status) {
        try {
            entities.flush();
        } catch (RuntimeException thrown) {
            RuntimeException failure = causeInCommit(thrown);
            DataAccessException translated = manager.getJpaDialect().translateExceptionIfPossible(failure);
            if (translated != null || (HAS_HIBERNATE && HibernateSessions.isNative(entities))) {
                throw Objects.requireNonNullElse(translated, failure);
            }
            TransactionSystemException wrapped =
                    new TransactionSystemException("Could not commit JPA transaction", new RollbackException(failure));
            if (!manager.isRollbackOnCommitFailure()) {
                // Spring expects this type only from the commit itself, so it leaves out these two steps.
                rollBack(entities, wrapped);
                manager.getTransactionExecutionListeners().forEach(listener -> listener.afterCommit(status, wrapped));
            }
            throw wrapped;
        }
    }

    /** EclipseLink wraps its own exceptions in a flush, but not in a commit. */
    private static RuntimeException causeInCommit(RuntimeException failure) {
        return failure.getClass() == PersistenceException.class
                        && failure.getCause() instanceof RuntimeException cause
                        && cause.getClass().getName().startsWith("org.eclipse.persistence.")
                ? cause
                : failure;
    }

    private static void rollBack(EntityManager entities, RuntimeException reason) {
        try {
            entities.getTransaction().rollback();
        } catch (RuntimeException failure) {
            reason.addSuppressed(failure);
        }
    }

    /** Loaded only if the application has Hibernate. */
    private static final class HibernateSessions {
        /** Spring sets this mode for a read-only transaction. */
        static boolean flushesManually(EntityManager entities) {
            return entities.getDelegate() instanceof SessionImplementor session
                    && session.getHibernateFlushMode() == FlushMode.MANUAL;
        }

        /** Whether its factory was built without JPA, so that a commit wraps no failure. */
        static boolean isNative(EntityManager entities) {
            return entities.getDelegate() instanceof SessionImplementor session
                    && !session.getFactory().getSessionFactoryOptions().isJpaBootstrap();
        }
    }
}
