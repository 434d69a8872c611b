package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Opens the next session at the cluster when the present one is lost, for one {@link Engine}.
 *
 * <p>Requests get the next session only when its services are registered again and the lost session has ended at the cluster
 * too. A cluster without a leader may keep a session for longer than its client does. Because of this order, services move
 * to the next session without a gap, and no command of the lost session is applied after a command of the next one.
 *
 * <p>Owned by the loop. The public methods may be called from any thread.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SessionSuccession {
    private static final Log LOG = Log.of(SessionSuccession.class);
    private static final Backoff ATTEMPTS = Backoff.ofMillis(50, 5_000);
    /** Before the first session the delays stay short, since the application waits for its cluster to start. */
    private static final Backoff FIRST_ATTEMPTS = Backoff.ofMillis(50, 500);

    private static final long REMIND_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String UNDER_WAY = "the attempt is under way";

    private final Engine engine;
    private final Loop loop;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final SeenLog seen;
    private final SessionOpener opener;
    private final UnaryOperator<String> explanation;
    private final StateListeners listeners;
    private BiFunction<ClusterSession, Set<Long>, CompletableFuture<?>> restore;

    /** The session that requests use. */
    private volatile ClusterSession present;

    private String failure = UNDER_WAY;
    /** Whether the last attempt failed since the cluster refuses the user of this client. */
    private boolean isDenied;

    private final DenialWarning denial = new DenialWarning(LOG);
    /** The time for the next log message that there is no first session yet. */
    private long nextReminderNanos;

    private boolean hasLoggedWait;

    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private boolean opening;

    /** Changes with each repair, after which earlier attempts must not go on. */
    private int epoch;
    /** Whether the next session opens after the listeners of the loss. */
    private boolean awaitsListeners;

    private boolean closed;
    private long presentSinceNanos;
    /** The number of failed attempts in a row. A session that ended before its time to live counts too. */
    private int failures;
    // Used only by the attempt that is under way.
    /** The session that was opened after the present one and is not in use yet; or null. */
    private ClusterSession next;

    /** Sessions that are lost here and still exist at the cluster. */
    private final Set<ClusterSession> survivors = new LinkedHashSet<>();

    /** A request that needs an open session. */
    public interface Waiter {
        /** Called with an open session. */
        void opened(ClusterSession session);

        /** Whether it still needs a session. Once false, it stays false. */
        boolean isWaiting();

        /** Called when no session can be opened soon. The request fails with {@link #notOpened}. */
        void givenUp();
    }

    /**
     * @param first the open session, or {@link SessionOpener#notYet}
     * @param explanation adds details to the reason why no session could be opened
     */
    SessionSuccession(Engine engine, SessionOpener.Opened first, UnaryOperator<String> explanation) {
        this.engine = engine;
        this.loop = engine.loop();
        this.options = engine.options();
        this.runtime = engine.runtime();
        this.seen = engine.seen();
        this.opener = new SessionOpener(engine.proposer(), options, runtime, options.requestTimeout());
        this.listeners = engine.listeners();
        this.explanation = explanation;
        presentSinceNanos = runtime.nanoTime();
        nextReminderNanos = presentSinceNanos;
        seen.seen(first.index());
        seen.learn(first.generation());
        present = sessionOf(first);
        if (!wasOpen()) {
            present.liveness().expired();
        }
    }

    /**
     * Keeps the first session alive. If there is none, {@link #reopen} opens it.
     *
     * @param restoration registers the services again in a new session. It also gets the ids of lost sessions that still exist at the cluster
     */
    void start(BiFunction<ClusterSession, Set<Long>, CompletableFuture<?>> restoration) {
        restore = restoration;
        present.liveness().start();
    }

    private ClusterSession sessionOf(SessionOpener.Opened opened) {
        return new ClusterSession(engine, opened, this::stateChanged);
    }

    /** The session that requests use. It may have ended. */
    public ClusterSession present() {
        return present;
    }

    /** Whether there was an open session, even if it has ended. */
    public boolean wasOpen() {
        return present.wasOpened();
    }

    /**
     * Gives an open session to a request, at once or when the next one is open. Does nothing after {@link #close}. A request
     * that gives up calls {@link #forget}.
     */
    public void whenOpen(Waiter waiter) {
        loop.run(() -> {
            if (!present.isOver()) {
                waiter.opened(present);
            } else if (addWaiting(waiter)) {
                reopen();
                if (isDenied) {
                    waiter.givenUp();
                }
            }
        });
    }

    /**
     * Like {@link #whenOpen}, for a request that was interrupted by the loss of its session. The listeners are called first,
     * and may close the session.
     */
    public void whenOpenAgain(Waiter waiter) {
        loop.run(() -> {
            if (addWaiting(waiter)) {
                reopenAfterListeners();
            }
        });
    }

    private boolean addWaiting(Waiter waiter) {
        if (closed || !waiter.isWaiting()) {
            return false;
        }
        waiting.add(waiter);
        return true;
    }

    /** Removes a request that has given up. Otherwise its data would stay in memory until a session is open, perhaps for days. */
    public void forget(Waiter waiter) {
        loop.run(() -> waiting.remove(waiter));
    }

    /** Counts the requests that wait for a session. */
    public CompletableFuture<Integer> waiting() {
        return loop.call(() -> CompletableFuture.completedFuture(waiting.size()));
    }

    private void serveWaiting() {
        List<Waiter> served = List.copyOf(waiting);
        waiting.clear();
        served.forEach(this::whenOpen);
    }

    /** Opens the next session if the current one has ended, unless an attempt is in progress. */
    void reopen() {
        if (!present.isOver()) {
            serveWaiting();
        } else if (!closed && !opening) {
            opening = true;
            if (runtime.nanoTime() - presentSinceNanos >= Durations.toNanos(options.ttl())) {
                failures = 0;
            }
            attemptAfterPause(0);
        }
    }

    /** Starts over with whatever a failed task may have interrupted; see {@link Loop#onFailure}. */
    void repair() {
        epoch++;
        opening = false;
        awaitsListeners = false;
        if (next != null) {
            next.repair();
        }
        present.repair();
        if (!waiting.isEmpty() || (!wasOpen() && !engine.opensOnDemand())) {
            reopen();
        }
    }

    /** Ends the sessions here, since another generation of the cluster has replaced theirs. */
    void endWithTheirCluster() {
        present.endedWithItsCluster();
        if (next != null) {
            next.endedWithItsCluster();
        }
    }

    /** The failure of a request that found no open session before its timeout. Only in the loop. */
    public RequestException notOpened(String what) {
        if (isDenied) {
            return new AccessDeniedException(what + " was not sent: " + reason());
        }
        if (!wasOpen()) {
            NotAppliedException cause = new NotAppliedException("the cluster has not answered yet: " + reason());
            // The cause is for requests of several steps, which add their own name to it.
            return Wire.withCause(
                    new NotAppliedException(what + " was not sent: " + cause.getMessage()
                            + "; it is safe to try again; the session opens as soon as the cluster answers"),
                    cause);
        }
        return new NotAppliedException(what + " was not sent: session " + present.id()
                + " is lost, and no other could be opened yet: " + reason()
                + "; it is safe to try again; the session goes on as soon as the cluster answers");
    }

    /** Why the last attempt failed, with the details that the owner of the client knows now. */
    private String reason() {
        return explanation.apply(failure);
    }

    // ---- the way to the next session -------------------------------------------------------------------------------

    /**
     * Begins an attempt to open a session: the first at once, later ones after growing pauses.
     *
     * @param spentNanos the duration of the last attempt, which counts as part of the pause
     */
    private void attemptAfterPause(long spentNanos) {
        int failed = failures++;
        if (failed == 0) {
            attempt();
            return;
        }
        long delayNanos = (wasOpen() ? ATTEMPTS : FIRST_ATTEMPTS).delayNanos(failed);
        long restNanos = Math.max(ATTEMPTS.firstNanos(), delayNanos - spentNanos);
        // A random time from half of the delay to all of it, so that clients do not return all at once.
        int current = epoch;
        loop.schedule(restNanos / 2 + restNanos * (runtime.nonce(1)[0] & 0xff) / 512, () -> {
            if (epoch == current) {
                attempt();
            }
        });
    }

    private void attempt() {
        long beganNanos = runtime.nanoTime();
        int current = epoch;
        CompletableFuture<ClusterSession> ready = openNext()
                .thenCompose(session -> restore.apply(session, idsOfSurvivors())
                        .thenCompose(restored -> endSurvivors())
                        .thenApply(ended -> session));
        loop.follow(ready, (session, cause) -> {
            if (epoch != current) {
                return;
            }
            if (wasOpen() && !closed) {
                denial.note("no session can follow the lost one", cause);
            }
            if (cause == null) {
                isDenied = false;
                if (activate(session)) {
                    serveWaiting();
                    return;
                }
            } else {
                failed(cause);
            }
            if (isDenied) {
                List.copyOf(waiting).forEach(Waiter::givenUp);
            }
            if (!closed) {
                attemptAfterPause(runtime.nanoTime() - beganNanos);
            }
        });
    }

    private void failed(Throwable cause) {
        failure = Failures.reason(cause);
        isDenied = Failures.unwrap(cause) instanceof AccessDeniedException;
        if (wasOpen()) {
            LOG.debug("no session could be opened after session {} yet: {}", present.id(), failure);
        } else if (!closed && !isDenied && runtime.nanoTime() - presentSinceNanos < WarningGrace.NANOS) {
            if (!hasLoggedWait) {
                hasLoggedWait = true;
                LOG.info("{}; the application goes on, and its session opens as soon as the cluster answers", reason());
            }
        } else if (!closed && runtime.nanoTime() - nextReminderNanos >= 0) {
            nextReminderNanos = runtime.nanoTime() + REMIND_NANOS;
            LOG.warn(
                    "{}; the application goes on, and its session opens as soon as the cluster {}",
                    reason(),
                    isDenied ? "accepts it" : "answers");
        }
    }

    /** The very first attempt has half of the request timeout. So requests that wait for it can report why it failed. */
    private SessionOpener presentOpener() {
        return wasOpen() || !failure.equals(UNDER_WAY)
                ? opener
                : new SessionOpener(
                        engine.proposer(),
                        options,
                        runtime,
                        Durations.atLeastOneMilli(options.requestTimeout().dividedBy(2)));
    }

    /**
     * Opens the next session. The first request has the nonce of the last session. If that session still exists at the
     * cluster, the cluster returns it, and another one is opened beside it.
     */
    private CompletableFuture<ClusterSession> openNext() {
        ClusterSession last = next == null ? present : next;
        if (!last.isOver()) {
            // An earlier attempt has opened it and failed after that.
            return CompletableFuture.completedFuture(last);
        }
        SeenLog.Before before = seen.before();
        int current = epoch;
        return loop.adopt(presentOpener().open(last.nonce()))
                .thenCompose(found -> {
                    if (found.id() != last.id()) {
                        return CompletableFuture.completedFuture(found);
                    }
                    survivors.add(last);
                    return loop.adopt(opener.open());
                })
                .thenApply(found -> {
                    if (epoch != current) {
                        // The attempt that has replaced this one finds the same session.
                        throw new NotAppliedException(Engine.REPAIRED);
                    }
                    seen.confirm(found.generation(), before);
                    seen.applied(found.index(), before);
                    ClusterSession session = sessionOf(found);
                    session.liveness().start();
                    next = session;
                    if (closed) {
                        // Opened while the application closed the session.
                        end(session, true);
                        throw new NotAppliedException("the session was closed");
                    }
                    return session;
                });
    }

    private Set<Long> idsOfSurvivors() {
        return survivors.stream().map(ClusterSession::id).collect(Collectors.toSet());
    }

    private CompletableFuture<?> endSurvivors() {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        for (ClusterSession session : List.copyOf(survivors)) {
            ends.add(session.closeAtCluster());
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).thenRun(survivors::clear);
    }

    private boolean activate(ClusterSession session) {
        SessionState state = session.liveness().state();
        if (closed || state.isFinal()) {
            return false;
        }
        if (wasOpen()) {
            LOG.info("session {} follows session {}", session.id(), present.id());
        } else {
            LOG.info("session {} is open", session.id());
        }
        next = null;
        present = session;
        presentSinceNanos = runtime.nanoTime();
        opening = false;
        listeners.announce(SessionState.CONNECTED);
        listeners.announce(state);
        return true;
    }

    // ---- ends ------------------------------------------------------------------------------------------------------

    private void stateChanged(ClusterSession session, SessionState state) {
        if (session != present) {
            if (state == SessionState.LOST) {
                // It was lost before it came into use.
                loop.execute(session::endAll);
            }
            return;
        }
        if (state == SessionState.CLOSED) {
            return;
        }
        listeners.announce(state);
        if (state == SessionState.LOST && session.wasOpened()) {
            LOG.warn("session {} is lost, and so are its locks; another session is opened", session.id());
            // The task that has noticed the loss may be in the middle of a change.
            loop.execute(() -> lost(session));
        }
    }

    private void lost(ClusterSession session) {
        session.endAll();
        engine.dependents().all().forEach(Dependents.Dependent::sessionLost);
        if (options.keepAlive()) {
            // New requests open the next session without waiting for the listeners.
            reopenAfterListeners();
        }
    }

    /** Opens the next session when the listeners have dealt with the loss, since they may close the session. */
    private void reopenAfterListeners() {
        if (awaitsListeners) {
            return;
        }
        awaitsListeners = true;
        CompletableFuture<Void> told = listeners.told();
        // A listener that blocks for longer must not let the requests fail that wait for the next session.
        Runnable cancelTimeout =
                loop.schedule(Durations.toNanos(options.requestTimeout().dividedBy(2)), () -> told.complete(null));
        loop.when(told, (done, failure) -> {
            cancelTimeout.run();
            awaitsListeners = false;
            reopen();
        });
    }

    /**
     * Opens no more sessions, and ends those that are open.
     *
     * @param atTheCluster whether to end them at the cluster too; otherwise they expire there
     * @return completed normally when this is done or has failed
     */
    CompletableFuture<?> close(boolean atTheCluster) {
        closed = true;
        waiting.clear();
        CompletableFuture<?> end = end(present, atTheCluster);
        return next == null ? end : CompletableFuture.allOf(end, end(next, atTheCluster));
    }

    /** @return always completed normally */
    private CompletableFuture<?> end(ClusterSession session, boolean atTheCluster) {
        boolean isAlive = session.liveness().close();
        session.endAll();
        if (!isAlive || !atTheCluster) {
            return CompletableFuture.completedFuture(null);
        }
        return session.closeAtCluster().handle((ended, cause) -> {
            if (cause != null) {
                LOG.info(
                        "session {} could not be closed at the cluster ({}); it expires there in {}",
                        session.id(),
                        Failures.unwrap(cause).getMessage(),
                        options.ttl());
            }
            return null;
        });
    }
}
