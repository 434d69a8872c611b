package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.Futures;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.FormatVersions;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.CloseSession;
import io.balsa.statemachine.proto.Command;
import io.balsa.statemachine.proto.Error;
import io.balsa.statemachine.proto.KeepAlive;
import io.balsa.statemachine.proto.Result;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** Numbers and sends the commands of one session at the cluster. Some commands are repeated until their outcome is known. */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
public final class NumberedCommands {
    private static final long RETRY_PAUSE_MILLIS = 50;

    /** The longest pause after a refusal. Each refusal doubles the pause. */
    private static final long LONGEST_PAUSE_MILLIS = 5_000;

    /** A larger result is acknowledged soon, not only by the next command: the cluster has little capacity for such results. */
    private static final int SMALL_RESULT_BYTES = 4 << 10;

    /** The time in which a command of the application may carry that acknowledgement. */
    private static final long ACKNOWLEDGEMENT_DELAY_MILLIS = 5;

    private final ClusterSession session;
    private final RaftClient client;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final LongConsumer seen;
    private final CommandWindow window = new CommandWindow();
    private final AtomicLong lastLargeResult = new AtomicLong();
    private final AtomicBoolean isAcknowledgementScheduled = new AtomicBoolean();
    private volatile long sentAcknowledgement;
    /** The commands without an answer that give something back. Compared by identity. */
    private final Set<CompletableFuture<Outcome>> givingBack = ConcurrentHashMap.newKeySet();

    /** @param seen gets the log index of each answer */
    NumberedCommands(
            ClusterSession session,
            RaftClient client,
            SessionOptions options,
            SessionRuntime runtime,
            LongConsumer seen) {
        this.session = session;
        this.client = client;
        this.options = options;
        this.runtime = runtime;
        this.seen = seen;
    }

    /** Takes a number if there is room, else {@link CommandWindow#FULL}. */
    long tryEnter(Operation operation) {
        return window.tryEnter(operation.isUpkeep(), operation.valueBytes());
    }

    /**
     * Runs an action with the next number as soon as there is room; see {@link CommandWindow#enterWhenFree}.
     *
     * @param valueBytes the size of the value of the command; 0 for small commands
     */
    public void enterInTurn(boolean isUpkeep, int valueBytes, BooleanSupplier isWanted, LongConsumer action) {
        window.enterWhenFree(isUpkeep, valueBytes, isWanted, action);
    }

    /** The failure of a command that found no room; see {@link CommandWindow#refusal}. */
    RequestException refusal(String what, boolean isUpkeep, int valueBytes) {
        return window.refusal(what, isUpkeep, valueBytes);
    }

    /** Gives back a number that is not used. */
    public void abandon(long sequence) {
        window.leave(sequence);
    }

    /** Sends a command, and repeats it until its timeout if there is no answer. It is applied at most once. */
    public CompletableFuture<Outcome> send(Operation operation, long sequence, Duration timeout) {
        Sending sending = new Sending(operation, new CompletableFuture<>(), LockedPauses.FIRST_NANOS);
        follow(operation, sending.outcome);
        if (session.dependents().tryAdd(sending)) {
            sending.start(sequence, timeout);
        } else {
            window.leave(sequence);
            sending.outcome.completeExceptionally(session.notApplied(operation.what()));
        }
        return sending.outcome;
    }

    private void follow(Operation operation, CompletableFuture<Outcome> outcome) {
        if (operation.isGivingBack()) {
            givingBack.add(outcome);
            outcome.whenComplete((result, failure) -> givingBack.remove(outcome));
        }
    }

    /** Completed, perhaps exceptionally, when all is given back that the client is giving back now. */
    public CompletableFuture<Void> givenBack() {
        return CompletableFuture.allOf(givingBack.toArray(CompletableFuture[]::new));
    }

    /**
     * Sends a command, and repeats it until its outcome is known or the session ends. It fails earlier only if it was
     * certainly not applied.
     */
    public CompletableFuture<Outcome> settle(Operation operation, long sequence) {
        Settling settling = new Settling(operation, sequence, false);
        settling.attempt();
        return settling.outcome;
    }

    /**
     * Like {@link #settle}, but it first waits for room, and also repeats the command if no server can be reached. It fails
     * only if the cluster refuses the command or the session ends.
     */
    public CompletableFuture<Outcome> settleInAnyCase(Operation operation) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        window.enterWhenFree(operation.isUpkeep(), operation.valueBytes(), () -> true, sequence -> {
            Settling settling = new Settling(operation, sequence, true);
            Futures.pass(() -> settling.outcome, outcome);
            settling.attempt();
        });
        return outcome;
    }

    /** Like {@link #settleInAnyCase}, but it also repeats the command if the cluster refuses it at a limit. */
    public void insist(Operation operation) {
        settleInAnyCase(operation).whenComplete((outcome, failure) -> {
            boolean isRefused = failure instanceof NotAppliedException && !(failure instanceof InvalidRequestException);
            if (isRefused && !session.isOver()) {
                // The refusal is stored under the old number, so it needs a new one.
                later(RETRY_PAUSE_MILLIS, () -> insist(operation));
            }
        });
    }

    /** Runs a task after a pause, unless the application closes the session before. */
    public void later(long pauseMillis, Runnable task) {
        runtime.schedule(TimeUnit.MILLISECONDS.toNanos(pauseMillis), task);
    }

    /** Sends a keep-alive, which only moves the deadline of the session. */
    CompletableFuture<?> keepAlive() {
        Operation operation = Operation.upkeep(
                "keep session " + session.id() + " alive",
                command -> command.setKeepAlive(KeepAlive.getDefaultInstance()));
        long sequence = tryEnter(operation);
        if (sequence == CommandWindow.FULL) {
            // The window is full of commands, and each of them also keeps the session alive.
            return CompletableFuture.completedFuture(null);
        }
        Duration timeout = options.ttl().dividedBy(3);
        return send(
                operation,
                sequence,
                timeout.compareTo(options.requestTimeout()) < 0 ? timeout : options.requestTimeout());
    }

    /**
     * Ends the session at the cluster.
     *
     * @return completed when the session has ended there; exceptionally if that is unknown after the timeout
     */
    CompletableFuture<?> close() {
        Operation operation = Operation.upkeep(
                "close session " + session.id(), command -> command.setCloseSession(CloseSession.getDefaultInstance()));
        long sequence = window.enterAnyway();
        return propose(operation, encode(operation, sequence), options.requestTimeout())
                // The caller may close the session again and again during an outage, each time with the next number.
                .whenComplete((applied, failure) -> window.leave(sequence))
                .thenAccept(applied -> {
                    Error.Code refusal = Wire.errorCode(applied.result());
                    if (refusal != Error.Code.UNSPECIFIED && refusal != Error.Code.SESSION_EXPIRED) {
                        throw new NotAppliedException(operation.what() + " was refused: " + refusal);
                    }
                });
    }

    private CompletableFuture<ClientResponse.Applied> propose(Operation operation, byte[] command, Duration timeout) {
        Duration bounded = Durations.atLeastOneMilli(timeout);
        return operation.isUpkeep() ? client.proposeUpkeep(command, bounded) : client.propose(command, bounded, true);
    }

    private void complete(
            CompletableFuture<Outcome> outcome,
            String what,
            ClientResponse.Applied applied,
            long sentNanos,
            BooleanSupplier tryAgain) {
        try {
            seen.accept(applied.index());
            Result result = Wire.result(applied.result(), what);
            if (result.getError().getCode() == Error.Code.LOCKED && tryAgain.getAsBoolean()) {
                return;
            }
            if (result.hasError()) {
                RequestException refusal = Failures.ofRefusal(what, result.getError());
                if (refusal instanceof SessionExpiredException) {
                    session.liveness().expired();
                }
                outcome.completeExceptionally(refusal);
                return;
            }
            session.liveness().confirmed(sentNanos);
            session.livedAt(applied.index());
            outcome.complete(new Outcome(applied.index(), result, sentNanos, session.id()));
        } catch (RequestException e) {
            outcome.completeExceptionally(e);
        }
    }

    /**
     * Ends a command that was sent.
     *
     * @param applied its response, or null
     */
    private void leave(long sequence, ClientResponse.Applied applied) {
        if (applied != null && applied.result().length > SMALL_RESULT_BYTES) {
            lastLargeResult.accumulateAndGet(sequence, Math::max);
        }
        window.leave(sequence);
        if (owesAcknowledgement() && isAcknowledgementScheduled.compareAndSet(false, true)) {
            later(ACKNOWLEDGEMENT_DELAY_MILLIS, () -> {
                isAcknowledgementScheduled.set(false);
                if (owesAcknowledgement() && !session.isOver()) {
                    keepAlive();
                }
            });
        }
    }

    private boolean owesAcknowledgement() {
        long sent = sentAcknowledgement;
        return lastLargeResult.get() > sent && window.acknowledged() > sent;
    }

    private byte[] encode(Operation operation, long sequence) {
        long acknowledged = window.acknowledged();
        sentAcknowledgement = acknowledged;
        Command.Builder command = Command.newBuilder()
                .setSession(session.id())
                .setSequence(sequence)
                .setAcknowledged(acknowledged);
        operation.fill().accept(command);
        return command.setVersion(FormatVersions.neededBy(command)).build().toByteArray();
    }

    /**
     * A command that is repeated until its timeout. If a transaction over several groups holds what it names, the cluster refuses it; then it is sent
     * again under another number, since the cluster stores the refusal.
     */
    private final class Sending implements Dependents.Dependent {
        private final Operation operation;
        private final CompletableFuture<Outcome> outcome;
        /** The pause before it is sent under another number. */
        private final long pauseNanos;
        /** Set by the first of two events: the command is sent, or it fails as "not sent". */
        private final AtomicBoolean decided = new AtomicBoolean();

        private volatile CompletableFuture<ClientResponse.Applied> call;
        private volatile boolean isCutOff;

        Sending(Operation operation, CompletableFuture<Outcome> outcome, long pauseNanos) {
            this.operation = operation;
            this.outcome = outcome;
            this.pauseNanos = pauseNanos;
        }

        void start(long sequence, Duration timeout) {
            long sentNanos = runtime.nanoTime();
            byte[] command = encode(operation, sequence);
            if (!decided.compareAndSet(false, true)) {
                window.leave(sequence);
                return;
            }
            CompletableFuture<ClientResponse.Applied> sent = propose(operation, command, timeout);
            call = sent;
            sent.whenComplete((applied, failure) -> {
                session.dependents().remove(this);
                leave(sequence, applied);
                if (failure != null) {
                    if (!Failures.isAnswered(failure)) {
                        session.liveness().unanswered();
                    }
                    outcome.completeExceptionally(
                            isCutOff
                                    ? session.cutOff(operation.what(), failure)
                                    : Failures.ofCommand(operation.what(), failure));
                } else {
                    complete(
                            outcome,
                            operation.what(),
                            applied,
                            sentNanos,
                            () -> startAgain(sentNanos + Durations.toNanos(timeout)));
                }
            });
            if (isCutOff) {
                // The session has ended meanwhile, and sessionEnded() may have missed the call.
                client.giveUp(sent, session.end());
            }
        }

        /** @return false if there is no time for it */
        private boolean startAgain(long deadlineNanos) {
            Sending next = new Sending(operation, outcome, LockedPauses.next(pauseNanos));
            if (runtime.nanoTime() + pauseNanos - deadlineNanos >= 0
                    || !LockedPauses.mayWait(operation)
                    || !session.dependents().tryAdd(next)) {
                return false;
            }
            runtime.schedule(
                    pauseNanos,
                    () -> enterInTurn(
                            operation.isUpkeep(),
                            operation.valueBytes(),
                            () -> !outcome.isDone(),
                            sequence -> next.start(sequence, Duration.ofNanos(deadlineNanos - runtime.nanoTime()))));
            return true;
        }

        @Override
        public void sessionEnded() {
            if (decided.compareAndSet(false, true)) {
                outcome.completeExceptionally(session.notApplied(operation.what()));
                return;
            }
            isCutOff = true;
            CompletableFuture<?> sent = call;
            if (sent != null) {
                // The client stops the attempts, and knows whether one may have reached a server.
                client.giveUp(sent, session.end());
            }
        }
    }

    /** A command that is repeated until its outcome is known. */
    private final class Settling implements Dependents.Dependent {
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private final Operation operation;
        private final long sequence;
        private final boolean inAnyCase;
        private final byte[] command;
        private final long firstSentNanos = runtime.nanoTime();
        private final Executor caller = options.tracing().here();
        private long pauseMillis = RETRY_PAUSE_MILLIS;
        // Guarded by this.
        private boolean everUnknown;
        private boolean isCutOff;
        private boolean isUnderWay;
        /** The present attempt; null until the client has returned it. */
        private CompletableFuture<?> call;

        /** @param inAnyCase whether to repeat the command also if no server could be reached; not after a refusal */
        Settling(Operation operation, long sequence, boolean inAnyCase) {
            this.operation = operation;
            this.sequence = sequence;
            this.inAnyCase = inAnyCase;
            this.command = encode(operation, sequence);
            follow(operation, outcome);
            session.dependents().add(this);
        }

        void attempt() {
            synchronized (this) {
                if (isCutOff || outcome.isDone()) {
                    return;
                }
                isUnderWay = true;
                call = null;
            }
            CompletableFuture<ClientResponse.Applied> sent = propose(operation, command, options.requestTimeout());
            sent.whenComplete((applied, failure) -> {
                if (failure == null) {
                    answered(applied);
                } else {
                    failed(failure);
                }
            });
            boolean isTooLate;
            synchronized (this) {
                // If this attempt is done, the next one may have begun already.
                call = sent.isDone() ? call : sent;
                isTooLate = isCutOff;
            }
            if (isTooLate) {
                client.giveUp(sent, session.end());
            }
        }

        private void failed(Throwable failure) {
            boolean isRefused = Failures.isRefusal(failure);
            if (!Failures.isAnswered(failure)) {
                session.liveness().unanswered();
            }
            boolean isOver;
            boolean isInDoubt;
            synchronized (this) {
                isUnderWay = false;
                everUnknown |= !(Failures.unwrap(failure) instanceof NotAppliedException);
                isOver = isCutOff;
                isInDoubt = everUnknown;
            }
            if (isOver) {
                finishCutOff();
            } else if (inAnyCase ? !isRefused : isInDoubt) {
                // After a refusal an earlier copy may still be applied. The pause grows, so that a full cluster gets
                // fewer
                // requests.
                pauseMillis = isRefused ? Math.min(LONGEST_PAUSE_MILLIS, 2 * pauseMillis) : RETRY_PAUSE_MILLIS;
                again();
            } else {
                finish(() -> outcome.completeExceptionally(Failures.ofCommand(operation.what(), failure)));
            }
        }

        private void answered(ClientResponse.Applied applied) {
            if (Wire.errorCode(applied.result()) != Error.Code.TOO_MANY_OUTSTANDING) {
                finish(() -> complete(outcome, operation.what(), applied, firstSentNanos, () -> false));
                return;
            }
            boolean isOver;
            synchronized (this) {
                isUnderWay = false;
                isOver = isCutOff;
            }
            if (isOver) {
                finishCutOff();
            } else {
                // The cluster did not store this refusal. The same number ensures that the command is applied at most
                // once.
                again();
            }
        }

        private void again() {
            if (!outcome.isDone()) {
                later(pauseMillis, () -> caller.execute(this::attempt));
            }
        }

        private void finish(Runnable completion) {
            session.dependents().remove(this);
            leave(sequence, null);
            completion.run();
        }

        /** Fails the command after the end of the session, when no request is under way. */
        private void finishCutOff() {
            boolean isInDoubt;
            synchronized (this) {
                isInDoubt = everUnknown;
            }
            finish(() -> outcome.completeExceptionally(
                    isInDoubt ? session.cutOff(operation.what()) : session.notApplied(operation.what())));
        }

        @Override
        public void sessionEnded() {
            CompletableFuture<?> sent;
            boolean wasUnderWay;
            synchronized (this) {
                isCutOff = true;
                wasUnderWay = isUnderWay;
                sent = call;
            }
            if (!wasUnderWay) {
                finishCutOff();
            } else if (sent != null) {
                client.giveUp(sent, session.end());
            }
        }
    }
}
