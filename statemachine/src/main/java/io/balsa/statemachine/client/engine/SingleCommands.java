package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.FormatVersions;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Action;
import io.balsa.statemachine.proto.Command;
import io.balsa.statemachine.proto.Error;
import io.balsa.statemachine.proto.Result;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends commands without a session where they need none, so that each takes one log entry.
 *
 * <p>The cluster can't recognize such a command when it comes again. So it is sent again only if no server can have applied it.
 *
 * <p>A session is opened in two cases: for commands that need one, such as those on locks, and while the cluster has a member of an
 * older version, which can't read commands without a session. Once a session is open, all commands use it.
 */
public final class SingleCommands extends SessionCommands {
    private final RaftClient client;
    private final SessionReads reads;
    private final Engine engine;
    private final SessionSuccession sessions;
    private final SessionRuntime runtime;
    private final Duration timeout;

    public SingleCommands(
            RaftClient client,
            SessionReads reads,
            Engine engine,
            SessionSuccession sessions,
            SessionRuntime runtime,
            Duration timeout) {
        super(engine, sessions, runtime, timeout);
        this.client = client;
        this.reads = reads;
        this.engine = engine;
        this.sessions = sessions;
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Twice the request timeout, since a command may be tried without a session first. */
    @Override
    Duration longestCall() {
        return Durations.sum(timeout, timeout);
    }

    @Override
    public CompletableFuture<Outcome> submit(Operation operation) {
        return send(operation, super::submit);
    }

    @Override
    public CompletableFuture<Outcome> submitInTurn(Operation operation) {
        return send(operation, super::submitInTurn);
    }

    private CompletableFuture<Outcome> send(
            Operation operation, Function<Operation, CompletableFuture<Outcome>> inSession) {
        return send(operation, inSession, LockedPauses.FIRST_NANOS, runtime.nanoTime() + Durations.toNanos(timeout));
    }

    /**
     * @param pauseNanos how long to wait if a transaction over several groups holds what the command names
     * @param lastNanos after this time it does not wait any more
     */
    // The inner future is the outer one's result, and is not ignored.
    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Outcome> send(
            Operation operation,
            Function<Operation, CompletableFuture<Outcome>> inSession,
            long pauseNanos,
            long lastNanos) {
        Optional<InvalidRequestException> refusal = operation.refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        Command.Builder command = Command.newBuilder();
        operation.fill().accept(command);
        int format = Math.max(FormatVersions.WITHOUT_SESSION, FormatVersions.neededBy(command));
        command.setVersion(format);
        if (endsWithSession(command)) {
            return CompletableFuture.failedFuture(new InvalidRequestException(operation.what()
                    + " was refused: the value would end with its session, and a StateClient has none; use a Session, or"
                    + " Lifetime.of(Duration)"));
        }
        if (needsSession(command) || !sessions.present().isOver()) {
            return inSession.apply(operation);
        }
        if (engine.isClosed()) {
            return CompletableFuture.failedFuture(engine.closed(operation.what()));
        }
        long sentNanos = runtime.nanoTime();
        SessionReads.Before before = reads.before();
        CompletableFuture<ClientResponse.Applied> sent =
                client.propose(command.build().toByteArray(), timeout, false);
        Dependents.Dependent untilClosed = () -> client.giveUp(sent, "the client was closed");
        engine.dependents().add(untilClosed);
        return sent.handle((applied, failure) -> {
                    engine.dependents().remove(untilClosed);
                    if (failure == null
                            && Wire.errorCode(applied.result()) == Error.Code.LOCKED
                            && runtime.nanoTime() + pauseNanos - lastNanos < 0) {
                        return afterPause(
                                pauseNanos, () -> send(operation, inSession, LockedPauses.next(pauseNanos), lastNanos));
                    }
                    if (failure == null) {
                        return CompletableFuture.completedFuture(outcome(operation.what(), applied, before, sentNanos));
                    }
                    // The leader refuses the format until all members know it. The command is not in the log then. A
                    // session
                    // needs only older formats.
                    return format == FormatVersions.WITHOUT_SESSION
                                    && Failures.unwrap(failure) instanceof MalformedRequestException
                            ? inSession.apply(operation)
                            : CompletableFuture.<Outcome>failedFuture(Failures.ofCommand(operation.what(), failure));
                })
                .thenCompose(outcome -> outcome);
    }

    /** Sends a command after a pause. If the client is closed meanwhile, the pause ends at once, and the command fails. */
    // A failure reaches the caller.
    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Outcome> afterPause(long pauseNanos, Supplier<CompletableFuture<Outcome>> send) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Dependents.Dependent untilClosed = () -> over.complete(null);
        engine.dependents().add(untilClosed);
        runtime.schedule(pauseNanos, () -> over.complete(null));
        return over.thenCompose(now -> {
            engine.dependents().remove(untilClosed);
            return send.get();
        });
    }

    private Outcome outcome(String what, ClientResponse.Applied applied, SessionReads.Before before, long sentNanos) {
        reads.applied(applied.index(), before);
        Result result = Wire.result(applied.result(), what);
        if (result.hasError()) {
            throw Failures.ofRefusal(what, result.getError());
        }
        return new Outcome(applied.index(), result, sentNanos, SessionOpener.NONE);
    }

    private static boolean endsWithSession(Command.Builder command) {
        return command.getPut().getLifetime().getWithSession()
                || command.getCompareAndSet().getLifetime().getWithSession()
                || actions(command)
                        .anyMatch(action -> action.getPut().getLifetime().getWithSession());
    }

    private static Stream<Action> actions(Command.Builder command) {
        return Stream.concat(
                command.getTransact().getThenList().stream(), command.getTransact().getOtherwiseList().stream());
    }

    private static boolean needsSession(Command.Builder command) {
        return switch (command.getOperationCase()) {
            case PUT,
                    DELETE,
                    COMPARE_AND_SET,
                    DELETE_KEYS,
                    UPDATE_COUNTER,
                    DEREGISTER_SERVICE,
                    REPORT_CHECK,
                    CHANGE_ACCESS,
                    FINISH_PARTS,
                    SETTLE_TRANSACTION,
                    FORGET_TRANSACTIONS,
                    IDENTIFY_GROUP -> false;
            case TRANSACT ->
                actions(command).anyMatch(action -> action.hasAcquireLock() || action.hasRegisterService());
            default -> true;
        };
    }
}
