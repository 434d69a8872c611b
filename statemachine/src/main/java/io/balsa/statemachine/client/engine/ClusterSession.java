package io.balsa.statemachine.client.engine;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.Durations;
import io.balsa.raft.client.Futures;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** One session at the cluster: its liveness, its commands, and everything that ends with it. */
public final class ClusterSession {
    private final long id;
    private final SessionOptions options;
    private final ByteString nonce;
    private final SessionLiveness liveness;
    private final NumberedCommands commands;
    private final Dependents dependents = new Dependents(this::isOver);
    private final AtomicLong aliveIndex;

    /**
     * Creates the object of a session that was just opened.
     *
     * @param seen gets the log index of each answer
     * @param onState gets each change of state, in order. It is called under a lock, so it must only pass the change on
     */
    ClusterSession(
            SessionOpener.Opened opened,
            RaftClient client,
            SessionOptions options,
            SessionRuntime runtime,
            LongConsumer seen,
            BiConsumer<ClusterSession, SessionState> onState) {
        this.options = options;
        this.id = opened.id();
        this.nonce = opened.nonce();
        this.aliveIndex = new AtomicLong(opened.index());
        this.liveness = new SessionLiveness(
                runtime,
                Durations.toNanos(options.ttl()),
                opened.sentNanos(),
                options.keepAlive(),
                this::keepAlive,
                state -> onState.accept(this, state));
        this.commands = new NumberedCommands(this, client, options, runtime, seen);
    }

    /**
     * Whether the cluster has opened it. If not, it stands for the time before the first session, and its state is {@code
     * LOST}.
     */
    boolean wasOpened() {
        return id != SessionOpener.NONE;
    }

    /** Begins to send keep-alives and to watch the deadline. */
    void start() {
        liveness.start();
    }

    private CompletableFuture<?> keepAlive() {
        return commands.keepAlive();
    }

    public long id() {
        return id;
    }

    /** The index of the last entry at which the session certainly lived; 0 if the client uses another cluster since. */
    public long aliveIndex() {
        return aliveIndex.get();
    }

    /** Notes that a command of this session was applied. */
    void livedAt(long index) {
        aliveIndex.accumulateAndGet(index, Math::max);
    }

    /** Ends it here, since the client uses another cluster from now on. */
    public void endedWithItsCluster() {
        aliveIndex.set(0);
        liveness.expired();
    }

    ByteString nonce() {
        return nonce;
    }

    public SessionLiveness liveness() {
        return liveness;
    }

    public NumberedCommands commands() {
        return commands;
    }

    /** Sends a command in this session, after those that are queued. */
    public CompletableFuture<Outcome> send(Operation operation, Retry retry) {
        return send(operation, retry, () -> true);
    }

    /**
     * Sends a command in this session, after those that are queued.
     *
     * @param isWanted asked once, just before the command is first sent. If not, it fails as not applied
     */
    // The outcome gets every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<Outcome> send(Operation operation, Retry retry, BooleanSupplier isWanted) {
        if (retry == Retry.UNTIL_RESPONSE) {
            return commands.settleInAnyCase(operation);
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Executor caller = options.tracing().here();
        commands.enterInTurn(operation.isUpkeep(), operation.valueBytes(), () -> true, sequence -> {
            if (isOver() || !isWanted.getAsBoolean()) {
                commands.abandon(sequence);
                outcome.completeExceptionally(notApplied(operation.what()));
                return;
            }
            caller.execute(() -> Futures.pass(
                    () -> retry == Retry.UNTIL_KNOWN
                            ? commands.settle(operation, sequence)
                            : commands.send(operation, sequence, options.requestTimeout()),
                    outcome));
        });
        return outcome;
    }

    /** Sends a command until it is applied or this session ends, even if the cluster rejects it at a limit. */
    public void insist(Operation operation) {
        commands.insist(operation);
    }

    /** Everything that ends when this session is lost or closed. */
    public Dependents dependents() {
        return dependents;
    }

    /** Whether it is lost or closed. */
    public boolean isOver() {
        return liveness.state().isFinal();
    }

    /** How the session ended, for messages. */
    String end() {
        return name(id) + (liveness.state() == SessionState.LOST ? " was lost" : " was closed");
    }

    /**
     * The failure of a command whose session has ended.
     *
     * @param failure the failure of its last attempt
     */
    RequestException cutOff(String what, Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof OutcomeUnknownException) {
            return cutOff(what);
        }
        boolean isNotSent = cause instanceof NotAppliedException && !Failures.isRefusal(cause);
        return isNotSent && isClosed() ? closed(what, id) : Failures.ofCommand(what, failure);
    }

    /** The failure of a command that may have been applied before its session ended. */
    public RequestException cutOff(String what) {
        return liveness.state() == SessionState.LOST
                ? new SessionExpiredException(what + " was not confirmed before session " + id
                        + " was lost. It may have been applied, and is not sent again: read the state to find out."
                        + " The next request opens another session")
                : new OutcomeUnknownException(
                        what + " was not confirmed before session " + id + " was closed; read the state to find out");
    }

    /** The failure of a command that reached no server before its session ended. */
    RequestException notApplied(String what) {
        return isClosed()
                ? closed(what, id)
                : new NotAppliedException(
                        what + " was not applied: " + end() + " before a server had it; it is safe to try again");
    }

    /** Whether the application has closed the {@link Session}, so that a retry there is useless. */
    private boolean isClosed() {
        return liveness.state() == SessionState.CLOSED;
    }

    /** The failure of a request after the application has closed the session. */
    public static RequestException closed(String what, long id) {
        return new NotAppliedException(what + ": " + name(id) + " is closed; open a new one");
    }

    private static String name(long id) {
        return id == SessionOpener.NONE ? "the session" : "session " + id;
    }
}
