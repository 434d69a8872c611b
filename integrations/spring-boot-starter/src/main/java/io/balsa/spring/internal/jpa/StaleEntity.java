package io.balsa.spring.internal.jpa;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Uninterrupted;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/** Confirms and describes an entity whose write would lose an update. */
final class StaleEntity {
    private static final Log LOG = Log.of(StaleEntity.class);
    private static final long SECOND_READ_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private StaleEntity() {}

    /** Logs a doubt about a type or an attribute, once. */
    static void warn(String subject, String doubt) {
        if (WARNED.add(subject + doubt)) {
            LOG.warn(
                    "{} was read before a lock, and {}; read it inside the locked method, in a transaction that begins there,"
                            + " and give the entity a @Version that every update increments",
                    subject,
                    doubt);
        }
    }

    /** Reads outside the transaction. The pool may have no connection for that, so the wait is bounded, and the conflict then stands. */
    static boolean isRefutedBy(Callable<Boolean> committedRead) {
        FutureTask<Boolean> read = new FutureTask<>(committedRead);
        ApplicationThreads.shared().execute(read);
        try {
            return Uninterrupted.get(read, SECOND_READ_NANOS);
        } catch (ExecutionException | TimeoutException e) {
            read.cancel(false);
            LOG.debug("can't read the committed row of an entity", e);
            return false;
        }
    }

    static RuntimeException failure(String type, Object id, String lock, String cause) {
        return new ObjectOptimisticLockingFailureException(
                type,
                id,
                type + " with id " + id + " was read before lock '" + lock + "' was acquired, and " + cause
                        + "; pass its id, and read and change the entity inside the locked method, in a transaction that begins there"
                        + "; if the change is your own bulk update, read the entity after that update",
                null);
    }
}
