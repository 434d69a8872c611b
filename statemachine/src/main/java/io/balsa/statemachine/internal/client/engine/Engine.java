package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.CallTracing;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What the features of one client share: its loop, its sessions at the cluster, its commands and its reads. Requests may begin on any thread, and
 * their futures complete in the loop.
 */
public final class Engine {
    /** Why calls fail in a {@linkplain Loop#onFailure repair}. */
    public static final String REPAIRED = "a task of the client has failed, as its log shows";

    private static final Log LOG = Log.of(Engine.class);
    private static final long LAST_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final boolean opensOnDemand;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final Dispatcher dispatcher;
    private final Loop loop;
    private final Unfinished unfinished;
    private final Proposer proposer;
    private final SeenLog seen;
    private final SessionReads reads;
    private final ParkedQueries parked;
    private final SessionSuccession sessions;
    private final Sender commands;
    private final StateListeners listeners;
    private final Dependents dependents;
    private final WaitLimit waits = new WaitLimit();
    private final Holders holders;
    /** Set by the caller of {@code close}. Requests that were enqueued before it are still sent. */
    private final AtomicBoolean ended = new AtomicBoolean();
    /** Set when the loop has come to the close. */
    private boolean hasEnded;

    /** Written only by the loop. */
    private volatile int repairs;

    private Runnable removeRepair = () -> {};

    /**
     * Creates a client, which does nothing until it is {@linkplain #start started}.
     *
     * @param explanation adds details to the reason why no session could be opened
     * @param opened the first session, or {@link SessionOpener#notYet}
     */
    public Engine(
            RaftClient client,
            SessionOptions options,
            SessionRuntime runtime,
            UnaryOperator<String> explanation,
            SessionOpener.Opened opened,
            boolean opensOnDemand) {
        this.opensOnDemand = opensOnDemand;
        this.options = options;
        this.runtime = runtime;
        this.holders = new Holders(opened.nonce());
        this.dispatcher = Dispatcher.of(client);
        this.loop = dispatcher.loop().with(runtime::schedule);
        this.unfinished = new Unfinished(loop);
        this.proposer = new Proposer(client, runtime);
        this.dependents = new Dependents(loop, this::hasEnded);
        this.seen = new SeenLog(() -> sessions().endWithTheirCluster());
        this.reads = new SessionReads(this, client, !opensOnDemand);
        this.parked = new ParkedQueries(this, client);
        this.listeners = new StateListeners(loop, runtime.events(), runtime::nanoTime);
        this.commands = new Sender(this);
        this.sessions = new SessionSuccession(this, opened, explanation);
    }

    /**
     * Begins to keep the session alive, or to open it in the background.
     *
     * @param restore registers the services again in a new session. It also gets the ids of lost sessions that still exist at the cluster
     */
    public void start(BiFunction<ClusterSession, Set<Long>, CompletableFuture<?>> restore) {
        loop.run(() -> {
            removeRepair = loop.onFailure(failure -> repair());
            sessions.start(restore);
            if (!opensOnDemand && !sessions.wasOpen()) {
                sessions.reopen();
            }
        });
    }

    /** The session and its locks survive, if its time allows. Calls and waits fail, and watches resume from their cursors. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop writes it.
    private void repair() {
        repairs++;
        commands.endWithoutSession(REPAIRED);
        sessions.repair();
        reads.repair();
        unfinished.abandonAll();
        parked.repair();
        dependents.all().forEach(Dependents.Dependent::repair);
    }

    /** How often the client has repaired itself. */
    int repairs() {
        return repairs;
    }

    /** Runs a task in the loop, in the trace of the caller. */
    public void enqueue(Runnable task) {
        Executor caller = options.tracing().here();
        loop.run(() -> caller.execute(task));
    }

    /** Starts a request in the loop, in the trace of the caller. */
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request) {
        if (loop.inLoop() || options.tracing() == CallTracing.NONE) {
            return loop.call(request);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        enqueue(() -> Futures.pass(request, result));
        return result;
    }

    /** Whether the session at the cluster is opened only when a command needs it. */
    boolean opensOnDemand() {
        return opensOnDemand;
    }

    /** Whether this client is embedded in a voter, which may become the leader. */
    public boolean isInVoter() {
        return dispatcher.isInVoter();
    }

    public Proposer proposer() {
        return proposer;
    }

    SessionReads reads() {
        return reads;
    }

    SeenLog seen() {
        return seen;
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    Unfinished unfinished() {
        return unfinished;
    }

    CommandWindow newWindow(CommandWindow.Limits limits, CommandWindow.Guarantee guarantee, BooleanSupplier isOver) {
        return new CommandWindow(dispatcher, limits, guarantee, options.requestTimeout(), isOver);
    }

    /** The loop that owns the state of this client. */
    public Loop loop() {
        return loop;
    }

    public SessionOptions options() {
        return options;
    }

    public StateListeners listeners() {
        return listeners;
    }

    /** The id of the current session at the cluster. */
    public long id() {
        return sessions.present().id();
    }

    public SessionState state() {
        return ended.get() ? SessionState.CLOSED : sessions.present().liveness().state();
    }

    public long lastSeenIndex() {
        return seen.index();
    }

    /** Rejects all further requests. Returns true only for the first call. */
    public boolean markClosed() {
        return ended.compareAndSet(false, true);
    }

    /** Whether a request of the calling thread comes after the close. */
    boolean rejectsCalls() {
        return loop.inLoop() ? hasEnded : ended.get();
    }

    /** Whether the loop has closed the client. */
    boolean hasEnded() {
        return hasEnded;
    }

    /**
     * Completes the accepted commands, for at most the request timeout, and then ends everything that depends on the client. Called after {@link
     * #markClosed}.
     *
     * @param atTheCluster whether to end the session there too; otherwise it expires
     * @return completed normally when that is done or has failed
     */
    public CompletableFuture<?> end(boolean atTheCluster) {
        return call(() -> {
            // An application must be able to stop while its cluster is away.
            if (!opensOnDemand && sessions.present().isOver()) {
                return endNow(atTheCluster);
            }
            CompletableFuture<Void> drained = unfinished.drained();
            Runnable cancelTimeout =
                    loop.schedule(Durations.toNanos(options.requestTimeout()), () -> drained.complete(null));
            return drained.thenCompose(done -> {
                cancelTimeout.run();
                return endNow(atTheCluster);
            });
        });
    }

    private CompletableFuture<Object> endNow(boolean atTheCluster) {
        int abandoned = unfinished.delayingClose();
        if (abandoned > 0) {
            LOG.warn(
                    "session {} is closed with {} unfinished calls, which the cluster can't complete within the request timeout of {};"
                            + " their futures say whether they may have been applied",
                    id(),
                    abandoned,
                    options.requestTimeout());
        }
        hasEnded = true;
        CompletableFuture<?> end = sessions.close(atTheCluster);
        commands.endWithoutSession("the client was closed");
        reads.end();
        dependents.endAll();
        listeners.announce(SessionState.CLOSED);
        removeRepair.run();
        // After the tasks that fail the commands which were cut off.
        return loop.adopt(end).thenApply(ended -> ended);
    }

    public Sender commands() {
        return commands;
    }

    /** The sessions at the cluster. */
    public SessionSuccession sessions() {
        return sessions;
    }

    public SessionRuntime runtime() {
        return runtime;
    }

    /** Everything that ends when the application closes the session. */
    public Dependents dependents() {
        return dependents;
    }

    /** Whether the application has closed the session. */
    public boolean isClosed() {
        return ended.get();
    }

    /** The generation of the cluster to which the latest indexes belong; 0 while it is unknown. Called on any thread. */
    public long generation() {
        return seen.generation();
    }

    /** The next unused holder number of a lock. */
    public long nextLockHolder() {
        return holders.next();
    }

    /** The limit of waits in this session. */
    public WaitLimit waits() {
        return waits;
    }

    /**
     * The time for a request with several steps, without the time for which it waits. It is slightly longer than the request
     * timeout: so the single step fails first, with the more exact reason.
     */
    public long stepTimeoutNanos() {
        return Durations.toNanos(options.requestTimeout()) + LAST_ANSWER_NANOS;
    }

    /** See {@link SeenLog#history}. */
    public int history() {
        return seen.history();
    }

    /** A future for a caller. Its continuations run on the callback thread of the session. */
    public <T> CompletableFuture<T> deliver(CompletableFuture<T> internal) {
        return deliver(internal, Function.identity());
    }

    /** Like {@link #deliver(CompletableFuture)}, with the caller's form of the value. */
    public <T, R> CompletableFuture<R> deliver(CompletableFuture<T> internal, Function<T, R> mapping) {
        return loop.deliver(internal, mapping, runtime.callbacks());
    }

    /** Reads the present state. {@code SESSION} reads see everything that this session has seen. */
    public CompletableFuture<Answer> read(ReadConsistency consistency, Consumer<Query.Builder> query, String what) {
        if (rejectsCalls()) {
            return CompletableFuture.failedFuture(closed(what));
        }
        return opensOnDemand || sessions.wasOpen()
                ? reads.read(consistency, query, options.requestTimeout(), what)
                : EarlyRead.start(
                        this,
                        query,
                        what,
                        options.requestTimeout(),
                        rest -> reads.read(consistency, query, rest, what));
    }

    /**
     * A {@code LOCAL} read of a key on the calling thread, past the loop. It may block briefly.
     *
     * @return empty if the caller must use {@link #read}, which also reports all errors
     */
    public Optional<KeyState> getFromOwnNode(String key) {
        return !ended.get() && (opensOnDemand || sessions.wasOpen()) ? reads.getFromOwnNode(key) : Optional.empty();
    }

    /** Asks one server for its status. */
    public CompletableFuture<NodeStatus> status(String address) {
        return ended.get() ? CompletableFuture.failedFuture(closed("status of " + address)) : reads.status(address);
    }

    /** See {@link SessionReads#checkHistory}. */
    public CompletableFuture<Long> checkHistory(String what) {
        return ended.get() ? CompletableFuture.failedFuture(closed(what)) : reads.checkHistory(what);
    }

    /** Waits for an answer; see {@link SessionReads#await}. */
    public CompletableFuture<Optional<Answer>> await(
            ReadConsistency consistency, long minIndex, Consumer<Query.Builder> query, Duration timeout, String what) {
        if (rejectsCalls()) {
            return CompletableFuture.failedFuture(closed(what));
        }
        return opensOnDemand || sessions.wasOpen()
                ? reads.await(consistency, minIndex, query, timeout, what)
                : EarlyRead.start(
                        this, query, what, timeout, rest -> reads.await(consistency, minIndex, query, rest, what));
    }

    /** The watches and waits of this client. */
    public ParkedQueries parked() {
        return parked;
    }

    /** The failure of a request after the application has closed the session. */
    public RequestException closed(String what) {
        return ClusterSession.closed(what, id());
    }
}
