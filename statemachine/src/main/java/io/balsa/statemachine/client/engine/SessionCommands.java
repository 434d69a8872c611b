package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.Futures;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends commands in the open session. While no session is open, commands wait for the next one, up to the request timeout.
 *
 * <p>Each command is sent in one session only, since the cluster recognizes a repeated command only there.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public class SessionCommands {
    private final Engine engine;
    private final SessionSuccession sessions;
    private final SessionRuntime runtime;
    private final Duration timeout;
    /** Limits the commands that wait for an open session, like those that are under way in one. */
    private final CommandWindow waitingForSession = new CommandWindow();

    public SessionCommands(Engine engine, SessionSuccession sessions, SessionRuntime runtime, Duration timeout) {
        this.engine = engine;
        this.sessions = sessions;
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Sends a command and waits for its result. If too many commands are under way, it waits for room first. */
    public Outcome call(Operation operation) {
        if (Thread.currentThread().isInterrupted()) {
            throw new NotAppliedException(operation.what() + " was not sent: the calling thread was interrupted");
        }
        return Failures.await(submitInTurn(operation), longestCall(), operation.what());
    }

    /** Like {@link #call}, for a command that gives something back: it is also sent by an interrupted thread. */
    public Outcome giveBack(Operation operation) {
        return Failures.awaitInAnyCase(submitInTurn(operation), longestCall(), operation.what());
    }

    /** The time after which {@link #call} gives up. */
    Duration longestCall() {
        return timeout;
    }

    /** Sends a command. Fails at once if too many commands are under way. */
    public CompletableFuture<Outcome> submit(Operation operation) {
        Optional<InvalidRequestException> refusal = operation.refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        ClusterSession present = sessions.present();
        if (!present.isOver()) {
            long sequence = present.commands().tryEnter(operation);
            return sequence == CommandWindow.FULL
                    ? CompletableFuture.failedFuture(tooMany(operation))
                    : present.commands().send(operation, sequence, timeout);
        }
        long place = waitingForSession.tryEnter(operation.isUpkeep(), operation.valueBytes());
        if (place == CommandWindow.FULL) {
            return CompletableFuture.failedFuture(
                    waitingForSession.refusal(operation.what(), operation.isUpkeep(), operation.valueBytes()));
        }
        CompletableFuture<Outcome> outcome = new QueuedCommand(operation).start();
        outcome.whenComplete((result, failure) -> waitingForSession.leave(place));
        return outcome;
    }

    /** Like {@link #submit}, but if too many commands are under way, it waits for room, up to the request timeout. */
    public CompletableFuture<Outcome> submitInTurn(Operation operation) {
        Optional<InvalidRequestException> refusal = operation.refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        ClusterSession present = sessions.present();
        if (!present.isOver()) {
            long sequence = present.commands().tryEnter(operation);
            if (sequence != CommandWindow.FULL) {
                return present.commands().send(operation, sequence, timeout);
            }
        }
        return new QueuedCommand(operation).start();
    }

    /** Repeats a command until it is applied or the present session ends. */
    public void insist(Operation operation) {
        sessions.present().commands().insist(operation);
    }

    /** The failure of a small command that found no room. */
    public RequestException tooMany(String what) {
        return sessions.present().commands().refusal(what, false, 0);
    }

    private RequestException tooMany(Operation operation) {
        return sessions.present().commands().refusal(operation.what(), operation.isUpkeep(), operation.valueBytes());
    }

    /** A command that waits for an open session, and for room there. */
    private final class QueuedCommand implements Dependents.Dependent, SessionSuccession.Waiter {
        private final Operation operation;
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        /** Set by the first of two events: the command is sent, or it fails as "not sent". */
        private final AtomicBoolean decided = new AtomicBoolean();

        private final long deadlineNanos = runtime.nanoTime() + Durations.toNanos(timeout);
        private final Executor caller = engine.options().tracing().here();
        private Runnable cancelTimeout = () -> {};

        QueuedCommand(Operation operation) {
            this.operation = operation;
        }

        CompletableFuture<Outcome> start() {
            awaitSession();
            return outcome;
        }

        private void awaitSession() {
            cancelTimeout = runtime.schedule(Math.max(0, deadlineNanos - runtime.nanoTime()), this::timedOut);
            engine.dependents().add(this);
            sessions.whenOpen(this);
        }

        @Override
        public void opened(ClusterSession open) {
            open.commands()
                    .enterInTurn(
                            operation.isUpkeep(),
                            operation.valueBytes(),
                            () -> decided.compareAndSet(false, true),
                            sequence -> caller.execute(() -> send(open, sequence)));
        }

        @Override
        public boolean isWaiting() {
            return !outcome.isDone();
        }

        private void send(ClusterSession open, long sequence) {
            if (open.isOver()) {
                // The session was lost while the command waited for room. It was not sent, so it can use the next
                // session.
                open.commands().abandon(sequence);
                cancelTimeout.run();
                decided.set(false);
                awaitSession();
                return;
            }
            cancelTimeout.run();
            engine.dependents().remove(this);
            Duration rest = Duration.ofNanos(deadlineNanos - runtime.nanoTime());
            Futures.pass(() -> open.commands().send(operation, sequence, rest), outcome);
        }

        @Override
        public void givenUp() {
            giveUp(sessions.notOpened(operation.what()));
        }

        private void timedOut() {
            giveUp(sessions.present().isOver() ? sessions.notOpened(operation.what()) : tooMany(operation));
        }

        @Override
        public void sessionEnded() {
            giveUp(engine.closed(operation.what()));
        }

        private void giveUp(RequestException reason) {
            if (decided.compareAndSet(false, true)) {
                engine.dependents().remove(this);
                outcome.completeExceptionally(reason);
                sessions.forget(this);
            }
        }
    }
}
