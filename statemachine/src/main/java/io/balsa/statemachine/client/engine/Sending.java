package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.Backoff;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.FormatVersions;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Command;
import io.balsa.statemachine.proto.Error;
import io.balsa.statemachine.proto.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * One command from its caller to its outcome. It waits for a session, then for a number, and is then sent for as long as its {@link Retry} says. It
 * stays in its first session: the cluster recognizes a duplicate only there, and the next one lacks the locks that its caller relied on. Owned by the
 * loop after its construction.
 */
// The responses reach this object, which completes the outcome.
@SuppressWarnings("FutureReturnValueIgnored")
final class Sending extends CommandWindow.Entrant implements SessionSuccession.Waiter, Dependents.Dependent {
    /** Grows only with rejections, so that a full cluster gets fewer requests. */
    static final Backoff RETRIES = Backoff.ofMillis(50, 5_000);

    /** While a transaction over several groups holds a key or counter of the command. */
    private static final Backoff LOCKED_RETRIES = Backoff.ofMillis(2, 200);

    private final Engine engine;
    private final Operation operation;
    private final Command.Builder command;
    private final int bytes;
    private final Retry retry;
    /** Null if it needs none. */
    private final Capacity capacity;
    /** Runs requests in the trace of the caller. */
    private final Executor caller;

    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    private BooleanSupplier isWanted;
    private boolean needsSession;
    /** False if it is sent at once, with its whole timeout. */
    private boolean hasWaited;
    /** Null while it has none, and if it is sent without one. */
    private ClusterSession session;

    private Runnable cancelTimer = () -> {};

    // While it has a number.
    private CommandWindow.Slot slot;
    private byte[] encoded;
    private long sentNanos;
    private SessionReads.Before before;
    /** Null between two calls. */
    private CompletableFuture<ClientResponse.Applied> call;

    private boolean isInDoubt;
    private boolean isCutOff;
    private int rejections;

    private int lockedRetries;
    private long firstLockedNanos;

    /** A command for whichever session is open. */
    Sending(Engine engine, Operation operation, Command.Builder command, Capacity capacity) {
        this(engine, operation, command, Retry.UNTIL_TIMEOUT, capacity, null);
    }

    /** A command for this session only; see {@link ClusterSession#send}. */
    Sending(Engine engine, Operation operation, Retry retry, ClusterSession session, BooleanSupplier isWanted) {
        this(engine, operation, operation.build(), retry, null, session);
        this.isWanted = isWanted;
    }

    private Sending(
            Engine engine,
            Operation operation,
            Command.Builder command,
            Retry retry,
            Capacity capacity,
            ClusterSession pinned) {
        this.engine = engine;
        this.operation = operation;
        this.command = command;
        this.bytes = operation.valueBytes() + operation.what().length();
        this.retry = retry;
        this.capacity = capacity;
        this.session = pinned;
        this.needsSession = !engine.opensOnDemand() || CommandKinds.needsSession(command);
        this.caller = engine.options().tracing().here();
    }

    CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    void begin() {
        if (operation.isGivingBack()) {
            engine.commands().releaseBegan();
        }
        startTimeout();
    }

    private void startTimeout() {
        sinceNanos = nanoTime();
        hasWaited = false;
        route();
        hasWaited = true;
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
            awaitSession();
        } else {
            engine.commands().withoutSession().add(this);
        }
    }

    private void awaitSession() {
        pause(restNanos(nanoTime()), this::givenUp);
        engine.sessions().whenOpen(this);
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
        if (CallQueue.isTooLate(restNanos(nanoTime()), timeoutNanos())) {
            fail(new NotAppliedException(operation.what() + " was not sent: session " + open.id()
                    + " opened only at the end of the request timeout; it is safe to try again"));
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
    boolean isUpkeep() {
        return operation.isUpkeep();
    }

    @Override
    boolean hasSmallResult() {
        return CommandKinds.hasSmallResult(command);
    }

    @Override
    int bytes() {
        return bytes;
    }

    @Override
    boolean hasTimeout() {
        return retry == Retry.UNTIL_TIMEOUT;
    }

    @Override
    void timedOut() {
        fail(CallQueue.stuck(operation.what()));
    }

    @Override
    void evicted() {
        fail(session == null ? engine.closed(operation.what()) : session.notApplied(operation.what()));
    }

    // ---- in flight -------------------------------------------------------------------------------------------------

    @Override
    void start() {
        if (isWanted != null && !isWanted.getAsBoolean()) {
            fail(new NotAppliedException(operation.what() + " was not sent: its caller has given up"));
            return;
        }
        isWanted = null;
        slot = window().enter(this);
        sentNanos = hasWaited ? nanoTime() : sinceNanos;
        if (session == null) {
            before = engine.reads().before();
            encoded = Proposer.encodeWithoutSession(command);
        } else {
            encoded = session.encode(command, slot.sequence);
        }
        caller.execute(this::propose);
    }

    private void propose() {
        Duration timeout = hasTimeout() && hasWaited
                ? Duration.ofNanos(restNanos(sentNanos))
                : engine.options().requestTimeout();
        call = engine.proposer().propose(encoded, isUpkeep(), session == null ? Retry.ONCE : retry, timeout);
        engine.loop().when(call, this::callEnded);
    }

    private void callEnded(ClientResponse.Applied applied, Throwable failure) {
        call = null;
        if (failure != null) {
            failed(failure);
            return;
        }
        try {
            responded(applied, Wire.result(applied.result(), operation.what()));
        } catch (RequestException unreadable) {
            leave(true);
            fail(unreadable);
        }
    }

    private void responded(ClientResponse.Applied applied, Result result) {
        Error.Code error = result.getError().getCode();
        if (session == null) {
            engine.reads().applied(applied.index(), before);
        } else {
            session.responded(slot.sequence, applied, result, sentNanos);
        }
        if (error == Error.Code.TOO_MANY_OUTSTANDING && !hasTimeout()) {
            // The cluster did not store this rejection. With the same number the command is applied at most once.
            proposeAgain();
            return;
        }
        leave(true);
        if (!result.hasError()) {
            long id = session == null ? SessionOpener.NONE : session.id();
            finish();
            outcome.complete(new Outcome(applied.index(), result, sentNanos, id));
        } else if (error != Error.Code.LOCKED || !waitsForTransaction()) {
            fail(Failures.ofRefusal(operation.what(), result.getError()));
        }
    }

    /** Sends the command again after a delay, under another number, since the cluster stores the rejection. Returns false if there is no time. */
    private boolean waitsForTransaction() {
        if (lockedRetries == 0) {
            firstLockedNanos = sinceNanos;
        }
        long delayNanos = LOCKED_RETRIES.delayNanos(lockedRetries++);
        if (!hasTimeout()
                || !CommandKinds.mayWaitForTransaction(command)
                || nanoTime() + delayNanos - firstLockedNanos >= timeoutNanos()) {
            return false;
        }
        pause(delayNanos, this::route);
        return true;
    }

    private void failed(Throwable failure) {
        boolean isRejected = Failures.isRefusal(failure);
        if (session != null && !Failures.isAnswered(failure)) {
            session.liveness().unanswered();
        }
        isInDoubt |= !(failure instanceof NotAppliedException);
        // After a rejection, an earlier copy may still be applied.
        if (!hasTimeout() && (isCutOff || (retry == Retry.UNTIL_KNOWN ? isInDoubt : !isRejected))) {
            rejections = isRejected ? rejections + 1 : 0;
            proposeAgain();
            return;
        }
        leave(false);
        if (session == null
                && failure instanceof MalformedRequestException
                && command.getVersion() == FormatVersions.WITHOUT_SESSION) {
            // The leader rejects this format until all members know it. In a session the command needs only an older
            // one.
            needsSession = true;
            startTimeout();
        } else if (isCutOff && session != null) {
            fail(session.cutOff(operation.what(), failure));
        } else {
            fail(Failures.ofCommand(operation.what(), failure));
        }
    }

    private void proposeAgain() {
        if (isCutOff) {
            leave(false);
            fail(isInDoubt ? session.cutOff(operation.what()) : session.notApplied(operation.what()));
        } else {
            cancelTimer = engine.loop().schedule(RETRIES.delayNanos(rejections), () -> caller.execute(this::propose));
        }
    }

    @Override
    void cutOff() {
        isCutOff = true;
        if (call == null) {
            cancelTimer.run();
            proposeAgain();
        } else {
            engine.proposer().giveUp(call, session == null ? "the client was closed" : session.end());
        }
    }

    private void leave(boolean hasResponse) {
        CommandWindow.Slot left = slot;
        slot = null;
        encoded = null;
        window().leave(left, hasResponse);
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    private void fail(RequestException failure) {
        finish();
        outcome.completeExceptionally(failure);
    }

    private void finish() {
        if (capacity != null) {
            capacity.release(bytes);
        }
        if (operation.isGivingBack()) {
            // After the continuations of the outcome, which may release something else instead.
            engine.loop().execute(engine.commands()::releaseEnded);
        }
    }

    private CommandWindow<Sending> window() {
        return session == null ? engine.commands().withoutSession() : session.window();
    }

    private long restNanos(long nowNanos) {
        return timeoutNanos() - (nowNanos - sinceNanos);
    }

    private long timeoutNanos() {
        return Durations.toNanos(engine.options().requestTimeout());
    }

    private long nanoTime() {
        return engine.runtime().nanoTime();
    }
}
