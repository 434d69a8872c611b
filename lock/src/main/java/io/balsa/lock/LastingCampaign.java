package io.balsa.lock;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SessionWork.Kind;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Campaigns in an election, and again after each leadership, until it is closed. Thread-safe. */
// No caller waits for these futures. A lock that can't be released ends with its TTL.
@SuppressWarnings("FutureReturnValueIgnored")
final class LastingCampaign implements Registration {
    private static final Log LOG = Log.of(LastingCampaign.class);

    /**
     * The pause after a leadership that was shorter than this, or whose work could not begin. Other candidates get a chance, and
     * a listener that always resigns at once does not overload the cluster.
     */
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String election;
    private final Candidacy candidacy;
    private final LeadershipListener listener;
    private final LeaseTimer timer;
    private final Consumer<LastingCampaign> onEnd;
    /** Completed when the listener gets no more calls and the lock is released. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The thread that calls the listener now, or null. */
    private volatile Thread telling;

    // Guarded by this.
    private CompletableFuture<LockLease> standing;
    private Leadership present;
    private boolean closed;
    private boolean isSessionClosing;
    private boolean hasFailed;

    /**
     * Creates a campaign, which {@link #stand} starts.
     *
     * @param candidacy closed when the campaign ends
     * @param onEnd called when the listener gets no more calls and the lock is released
     */
    LastingCampaign(
            String election, Candidacy candidacy, LeadershipListener listener, Consumer<LastingCampaign> onEnd) {
        this.election = election;
        this.candidacy = candidacy;
        this.listener = listener;
        this.timer = candidacy.timer();
        this.onEnd = onEnd;
        for (Kind kind : List.of(Kind.LEADERSHIP_GRACE, Kind.LEADERSHIP)) {
            candidacy.beforeSessionClose(kind, () -> stopForSessionClose(kind), this::isListenersThread);
        }
    }

    /** The campaign itself fails once the session is closed, and its listener hears that. */
    private CompletableFuture<?> stopForSessionClose(Kind kind) {
        Leadership leadership;
        synchronized (this) {
            isSessionClosing = true;
            leadership = present;
        }
        if (leadership == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> grace = leadership.endForClose(false);
        return kind == Kind.LEADERSHIP_GRACE ? grace : unlessOwn(leadership.stopped());
    }

    /** Notes that the listener has had its time to stop, so that the session's close does not wait for it again. */
    void stopWaiting() {
        Leadership leadership;
        synchronized (this) {
            leadership = present;
        }
        if (leadership != null) {
            leadership.stopped().complete(null);
        }
    }

    /** Enters the election. */
    void stand() {
        synchronized (this) {
            if (closed) {
                return;
            }
        }
        CompletableFuture<LockLease> asked = candidacy.campaign();
        boolean isTooLate;
        synchronized (this) {
            standing = asked;
            isTooLate = closed;
        }
        if (isTooLate) {
            asked.cancel(false);
        }
        asked.whenCompleteAsync(
                (lease, failure) -> {
                    if (failure == null) {
                        lead(new Leadership(lease));
                    } else {
                        failed(failure);
                    }
                },
                timer.callers());
    }

    private void failed(Throwable failure) {
        synchronized (this) {
            if (!end()) {
                return;
            }
            hasFailed = true;
        }
        RequestException cause = causeOf(Futures.unwrap(failure));
        LOG.warn("the campaign in election '{}' is over: {}", election, cause.getMessage());
        telling = Thread.currentThread();
        try {
            listener.onEnd(cause);
        } finally {
            telling = null;
            finish();
        }
    }

    private static RequestException causeOf(Throwable failure) {
        if (failure instanceof RequestException request) {
            return request;
        }
        InvalidRequestException invalid = new InvalidRequestException(String.valueOf(failure.getMessage()));
        invalid.initCause(failure);
        return invalid;
    }

    private void lead(Leadership leadership) {
        long beganNanos = timer.nanoTime();
        synchronized (this) {
            present = leadership;
            if (closed || isSessionClosing) {
                leadership.resign();
            }
        }
        leadership.begin();
        telling = Thread.currentThread();
        boolean canWork = leadership.tell(listener);
        telling = null;
        if (!canWork) {
            leadership.resign();
        }
        leadership
                .over()
                .whenCompleteAsync((over, failure) -> deposed(leadership, canWork, beganNanos), timer.callers());
    }

    private void deposed(Leadership leadership, boolean canWork, long beganNanos) {
        telling = Thread.currentThread();
        try {
            if (leadership.wasTold()) {
                listener.onDeposed();
            }
        } catch (RuntimeException | Error defect) {
            LOG.error("a listener of election '{}' failed when its leadership was over", election, defect);
        } finally {
            telling = null;
        }
        boolean isClosed;
        boolean endsWithSession;
        synchronized (this) {
            present = null;
            isClosed = closed;
            endsWithSession = isSessionClosing;
        }
        leadership.stopped().complete(null);
        // The work has ended, so release the lock now. The next leader starts at once.
        if (isClosed) {
            finish();
            return;
        }
        if (endsWithSession) {
            // A release of its own would delay the close while the cluster is unavailable.
            leadership.lease.onLost(this::stand);
            return;
        }
        leadership.letGo();
        if (canWork && timer.elapsedNanos(beganNanos, timer.nanoTime()) >= AGAIN_NANOS) {
            stand();
        } else {
            timer.schedule(AGAIN_NANOS, this::stand);
        }
    }

    private synchronized boolean end() {
        boolean isFirst = !closed;
        closed = true;
        return isFirst;
    }

    private void finish() {
        candidacy.close();
        onEnd.accept(this);
        ended.complete(null);
    }

    @Override
    public void close() {
        if (!end()) {
            return;
        }
        CompletableFuture<LockLease> asked;
        Leadership leadership;
        synchronized (this) {
            asked = standing;
            leadership = present;
        }
        if (asked != null) {
            asked.cancel(false);
        }
        if (leadership == null) {
            finish();
        } else {
            leadership.endForClose(true);
        }
    }

    /** Follows {@link #close}. Completed when no virtual thread of the leader is in its grace period any more. */
    CompletableFuture<Void> grace() {
        Leadership leadership;
        synchronized (this) {
            leadership = present;
        }
        return leadership == null ? CompletableFuture.completedFuture(null) : leadership.endForClose(true);
    }

    /**
     * Completed when the listener has stopped the leader's work and the lock is released. A listener without a valid
     * lease is not awaited: that would keep no other leader out, and the listener may itself wait for the close, as in
     * {@code System.exit}.
     */
    synchronized CompletableFuture<?> ended() {
        if (hasFailed) {
            return CompletableFuture.completedFuture(null);
        }
        return unlessOwn(present == null ? ended : CompletableFuture.anyOf(ended, present.lost()));
    }

    /** The listener's own thread gets a completed future, because it can't wait for itself. */
    private CompletableFuture<?> unlessOwn(CompletableFuture<?> end) {
        return isListenersThread() ? CompletableFuture.completedFuture(null) : end;
    }

    private boolean isListenersThread() {
        return telling == Thread.currentThread();
    }
}
