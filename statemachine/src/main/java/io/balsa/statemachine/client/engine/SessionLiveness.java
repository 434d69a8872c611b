package io.balsa.statemachine.client.engine;

import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state of a session at the cluster by this client's clock, and its keep-alives.
 *
 * <p>The cluster counts the time to live from the moment when it applied the last command. This class counts from before
 * that command was sent, and ends a little earlier, since the clocks may differ. The time for which the machine was
 * suspended counts too. So the session ends here before it ends at the cluster. A client that is paused between a check and
 * its next step can still be wrong; only a fencing token protects against that.
 */
// A keep-alive that fails is followed by another.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SessionLiveness {
    /** After a failed keep-alive, the next one follows after this part of the time to live. */
    private static final long RETRY_DIVISOR = 20;

    /** The longest time between two checks of the clock. A timer does not count the time for which the machine was suspended. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SessionRuntime runtime;
    private final long ttlNanos;
    private final boolean keepAlive;
    private final Supplier<CompletableFuture<?>> sender;
    private final Consumer<SessionState> onState;

    private long confirmedNanos;
    private long attemptedNanos;
    private boolean sending;
    private Runnable cancelNext = () -> {};
    private SessionState state = SessionState.CONNECTED;

    /**
     * @param confirmedNanos the monotonic clock before the command that opened the session was sent
     * @param keepAlive whether to send keep-alives
     * @param sender sends a keep-alive
     * @param onState gets each change of state, in order. It is called under a lock, so it must only pass the change on
     */
    public SessionLiveness(
            SessionRuntime runtime,
            long ttlNanos,
            long confirmedNanos,
            boolean keepAlive,
            Supplier<CompletableFuture<?>> sender,
            Consumer<SessionState> onState) {
        this.runtime = runtime;
        this.ttlNanos = ttlNanos;
        this.confirmedNanos = confirmedNanos;
        this.attemptedNanos = confirmedNanos;
        this.keepAlive = keepAlive;
        this.sender = sender;
        this.onState = onState;
    }

    public synchronized void start() {
        reschedule();
    }

    public synchronized SessionState state() {
        // The timer may be late, but this method must not return an outdated state.
        if (!state.isFinal() && restNanos() <= 0) {
            move(SessionState.LOST);
        }
        return state;
    }

    /** The time for which the session certainly lives. */
    public synchronized long remainingNanos() {
        return state.isFinal() ? 0 : Math.max(0, restNanos());
    }

    /** Reports that a command was applied which was sent at this time. */
    public synchronized void confirmed(long sentNanos) {
        if (state.isFinal()) {
            return;
        }
        if (sentNanos - confirmedNanos > 0) {
            confirmedNanos = sentNanos;
        }
        if (state() == SessionState.SUSPENDED) {
            move(SessionState.CONNECTED);
        }
    }

    /** Reports that a command got no valid answer. */
    public synchronized void unanswered() {
        if (state() == SessionState.CONNECTED) {
            move(SessionState.SUSPENDED);
        }
    }

    /** Reports that the cluster has ended the session. */
    public synchronized void expired() {
        if (!state.isFinal()) {
            move(SessionState.LOST);
        }
    }

    /**
     * Closes the session for the application.
     *
     * @return whether it was alive
     */
    public synchronized boolean close() {
        if (state().isFinal()) {
            return false;
        }
        move(SessionState.CLOSED);
        return true;
    }

    /** Runs an action with the present state. No change happens during the action. */
    synchronized void withState(Consumer<SessionState> action) {
        action.accept(state());
    }

    private void check() {
        if (isKeepAliveDue()) {
            // Outside of the lock, since the continuations of other commands may ask for the remaining time.
            sender.get().whenComplete((done, failure) -> sent());
        }
    }

    private synchronized boolean isKeepAliveDue() {
        if (state().isFinal()) {
            return false;
        }
        boolean isDue = keepAlive && !sending && nanosUntilKeepAlive() <= 0;
        if (isDue) {
            sending = true;
            attemptedNanos = runtime.nanoTime();
        }
        reschedule();
        return isDue;
    }

    private synchronized void sent() {
        sending = false;
        reschedule();
    }

    private void reschedule() {
        if (state.isFinal()) {
            return;
        }
        cancelNext.run();
        long delay = Math.min(restNanos(), CHECK_NANOS);
        if (keepAlive && !sending) {
            delay = Math.min(delay, nanosUntilKeepAlive());
        }
        cancelNext = runtime.schedule(Math.max(delay, SHORTEST_PAUSE_NANOS), this::check);
    }

    private void move(SessionState newState) {
        state = newState;
        if (newState.isFinal()) {
            cancelNext.run();
        }
        onState.accept(newState);
    }

    /** The time for which the session certainly lives; 0 or negative if it may have ended. */
    private long restNanos() {
        return ttlNanos - ttlNanos / LockGrant.DRIFT_DIVISOR - runtime.nanosSince(confirmedNanos);
    }

    private long nanosUntilKeepAlive() {
        return Math.max(
                ttlNanos / 3 - runtime.nanosSince(confirmedNanos),
                ttlNanos / RETRY_DIVISOR - runtime.nanosSince(attemptedNanos));
    }
}
