package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.CallQueue;
import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.raft.internal.client.engine.Entrant;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * One command from its caller to its outcome. It waits for a session, and that session's {@link CommandWindow} then sends it for as long as its
 * {@link Retry} says. It stays in its first session: the cluster recognizes a duplicate only there, and the next one lacks the locks that its
 * caller relied on. Owned by the loop after its construction.
 */
final class Sending extends Entrant implements SessionSuccession.Waiter, Dependents.Dependent, Unfinished.Call {
    /** For a command that keeps no place in an order, while a two-phase commit or a limit is in its way. */
    private static final Backoff LOCKED_RETRIES = Backoff.ofMillis(2, 200);

    private final Engine engine;
    private final Operation operation;
    private final Command.Builder command;
    private final int bytes;
    private final Rank rank;
    private final Retry retry;

    /** Null if it needs none. */
    private final Capacity capacity;

    /** Null for an asynchronous call. */
    private final BlockingCall blocking;

    private final Executor caller;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    private BooleanSupplier isWanted;
    private boolean needsSession;

    /** Null while it has none, and if it is sent without one. */
    private ClusterSession session;

    private Runnable cancelTimer = () -> {};
    private long sentNanos;
    private long carriedAcknowledgement;
    private SeenLog.Before before;

    /** Of the last response; null if it can't be read. */
    private Result result;

    /** Why a server has rejected the command, once a no-op finds out whether an earlier attempt was applied; otherwise null. */
    private RequestException rejection;

    /** Why the command was last blocked; null if it never was. */
    private Error blockage;

    private int lockedRetries;
    private long firstLockedNanos;

    /** Its last task in {@link YieldedRetries}; null if it has never yielded. */
    private Runnable turn;

    /** A command for whichever session is open. */
    Sending(Engine engine, Operation operation, Command.Builder command, Capacity capacity, BlockingCall blocking) {
        this(engine, operation, command, Retry.UNTIL_TIMEOUT, capacity, blocking, null);
    }

    /** A command for this session only; see {@link ClusterSession#send}. */
    Sending(Engine engine, Operation operation, Retry retry, ClusterSession session, BooleanSupplier isWanted) {
        this(engine, operation, operation.build(), retry, null, null, session);
        this.isWanted = isWanted;
    }

    private Sending(
            Engine engine,
            Operation operation,
            Command.Builder command,
            Retry retry,
            Capacity capacity,
            BlockingCall blocking,
            ClusterSession pinned) {
        this.engine = engine;
        this.operation = operation;
        this.command = command;
        this.bytes = operation.valueBytes() + operation.what().length();
        this.rank = CommandKinds.rankOf(operation, command);
        this.retry = retry;
        this.capacity = capacity;
        this.blocking = blocking;
        this.session = pinned;
        this.needsSession = !engine.opensOnDemand() || CommandKinds.needsSession(command);
        this.caller = engine.options().tracing().here();
    }

    CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    void begin() {
        engine.unfinished().add(this);
        sinceNanos = nanoTime();
        route();
    }

    @Override
    public boolean delaysClose() {
        return rank == Rank.RELEASE || (rank != Rank.RENEWAL && retry != Retry.UNTIL_KNOWN);
    }

    // ---- until it has a number -------------------------------------------------------------------------------------

    private void route() {
        ClusterSession wanted = session != null ? session : engine.sessions().present();
        if (!wanted.isOver()) {
            session = wanted;
            wanted.window().add(this);
        } else if (session != null) {
            fail(session.notApplied(operation.what()));
        } else if (engine.hasEnded()) {
            fail(engine.closed(operation.what()));
        } else if (needsSession) {
            before = engine.seen().before();
            pause(restNanos(), this::givenUp);
            engine.sessions().whenOpen(this);
        } else {
            engine.commands().withoutSession(bytes).add(this);
        }
    }

    /** Runs a task after a delay. If the client is closed before, the command fails. */
    private void pause(long delayNanos, Runnable task) {
        cancelTimer = engine.loop().schedule(delayNanos, () -> {
            endPause();
            task.run();
        });
        engine.dependents().add(this);
    }

    private void endPause() {
        cancelTimer.run();
        engine.dependents().remove(this);
    }

    @Override
    public boolean isWaiting() {
        return !outcome.isDone();
    }

    @Override
    public void opened(ClusterSession open) {
        endPause();
        if (CallQueue.isTooLate(restNanos(), timeoutNanos())) {
            fail(new NotAppliedException(operation.what() + " was not sent: session " + open.id()
                    + " opened only at the end of the request timeout; it is safe to try again"));
            return;
        }
        if (before.history() != engine.history() && CommandKinds.hasConditions(command)) {
            fail(new NotAppliedException(
                    operation.what() + " was not sent: the cluster was set up again or restored, so its"
                            + " conditions may name revisions that mean something else there; read again, and retry"));
            return;
        }
        // What it names may have changed with the session, such as the index of a registration.
        operation.fill().accept(command.clear());
        session = open;
        open.window().add(this);
    }

    @Override
    public void givenUp() {
        endPause();
        engine.sessions().forget(this);
        fail(engine.sessions().notOpened(operation.what()));
    }

    @Override
    public void sessionEnded() {
        endPause();
        fail(engine.closed(operation.what()));
    }

    @Override
    protected Rank rank() {
        return rank;
    }

    @Override
    protected boolean hasSmallResult() {
        return CommandKinds.hasSmallResult(command);
    }

    @Override
    protected int bytes() {
        return bytes;
    }

    @Override
    protected Executor caller() {
        return caller;
    }

    @Override
    protected boolean hasTimeout() {
        return retry == Retry.UNTIL_TIMEOUT;
    }

    @Override
    protected void timedOut() {
        fail(CallQueue.stuck(operation.what()));
    }

    @Override
    protected void evicted() {
        fail(
                isCutOff()
                        ? session == null ? engine.closed(operation.what()) : session.notApplied(operation.what())
                        : new NotAppliedException(
                                operation.what() + " was not sent: " + Engine.REPAIRED + "; it is safe to try again"));
    }

    @Override
    protected boolean enters() {
        if (isWanted != null && !isWanted.getAsBoolean()) {
            fail(new NotAppliedException(operation.what() + " was not sent: its caller has given up"));
        }
        isWanted = null;
        sentNanos = engine.runtime().nanoTime();
        before = session == null ? engine.seen().before() : null;
        return !outcome.isDone();
    }

    // ---- in flight -------------------------------------------------------------------------------------------------

    @Override
    protected byte[] encode(long sequence, long after, long acknowledged) {
        if (session == null) {
            return Proposer.encodeWithoutSession(command);
        }
        carriedAcknowledgement = acknowledged;
        return session.encode(rejection == null ? command : ClusterSession.noOp(), sequence, after, acknowledged);
    }

    @Override
    protected boolean becomesNoOp(RequestException cause) {
        rejection = CommandKinds.hasResultOfNoOp(command) ? null : cause;
        return rejection != null;
    }

    @Override
    protected Verdict judge(ClientResponse.Applied response) {
        result = Wire.resultOrNull(response.result());
        Error.Code error =
                result == null ? Error.Code.UNSPECIFIED : result.getError().getCode();
        blockage = error == Error.Code.BLOCKED ? result.getError() : blockage;
        return switch (error) {
            case OUT_OF_ORDER -> Verdict.OUT_OF_ORDER;
            case BLOCKED -> Verdict.BLOCKED;
            // The cluster did not store this rejection. With the same number the command is applied at most once.
            case TOO_MANY_OUTSTANDING -> hasTimeout() ? Verdict.FINAL : Verdict.BLOCKED;
            default -> Verdict.FINAL;
        };
    }

    /** A client that opens its session on demand promises no order. */
    @Override
    protected boolean yieldsWhenBlocked() {
        return hasTimeout() && (blocking != null || engine.opensOnDemand());
    }

    @Override
    protected boolean outlastsTimeout(boolean isInDoubt) {
        return retry == Retry.UNTIL_RESPONSE || (retry == Retry.UNTIL_KNOWN && isInDoubt);
    }

    @Override
    protected void overdue() {
        session.liveness().unanswered();
    }

    @Override
    protected void applied(long sequence, ClientResponse.Applied response) {
        if (result == null) {
            fail(Wire.unreadableResult(operation.what()));
            return;
        }
        if (session == null) {
            engine.seen().applied(response.index(), before);
        } else {
            session.responded(sequence, carriedAcknowledgement, response, result, sentNanos);
        }
        if (rejection != null && result.hasDone()) {
            failed(rejection);
        } else if (!result.hasError()) {
            long id = session == null ? SessionOpener.NONE : session.id();
            Outcome known = new Outcome(response.index(), result, sentNanos, id);
            finish(true);
            outcome.complete(known);
        } else if (Failures.isLimitOfResults(result.getError())) {
            yieldOrFail(result.getError());
        } else if (result.getError().getCode() != Error.Code.LOCKED || !retriesLater(this::retry)) {
            fail(Failures.ofRefusal(operation.what(), result.getError()));
        }
    }

    /** Schedules the retry of a command that was certainly not applied under its number. Returns false if there is no time. */
    private boolean retriesLater(Runnable task) {
        endTurn(false);
        if (lockedRetries == 0) {
            firstLockedNanos = sinceNanos;
        }
        long delayNanos = LOCKED_RETRIES.delayNanos(lockedRetries++);
        if (!hasTimeout() || rank == Rank.UNBLOCKING || nanoTime() + delayNanos - firstLockedNanos >= timeoutNanos()) {
            return false;
        }
        rejection = null;
        pause(delayNanos, task);
        return true;
    }

    /** Lets later commands pass, if they owe this one no order, and retries behind them. */
    private void yieldOrFail(Error obstacle) {
        Runnable inTurn = () -> {
            if (CallQueue.isTooLate(timeoutNanos() - (nanoTime() - firstLockedNanos), timeoutNanos())) {
                fail(Failures.ofRefusal(operation.what(), obstacle));
            } else if (isWaiting()) {
                retry();
            }
        };
        if (yieldsWhenBlocked()
                && retriesLater(() -> engine.commands().yielded().add(inTurn))) {
            turn = inTurn;
        } else {
            fail(Failures.ofRefusal(operation.what(), obstacle));
        }
    }

    private void retry() {
        if (blocking != null && blocking.hasReturned()) {
            // Under a new number it could follow the next command of its own thread.
            fail(new NotAppliedException(operation.what() + " was not retried: its caller has given up"));
        } else {
            route();
        }
    }

    private void endTurn(boolean hasSucceeded) {
        if (turn != null) {
            engine.commands().yielded().remove(turn, hasSucceeded);
        }
    }

    @Override
    protected void failed(RequestException failure) {
        if (session != null && !Failures.isAnswered(failure)) {
            session.liveness().unanswered();
        }
        if (session == null
                && failure instanceof MalformedRequestException
                && command.getVersion() == FormatVersions.WITHOUT_SESSION) {
            // The leader rejects this format until all members know it. In a session the command needs only an older
            // one.
            needsSession = true;
            sinceNanos = nanoTime();
            route();
        } else if (session != null && isCutOff()) {
            fail(session.cutOff(operation.what(), failure));
        } else if (failure instanceof BusyException && blockage != null) {
            yieldOrFail(blockage);
        } else {
            fail(Failures.ofCommand(subjectOf(failure), failure));
        }
    }

    /** A leader rejects a new feature by the format of its command, which tells the caller nothing. */
    private String subjectOf(RequestException failure) {
        if (!(failure instanceof MalformedRequestException)) {
            return operation.what();
        }
        if (FormatVersions.keepsLifetime(command)) {
            return operation.what() + " that keeps a key's lifetime";
        }
        return FormatVersions.hasLongKeys(command)
                ? operation.what() + " with a key of more than " + StateLimit.NAME_BYTES.value() + " bytes"
                : operation.what();
    }

    private boolean isCutOff() {
        return session == null ? engine.hasEnded() : session.isOver();
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    @Override
    public void abandon() {
        endPause();
        engine.sessions().forget(this);
        fail(Failures.ofCommand(operation.what(), new OutcomeUnknownException(Engine.REPAIRED)));
    }

    private void fail(RequestException failure) {
        finish(false);
        outcome.completeExceptionally(failure);
    }

    private void finish(boolean hasSucceeded) {
        endTurn(hasSucceeded);
        if (engine.unfinished().remove(this) && capacity != null) {
            capacity.release(bytes);
        }
    }

    private long restNanos() {
        return timeoutNanos() - (nanoTime() - sinceNanos);
    }

    private long timeoutNanos() {
        return Durations.toNanos(engine.options().requestTimeout());
    }

    private long nanoTime() {
        return engine.dispatcher().nanoTime();
    }
}
