package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state of a session at the cluster by this client's clock, and its keep-alives.
 *
 * <p>The cluster counts the time to live from the moment when it applied the last command. This class counts from before
 * that command was sent, and ends a little earlier, since the clocks may differ. The time for which the machine was
 * suspended counts too. So the session ends here before it ends at the cluster. A client that is paused between a check and
 * its next step can still be wrong; only a fencing token protects against that.
 *
 * <p>Owned by the loop, but state and deadline can be read from any thread: a holder must learn of its loss even if the loop is late. The thread that finds the
 * deadline passed marks the session as lost, so that no later response can revive it.
 */
public final class SessionLiveness {
    /** After a failed keep-alive, the next one follows after this part of the time to live. */
    private static final long RETRY_DIVISOR = 20;

    /** The longest time between two checks of the clock. A timer does not count the time for which the machine was suspended. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Loop loop;
    private final SessionRuntime runtime;
    private final long ttlNanos;
    private final boolean keepAlive;
    private final Supplier<CompletableFuture<?>> sender;
    private final Consumer<SessionState> onState;
    private final AtomicReference<SessionState> state = new AtomicReference<>(SessionState.CONNECTED);
    /** Written only by the loop. */
    private volatile long confirmedNanos;

    /** The number of {@linkplain #limitSilence limits} per length in nanoseconds. */
    private final TreeMap<Long, Integer> silenceLimits = new TreeMap<>();

    private SessionState reported = SessionState.CONNECTED;
    private long attemptedNanos;
    private boolean sending;
    /** Whether the next keep-alive shall end a suspension, and so does not wait for its time. */
    private boolean isKeepAliveDue;

    private Runnable cancelNext = () -> {};

    /**
     * @param confirmedNanos the monotonic clock before the command that opened the session was sent
     * @param keepAlive whether to send keep-alives
     * @param sender sends a keep-alive
     * @param onState gets each change of state in the loop, in order
     */
    SessionLiveness(
            Loop loop,
            SessionRuntime runtime,
            long ttlNanos,
            long confirmedNanos,
            boolean keepAlive,
            Supplier<CompletableFuture<?>> sender,
            Consumer<SessionState> onState) {
        this.loop = loop;
        this.runtime = runtime;
        this.ttlNanos = ttlNanos;
        this.confirmedNanos = confirmedNanos;
        this.attemptedNanos = confirmedNanos;
        this.keepAlive = keepAlive;
        this.sender = sender;
        this.onState = onState;
    }

    /** Begins to send keep-alives and to watch the deadline. */
    void start() {
        reschedule();
    }

    /** Goes on after a failed task, which may have been its timer or its report. */
    void repair() {
        sending = false;
        reschedule();
        onState.accept(state());
    }

    /** The current state. May be called from any thread. */
    public SessionState state() {
        if (!state.get().isFinal() && restNanos() <= 0) {
            expired();
        }
        SessionState current = state.get();
        if (current.isFinal() && loop.inLoop()) {
            // The thread that has found the loss may not have enqueued its report yet, and the loop must not act on an
            // unreported loss.
            report();
        }
        return current;
    }

    /** The time for which the session certainly lives. May be called from any thread. */
    public long remainingNanos() {
        return state.get().isFinal() ? 0 : Math.max(0, restNanos());
    }

    /** Sends keep-alives as if the TTL were at most this long, until the result is run, once. */
    public Runnable limitSilence(long nanos) {
        boolean isStricter = nanos < maxSilenceNanos();
        silenceLimits.merge(nanos, 1, Integer::sum);
        if (isStricter) {
            reschedule();
        }
        return () -> silenceLimits.computeIfPresent(nanos, (limit, count) -> count == 1 ? null : count - 1);
    }

    private long maxSilenceNanos() {
        return silenceLimits.isEmpty() ? ttlNanos : Math.min(ttlNanos, silenceLimits.firstKey());
    }

    /** Reports that a command was applied which was sent at this time. */
    void confirmed(long sentNanos) {
        if (sentNanos - confirmedNanos > 0) {
            confirmedNanos = sentNanos;
        }
        if (state.get() == SessionState.SUSPENDED && state() == SessionState.SUSPENDED) {
            move(SessionState.CONNECTED);
        }
    }

    /** Reports that the client has no connection, and that new attempts at each address have failed. */
    public void cutOff() {
        unanswered();
    }

    /** Reports that a client that was cut off has a connection again. Only a response proves that the session lives. */
    public void reconnected() {
        if (state() != SessionState.SUSPENDED) {
            return;
        }
        if (keepAlive) {
            isKeepAliveDue = true;
            reschedule();
        } else {
            // It sends nothing by itself, and was connected without any response before.
            move(SessionState.CONNECTED);
        }
    }

    /** Reports that a command got no valid answer. */
    void unanswered() {
        if (state() == SessionState.CONNECTED) {
            move(SessionState.SUSPENDED);
        }
    }

    /** Like {@link #unanswered}, unless a command that was sent since then has renewed the session. */
    void unansweredSince(long sentNanos) {
        if (sentNanos - confirmedNanos > 0) {
            unanswered();
        }
    }

    /** Reports that the session has ended at the cluster, or may have. May be called from any thread. */
    void expired() {
        move(SessionState.LOST);
    }

    /**
     * Closes the session for the application.
     *
     * @return whether it was alive
     */
    boolean close() {
        return !state().isFinal() && move(SessionState.CLOSED);
    }

    private void check() {
        if (state().isFinal()) {
            return;
        }
        if (keepAlive && !sending && nanosUntilKeepAlive() <= 0) {
            sending = true;
            isKeepAliveDue = false;
            attemptedNanos = runtime.nanoTime();
            loop.when(sender.get(), (done, failure) -> {
                sending = false;
                reschedule();
            });
        }
        reschedule();
    }

    private void reschedule() {
        if (state.get().isFinal()) {
            return;
        }
        cancelNext.run();
        long delay = Math.min(restNanos(), CHECK_NANOS);
        if (keepAlive && !sending) {
            delay = Math.min(delay, nanosUntilKeepAlive());
        }
        cancelNext = loop.schedule(Math.max(delay, SHORTEST_PAUSE_NANOS), this::check);
    }

    /** Changes the state, unless it is final. */
    private boolean move(SessionState next) {
        if (state.getAndUpdate(current -> current.isFinal() ? current : next).isFinal()) {
            return false;
        }
        loop.run(this::report);
        return true;
    }

    private void report() {
        SessionState current = state.get();
        if (current != reported) {
            reported = current;
            if (current.isFinal()) {
                cancelNext.run();
            }
            onState.accept(current);
        }
    }

    /** The time for which the session certainly lives; 0 or negative if it may have ended. */
    private long restNanos() {
        return ttlNanos - ttlNanos / LockGrant.DRIFT_DIVISOR - runtime.nanosSince(confirmedNanos);
    }

    private long nanosUntilKeepAlive() {
        if (isKeepAliveDue) {
            return 0;
        }
        return Math.max(
                maxSilenceNanos() / 3 - runtime.nanosSince(confirmedNanos),
                maxSilenceNanos() / RETRY_DIVISOR - runtime.nanosSince(attemptedNanos));
    }
}
