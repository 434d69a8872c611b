package io.balsa.lock;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Campaigns in one election. It has its own locks and threads, so its leadership can outlive other campaigns of this process.
 * Thread-safe.
 */
final class Candidacy implements AutoCloseable {
    private static final Duration FOR_EVER = Duration.ofSeconds(Long.MAX_VALUE);

    /** The pause after a campaign that failed because the cluster can't be reached. */
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * A cluster with a majority answers earlier. A cluster without a majority, as when all its nodes stop together, does not
     * answer at all.
     */
    private static final Duration LONGEST_RELEASE = Duration.ofSeconds(1);

    private final Session session;
    private final String election;
    private final Duration ttl;
    private final NativeBackend backend;
    private final LeaseTimer timer;
    private final LeasingLock locks;
    private volatile boolean closed;

    /** @param givenTimer threads and clock for tests; empty to create them */
    Candidacy(Session session, String election, String candidate, Duration ttl, Optional<LeaseTimer> givenTimer) {
        this.session = session;
        this.election = election;
        this.ttl = ttl;
        this.backend = new NativeBackend(
                session, NativeBackend.Grant.EXCLUSIVE, (key, duration) -> LockRequest.exclusive(key, duration)
                        .showing(candidate));
        this.timer = givenTimer.orElseGet(() -> LeaseThreads.of(backend));
        this.locks = new LeasingLock(backend, LockOptions.renewing(), timer);
    }

    LeaseTimer timer() {
        return timer;
    }

    /** Stops the leader's work before the session is closed; see {@link SessionWork#stop}. */
    void beforeSessionClose(SessionWork.Kind kind, Supplier<CompletableFuture<?>> stop, BooleanSupplier isOfCaller) {
        backend.beforeSessionClose(kind, stop, isOfCaller);
    }

    /** See {@link LeaderElection#campaign}. */
    CompletableFuture<LockLease> campaign() {
        LeaseFuture<LockLease> leadership = LeaseFuture.untilCancelled();
        campaign(leadership);
        return leadership;
    }

    // Each continuation passes its failure to the future that it completes.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void campaign(LeaseFuture<LockLease> leadership) {
        if (leadership.isComplete()) {
            return;
        }
        // Fails if the locks were closed meanwhile.
        CompletableFuture<Optional<LockLease>> asked =
                Futures.begin(() -> locks.tryAcquireAsync(election, ttl, FOR_EVER));
        leadership.onDone(() -> asked.cancel(false));
        asked.whenComplete((lease, failure) -> {
            if (failure != null) {
                failed(leadership, Futures.unwrap(failure));
            } else if (lease.isEmpty()) {
                campaign(leadership);
            } else {
                Runnable deliver = () -> {
                    if (!leadership.complete(lease.get())) {
                        lease.get().releaseAsync();
                    }
                };
                leadership.offer(election, deliver, lease.get()::releaseAsync, () -> campaign(leadership));
            }
        });
    }

    private void failed(LeaseFuture<LockLease> leadership, Throwable failure) {
        boolean mayPass = failure instanceof RequestException && !(failure instanceof InvalidRequestException);
        if (closed || !mayPass || session.state() == SessionState.CLOSED) {
            leadership.completeExceptionally(failure);
        } else {
            timer.schedule(AGAIN_NANOS, () -> campaign(leadership));
        }
    }

    /** Ends the campaigns and releases the leadership. Waits at most {@link #LONGEST_RELEASE} for the answer. */
    @Override
    public void close() {
        closed = true;
        locks.close(LONGEST_RELEASE);
    }
}
