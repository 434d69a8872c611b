package io.balsa.statemachine.internal.client.engine;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.raft.internal.client.engine.Entrant;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.operation.ErrorReasons;
import io.balsa.statemachine.internal.operation.SessionCheck;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * One session at the cluster: its liveness, its commands, and everything that ends with it. Owned by the loop; its id and liveness can be read, and
 * commands be sent, from any thread.
 */
public final class ClusterSession {
    /** A larger result is acknowledged soon, not only by the next command: the cluster has little capacity for such results. */
    private static final int SMALL_RESULT_BYTES = 4 << 10;

    /** The time in which a command of the application may carry that acknowledgement. */
    private static final long ACKNOWLEDGEMENT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long INSIST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final Log LOG = Log.of(ClusterSession.class);

    private final Engine engine;
    private final long id;
    private final ByteString nonce;
    private final int check;

    private final SessionLiveness liveness;
    private final CommandWindow window;
    private final Dependents dependents;
    private final DenialWarning keepAliveDenial = new DenialWarning(LOG);
    private final OwnedServices services = new OwnedServices();
    private long aliveIndex;
    private long lastLargeResult;
    /** The highest acknowledgement in a keep-alive or an applied command. A command that is only sent may be rejected with its acknowledgement. */
    private long sentAcknowledgement;

    private boolean isAcknowledgementScheduled;

    /**
     * Creates the object of a session that was just opened.
     *
     * @param onState gets the changes of state in the loop. It may be called by any task that asks for the state, so it must only pass them on
     */
    ClusterSession(Engine engine, SessionOpener.Opened opened, BiConsumer<ClusterSession, SessionState> onState) {
        this.engine = engine;
        this.id = opened.id();
        this.nonce = opened.nonce();
        this.check = SessionCheck.of(nonce);

        this.aliveIndex = opened.index();
        this.liveness = new SessionLiveness(
                engine.loop(),
                engine.runtime(),
                Durations.toNanos(engine.options().ttl()),
                opened.sentNanos(),
                engine.options().keepAlive(),
                this::keepAlive,
                state -> onState.accept(this, state));
        this.window = engine.newWindow(
                CommandWindow.Limits.of(opened.maxResults()),
                opened.generation() == 0 ? CommandWindow.Guarantee.ONCE : CommandWindow.Guarantee.IN_ORDER,
                this::isOver);
        this.dependents = new Dependents(engine.loop(), this::isOver);
    }

    /**
     * Whether the cluster has opened it. If not, it stands for the time before the first session, and its state is {@code
     * LOST}.
     */
    boolean wasOpened() {
        return id != SessionOpener.NONE;
    }

    public long id() {
        return id;
    }

    /** The index of the last entry at which the session certainly lived; 0 if the client uses another cluster since. */
    public long aliveIndex() {
        return aliveIndex;
    }

    /** Ends it here, since the client uses another cluster from now on. May be called from any thread. */
    public void endedWithItsCluster() {
        engine.loop().run(() -> aliveIndex = 0);
        liveness.expired();
    }

    ByteString nonce() {
        return nonce;
    }

    public SessionLiveness liveness() {
        return liveness;
    }

    public OwnedServices services() {
        return services;
    }

    CommandWindow window() {
        return window;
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
    public CompletableFuture<Outcome> send(Operation operation, Retry retry, BooleanSupplier isWanted) {
        Sending sending = new Sending(engine, operation, retry, this, isWanted);
        engine.loop().run(sending::begin);
        return sending.outcome();
    }

    /** Sends a command until it is applied or this session ends, even if the cluster rejects it at a limit. */
    public void insist(Operation operation) {
        insist(operation, new DenialWarning(LOG));
    }

    private void insist(Operation operation, DenialWarning denial) {
        engine.loop().when(send(operation, Retry.UNTIL_RESPONSE), (outcome, failure) -> {
            denial.note("a cleanup is retried until its session ends", failure);
            if (failure != null && !(failure instanceof InvalidRequestException) && !isOver()) {
                // The rejection is stored under the old number, so it needs a new one.
                engine.loop().schedule(INSIST_NANOS, () -> insist(operation, denial));
            }
        });
    }

    /** A command that only renews the session, and takes its number. */
    static Command.Builder noOp() {
        return Command.newBuilder().setKeepAlive(KeepAlive.getDefaultInstance());
    }

    /** The bytes of a command of this session; see {@link Entrant#encode}. */
    byte[] encode(Command.Builder command, long sequence, long after, long acknowledged) {
        if (after == Entrant.UNORDERED) {
            command.clearAfter();
        } else {
            command.setAfter(after);
        }
        return Proposer.encode(command.setSessionCheck(check), id, sequence, acknowledged);
    }

    private void expiredAtCluster(Error error) {
        if (!isOver() && ErrorReasons.of(error) == Error.Reason.SESSION_OF_ANOTHER_CLIENT) {
            LOG.warn(
                    "the id of session {} belongs to another client now: the cluster has lost its data, and was set up again",
                    id);
            aliveIndex = 0;
        }
        liveness.expired();
    }

    /** Learns from the response to a command that was first sent at the given time, and has carried the given acknowledgement. */
    void responded(long sequence, long acknowledged, ClientResponse.Applied applied, Result result, long sentNanos) {
        sentAcknowledgement = Math.max(sentAcknowledgement, acknowledged);
        if (!result.hasError()) {
            renewed(applied.index(), result, sentNanos);
        } else if (result.getError().getCode() == Error.Code.SESSION_EXPIRED) {
            expiredAtCluster(result.getError());
        }
        engine.seen().seen(applied.index());
        if (applied.result().length > SMALL_RESULT_BYTES) {
            lastLargeResult = Math.max(lastLargeResult, sequence);
        }
        if (lastLargeResult > sentAcknowledgement && !isAcknowledgementScheduled) {
            isAcknowledgementScheduled = true;
            engine.loop().schedule(ACKNOWLEDGEMENT_DELAY_NANOS, this::acknowledge);
        }
    }

    private void renewed(long index, Result result, long sentNanos) {
        liveness.confirmed(sentNanos);
        aliveIndex = Math.max(aliveIndex, index);
        if (!result.hasError()) {
            services.reported(result.getServiceDigest(), index);
        }
    }

    private void acknowledge() {
        isAcknowledgementScheduled = false;
        if (Math.min(lastLargeResult, window.acknowledged()) > sentAcknowledgement && !isOver()) {
            CompletableFuture<?> unused = keepAlive();
        }
    }

    /**
     * Sends a keep-alive, past the window and its queues. Its call lasts for the whole TTL, since even a late response renews the session from the time
     * when it was sent.
     *
     * @return completed when it has ended or is overdue, so that the next one may follow
     */
    private CompletableFuture<?> keepAlive() {
        Loop loop = engine.loop();
        long sequence = window.numberOfKeepAlive();
        long sentNanos = engine.runtime().nanoTime();
        sentAcknowledgement = Math.min(window.acknowledged(), sequence - 1);
        byte[] command = encode(noOp(), sequence, Entrant.UNORDERED, sentAcknowledgement);
        Duration ttl = engine.options().ttl();
        CompletableFuture<ClientResponse.Applied> call = engine.proposer().propose(command, true, ttl);
        Dependents.Dependent untilEnd = () -> engine.proposer().giveUp(call, end());
        dependents.add(untilEnd);

        CompletableFuture<Void> over = new CompletableFuture<>();
        long overdueNanos = Math.min(
                Durations.toNanos(ttl) / 3, Durations.toNanos(engine.options().requestTimeout()));
        Runnable cancelOverdue = loop.schedule(overdueNanos, () -> {
            liveness.unansweredSince(sentNanos);
            over.complete(null);
        });
        loop.when(call, (applied, failure) -> {
            dependents.remove(untilEnd);
            cancelOverdue.run();
            keepAliveDenial.note("the session can't be kept alive, and will be lost with its locks", failure);
            if (failure == null) {
                keptAlive(applied, sentNanos);
            } else if (!Failures.isAnswered(failure)) {
                liveness.unansweredSince(sentNanos);
            }
            over.complete(null);
        });
        return over;
    }

    private void keptAlive(ClientResponse.Applied applied, long sentNanos) {
        Result result = Wire.resultOrNull(applied.result());
        if (result == null) {
            return;
        }
        Error.Code error = result.getError().getCode();
        // Later commands acknowledge its number without waiting for it. The cluster renews the session before it looks
        // at the number.
        if (!result.hasError() || error == Error.Code.ALREADY_ACKNOWLEDGED) {
            renewed(applied.index(), result, sentNanos);
        } else if (error == Error.Code.SESSION_EXPIRED) {
            expiredAtCluster(result.getError());
        }
        engine.seen().seen(applied.index());
    }

    /**
     * Ends the session at the cluster, past the window and its queues.
     *
     * @return completed when the session has ended there; exceptionally if that is unknown after the timeout
     */
    CompletableFuture<?> closeAtCluster() {
        Operation operation = Operation.upkeep(
                "close session " + id, command -> command.setCloseSession(CloseSession.getDefaultInstance())
                        .setSessionCheck(check));
        long acknowledged = window.acknowledged();
        Duration timeout = engine.options().requestTimeout();
        return engine.loop()
                .adopt(engine.proposer().send(operation, id, window.numberOfClose(), acknowledged, timeout))
                .thenAccept(outcome -> {
                    Error.Code error = outcome.result().getError().getCode();
                    if (error != Error.Code.UNSPECIFIED && error != Error.Code.SESSION_EXPIRED) {
                        throw new NotAppliedException(operation.what() + " was refused: " + error);
                    }
                });
    }

    /** Everything that ends when this session is lost or closed. */
    public Dependents dependents() {
        return dependents;
    }

    /** Notifies its commands and dependents that it is over. */
    void endAll() {
        window.end(end());
        dependents.endAll();
    }

    /** Fails its commands, and restarts its keep-alives; see {@link Loop#onFailure}. */
    void repair() {
        window.end(Engine.REPAIRED);
        isAcknowledgementScheduled = false;
        liveness.repair();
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
