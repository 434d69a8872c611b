package io.balsa.transaction.saga;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The lock by which others know that a runner lives. If it is lost, others take the sagas of the runner, and the runner goes on with another lock under
 * another name. Thread-safe.
 */
final class RunnerLock {
    private static final Log LOG = Log.of(RunnerLock.class);
    private static final int RENEWALS_PER_TTL = 3;
    private static final long RETRY_MILLIS = 1_000;

    private final Session session;
    private final Duration ttl;
    private final SagaTimer timer;
    private final Runnable onAcquired;
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    private final DenialWarning denial = new DenialWarning(LOG);
    private volatile Optional<LockGrant> grant = Optional.empty();

    /**
     * @param timer calls short tasks
     * @param onAcquired called on a thread of the session, so it must not block
     */
    RunnerLock(Session session, Duration ttl, SagaTimer timer, Runnable onAcquired) {
        this.session = session;
        this.ttl = ttl;
        this.timer = timer;
        this.onAcquired = onAcquired;
    }

    /** Completed when the first lock is acquired, or can't be for now. */
    CompletableFuture<Void> firstAttempt() {
        return firstAttempt;
    }

    /** Whether this is the present lock, as far as is known. After a pause, only the cluster knows whether it is still held. */
    boolean isPresent(LockId lock) {
        return grant.filter(present -> present.id().equals(lock)).isPresent();
    }

    /** The lock, if it is certainly still held. */
    Optional<LockGrant> held() {
        return grant.filter(held -> !held.remaining(SessionMachines.of(session)).isZero()
                && !session.remaining(held.id()).isZero());
    }

    /** Acquires a lock of its own, and keeps one from then on. */
    void acquire() {
        String name =
                SagaKeys.lockOf(Long.toHexString(ThreadLocalRandom.current().nextLong()));
        Future<?> unused = session.locks()
                .acquireAsync(LockRequest.exclusive(name, ttl)
                        .showing(session.options().clientName()))
                .whenComplete((acquired, failure) -> {
                    grant = failure == null ? acquired : Optional.empty();
                    if (failure != null || acquired.isEmpty()) {
                        LOG.warn("sagas can't go on yet, since their lock can't be acquired", failure);
                        schedule(this::acquire, RETRY_MILLIS);
                        firstAttempt.complete(null);
                        return;
                    }
                    scheduleRenewal(acquired.get());
                    firstAttempt.complete(null);
                    onAcquired.run();
                });
    }

    private void renew() {
        Optional<LockGrant> present = grant;
        if (present.isEmpty()) {
            return; // released
        }
        Future<?> unused = session.locks().renewAsync(present.get().id(), ttl).whenComplete((renewed, failure) -> {
            denial.note("the sagas of this process will stop, since their lock can't be renewed", failure);
            if (failure == null && renewed.isEmpty()) {
                LOG.warn("the lock of the sagas of this process was lost; others may go on with them");
                acquire();
                return;
            }
            // After a failure, the cluster may still know the lock.
            if (failure == null) {
                grant = renewed;
                scheduleRenewal(renewed.get());
            } else {
                schedule(this::renew, ttl.toMillis() / RENEWALS_PER_TTL);
            }
        });
    }

    /** A slow response has already used a part of the TTL. */
    private void scheduleRenewal(LockGrant held) {
        long usedMillis = ttl.minus(held.remaining(SessionMachines.of(session))).toMillis();
        schedule(this::renew, ttl.toMillis() / RENEWALS_PER_TTL - usedMillis);
    }

    private void schedule(Runnable task, long delayMillis) {
        try {
            timer.schedule(task, delayMillis);
        } catch (RejectedExecutionException closed) {
            release();
        }
    }

    /** Releases the lock, so that others take the sagas at once. */
    void release() {
        Optional<LockGrant> last = grant;
        grant = Optional.empty();
        if (last.isPresent()) {
            Future<?> unused = session.locks().releaseAsync(last.get().id());
        }
    }
}
