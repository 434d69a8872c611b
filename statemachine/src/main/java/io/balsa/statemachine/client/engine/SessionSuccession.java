package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.Durations;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.Wire;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the next session at the cluster when the present one is lost, for one {@link Engine}.
 *
 * <p>Requests get the next session only when its services are registered again and the lost session has ended at the cluster
 * too. A cluster without a leader may keep a session for longer than its client does. Because of this order, services move
 * to the next session without a gap, and no command of the lost session is applied after a command of the next one.
 *
 * <p>Thread-safe.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SessionSuccession {
    private static final Logger LOG = LoggerFactory.getLogger(SessionSuccession.class);
    private static final long SHORTEST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 5_000;
    /** The longest pause before the first session. It is short, since the application waits for its cluster to start. */
    private static final long LONGEST_FIRST_PAUSE_MILLIS = 500;

    private static final int MAX_DOUBLINGS = 10;
    private static final long REMIND_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String UNDER_WAY = "the attempt is under way";

    private final RaftClient client;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final SessionReads reads;
    private final SessionOpener opener;
    private final UnaryOperator<String> explanation;
    private final StateListeners listeners;
    private final BiFunction<ClusterSession, Set<Long>, CompletableFuture<?>> restore;
    private final Runnable onLost;

    /** The session that requests use. */
    private volatile ClusterSession present;

    private volatile String failure = UNDER_WAY;
    /** Whether the last attempt failed since the cluster refuses the user of this client. */
    private volatile boolean isDenied;
    /** The time for the next log message that there is no first session yet. */
    private volatile long nextReminderNanos;
    // Guarded by this.
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private boolean opening;
    /** Whether the next session opens after the listeners of the loss. */
    private boolean awaitsListeners;

    private boolean closed;
    private long presentSinceNanos;
    /** The number of failed attempts in a row. A session that ended before its time to live counts too. */
    private int failures;
    // Used only by the attempt that is under way.
    /** The session that was opened after the present one and is not in use yet; or null. */
    private volatile ClusterSession next;

    /** Sessions that are lost here and still exist at the cluster. */
    private final Set<ClusterSession> survivors = new LinkedHashSet<>();

    /** A request that needs an open session. */
    public interface Waiter {
        /** Called with an open session. */
        void opened(ClusterSession session);

        /** Whether it still needs a session. Once false, it stays false. Must be short and must not call this class. */
        boolean isWaiting();

        /** Called when no session can be opened soon. The request fails with {@link #notOpened}. */
        void givenUp();
    }

    /**
     * Begins with an open session, or without one. Then {@link #reopen} opens the first session.
     *
     * @param first the open session, or {@link SessionOpener#notYet}
     * @param explanation adds details to the reason why no session could be opened
     * @param restore registers the services again in a new session. It also gets the ids of lost sessions that still exist
     *     at the cluster
     * @param onLost called when a session is lost, after everything that depends on it was told
     */
    public SessionSuccession(
            SessionOpener.Opened first,
            RaftClient client,
            SessionOptions options,
            SessionRuntime runtime,
            SessionReads reads,
            StateListeners listeners,
            UnaryOperator<String> explanation,
            BiFunction<ClusterSession, Set<Long>, CompletableFuture<?>> restore,
            Runnable onLost) {
        this.client = client;
        this.options = options;
        this.runtime = runtime;
        this.reads = reads;
        this.opener = new SessionOpener(client, options, runtime, options.requestTimeout());
        this.listeners = listeners;
        this.explanation = explanation;
        this.restore = restore;
        this.onLost = onLost;
        presentSinceNanos = runtime.nanoTime();
        if (first.id() == SessionOpener.NONE) {
            ClusterSession none = sessionOf(first);
            none.liveness().expired();
            listeners.announce(SessionState.LOST);
            present = none;
            nextReminderNanos = presentSinceNanos;
            return;
        }
        reads.seen(first.index());
        present = sessionOf(first);
        present.start();
    }

    private ClusterSession sessionOf(SessionOpener.Opened opened) {
        return new ClusterSession(opened, client, options, runtime, reads::seen, this::stateChanged);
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
        ClusterSession session = present;
        if (!session.isOver()) {
            waiter.opened(session);
        } else if (addWaiting(waiter)) {
            reopen();
            if (isDenied) {
                waiter.givenUp();
            }
        }
    }

    /**
     * Like {@link #whenOpen}, for a request that was interrupted by the loss of its session. The listeners are called first,
     * and may close the session.
     */
    public void whenOpenAgain(Waiter waiter) {
        if (addWaiting(waiter)) {
            reopenAfterListeners();
        }
    }

    private synchronized boolean addWaiting(Waiter waiter) {
        // Checked under the lock: a request that ends now is either not added, or removed by forget().
        if (closed || !waiter.isWaiting()) {
            return false;
        }
        waiting.add(waiter);
        return true;
    }

    /** Removes a request that has given up. Otherwise its data would stay in memory until a session is open, perhaps for days. */
    public synchronized void forget(Waiter waiter) {
        waiting.remove(waiter);
    }

    /** The number of requests that wait for a session. */
    public synchronized int waiting() {
        return waiting.size();
    }

    private void serveWaiting() {
        List<Waiter> served;
        synchronized (this) {
            served = List.copyOf(waiting);
            waiting.clear();
        }
        served.forEach(this::whenOpen);
    }

    private void endWaiting() {
        List<Waiter> ended;
        synchronized (this) {
            ended = List.copyOf(waiting);
        }
        ended.forEach(Waiter::givenUp);
    }

    /** Opens the next session if the present one has ended, unless an attempt is under way. */
    public void reopen() {
        ClusterSession session = present;
        if (!session.isOver()) {
            serveWaiting();
            return;
        }
        synchronized (this) {
            if (closed || opening || session != present) {
                // Another thread opens the session, and passes it to the waiting requests.
                return;
            }
            opening = true;
            if (runtime.nanoTime() - presentSinceNanos >= Durations.toNanos(options.ttl())) {
                failures = 0;
            }
        }
        attemptAfterPause(0);
    }

    /** The failure of a request that found no open session before its timeout. */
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
        long pauseMillis;
        synchronized (this) {
            pauseMillis = failures == 0
                    ? 0
                    : Math.min(
                            wasOpen() ? LONGEST_PAUSE_MILLIS : LONGEST_FIRST_PAUSE_MILLIS,
                            SHORTEST_PAUSE_MILLIS << Math.min(failures, MAX_DOUBLINGS));
            failures++;
        }
        if (pauseMillis == 0) {
            attempt();
            return;
        }
        long restMillis = Math.max(SHORTEST_PAUSE_MILLIS, pauseMillis - TimeUnit.NANOSECONDS.toMillis(spentNanos));
        // A random time from half of the pause to all of it, so that clients do not return all at once.
        long drawnMillis = restMillis / 2 + restMillis * (runtime.nonce(1)[0] & 0xff) / 512;
        runtime.schedule(TimeUnit.MILLISECONDS.toNanos(drawnMillis), this::attempt);
    }

    private void attempt() {
        long beganNanos = runtime.nanoTime();
        openNext()
                .thenCompose(session -> restore.apply(session, idsOfSurvivors())
                        .thenCompose(restored -> endSurvivors())
                        .thenApply(ended -> session))
                .whenComplete((session, cause) -> {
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
                        endWaiting();
                    }
                    if (!isClosed()) {
                        attemptAfterPause(runtime.nanoTime() - beganNanos);
                    }
                });
    }

    private void failed(Throwable cause) {
        failure = Failures.reason(cause);
        isDenied = Failures.unwrap(cause) instanceof AccessDeniedException;
        if (wasOpen()) {
            LOG.debug("no session could be opened after session {} yet: {}", present.id(), failure);
        } else if (!isClosed() && runtime.nanoTime() - nextReminderNanos >= 0) {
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
                        client,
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
        SessionReads.Before before = reads.before();
        return presentOpener()
                .open(last.nonce())
                .thenCompose(found -> {
                    if (found.id() != last.id()) {
                        return CompletableFuture.completedFuture(found);
                    }
                    survivors.add(last);
                    return opener.open();
                })
                .thenApply(found -> {
                    reads.applied(found.index(), before);
                    ClusterSession session = sessionOf(found);
                    session.start();
                    next = session;
                    if (isClosed()) {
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
            ends.add(session.commands().close());
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).thenRun(survivors::clear);
    }

    private boolean activate(ClusterSession session) {
        boolean[] isOpen = {false};
        session.liveness().withState(state -> {
            synchronized (this) {
                if (closed || state.isFinal()) {
                    return;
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
                isOpen[0] = true;
                listeners.announce(SessionState.CONNECTED);
                listeners.announce(state);
            }
        });
        return isOpen[0];
    }

    // ---- ends ------------------------------------------------------------------------------------------------------

    /** Called under the lock of {@link SessionLiveness}, so it only passes the change on. */
    private void stateChanged(ClusterSession session, SessionState state) {
        if (session != present || state == SessionState.CLOSED) {
            return;
        }
        listeners.announce(state);
        if (state == SessionState.LOST) {
            LOG.warn("session {} is lost, and so are its locks; another session is opened", session.id());
            runtime.schedule(0, () -> lost(session));
        }
    }

    private void lost(ClusterSession session) {
        session.dependents().endAll();
        onLost.run();
        if (options.keepAlive()) {
            // New requests open the next session without waiting for the listeners.
            reopenAfterListeners();
        }
    }

    /** Opens the next session when the listeners have dealt with the loss, since they may close the session. */
    private void reopenAfterListeners() {
        synchronized (this) {
            if (awaitsListeners) {
                return;
            }
            awaitsListeners = true;
        }
        CompletableFuture<Void> told = listeners.told();
        // A listener that blocks for longer must not let the requests fail that wait for the next session.
        Runnable endOfPatience =
                runtime.schedule(Durations.toNanos(options.requestTimeout().dividedBy(2)), () -> told.complete(null));
        told.thenRunAsync(
                () -> {
                    endOfPatience.run();
                    synchronized (this) {
                        awaitsListeners = false;
                    }
                    reopen();
                },
                runtime.events());
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /**
     * Opens no more sessions, and ends those that are open.
     *
     * @param atTheCluster whether to end them at the cluster too; otherwise they expire there
     * @return completed normally when this is done or has failed
     */
    public CompletableFuture<?> close(boolean atTheCluster) {
        ClusterSession opened;
        synchronized (this) {
            closed = true;
            waiting.clear();
            opened = next;
        }
        CompletableFuture<?> end = end(present, atTheCluster);
        return opened == null ? end : CompletableFuture.allOf(end, end(opened, atTheCluster));
    }

    /** @return always completed normally */
    private CompletableFuture<?> end(ClusterSession session, boolean atTheCluster) {
        boolean isAlive = session.liveness().close();
        session.dependents().endAll();
        if (!isAlive || !atTheCluster) {
            return CompletableFuture.completedFuture(null);
        }
        return session.commands().close().handle((ended, cause) -> {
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
