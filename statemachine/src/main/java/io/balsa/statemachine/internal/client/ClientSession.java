package io.balsa.statemachine.internal.client;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.statemachine.internal.client.engine.ClusterSession;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Proposer;
import io.balsa.statemachine.internal.client.engine.SessionOpener;
import io.balsa.statemachine.internal.client.engine.SessionSuccession;
import io.balsa.statemachine.internal.client.features.DetachedLeases;
import io.balsa.statemachine.internal.client.features.LastingRegistrations;
import io.balsa.statemachine.internal.client.features.OptimisticTransactions;
import io.balsa.statemachine.internal.client.features.SessionBarriers;
import io.balsa.statemachine.internal.client.features.SessionCounters;
import io.balsa.statemachine.internal.client.features.SessionKeyValues;
import io.balsa.statemachine.internal.client.features.SessionLocks;
import io.balsa.statemachine.internal.client.features.SessionParticipant;
import io.balsa.statemachine.internal.client.features.SessionServices;
import io.balsa.statemachine.internal.client.features.SessionTransaction;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.session.Barriers;
import io.balsa.statemachine.session.Counters;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionView;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The {@link Session} of an application. It lasts until it is closed. When its session at the cluster is lost, another one
 * follows.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ClientSession implements Session {
    private static final Log LOG = Log.of(ClientSession.class);

    private final Runnable closeClient;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final Engine engine;
    private final SessionSuccession sessions;
    private final DetachedLeases detachedLeases;
    private final Locks locks;
    private final Locks directLocks;
    private final Services services;
    private final KeyValues keyValues;
    private final Counters counters;
    private final Counters latches;
    private final Barriers barriers;
    private final Participant participant;

    /** The listeners whose work must stop before the close. Unlike the engine's list, any thread may read it. */
    private final Set<SessionWork> work = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isClosing = new AtomicBoolean();

    /** Completed when the session has ended at the cluster too, or can't be ended there. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ClientSession(
            RaftClient client,
            Runnable closeClient,
            SessionOptions options,
            SessionRuntime runtime,
            UnaryOperator<String> explanation,
            SessionOpener.Opened opened,
            boolean opensOnDemand) {
        this.closeClient = closeClient;
        this.options = options;
        this.runtime = runtime;
        this.engine = new Engine(client, options, runtime, explanation, opened, opensOnDemand);
        this.sessions = engine.sessions();
        this.detachedLeases = new DetachedLeases(engine, client, options.clientName());
        LastingRegistrations registrations = new LastingRegistrations(engine);
        this.services = new SessionServices(engine, registrations);
        this.keyValues = new SessionKeyValues(engine);
        this.counters = new SessionCounters(engine, CounterKind.COUNTER_KIND_ATOMIC_LONG);
        this.latches = new SessionCounters(engine, CounterKind.COUNTER_KIND_LATCH);
        this.barriers = new SessionBarriers(engine);
        this.participant = new SessionParticipant(engine, runtime);
        this.locks = new SessionLocks(engine, runtime.callbacks());
        this.directLocks = new SessionLocks(engine, runtime.direct());
        engine.start(registrations::restore);
    }

    private static Duration timeToOpen(SessionOptions options) {
        return options.openTimeout().orElse(options.requestTimeout());
    }

    /**
     * Opens a session.
     *
     * @param closeClient called when the session ends or could not be opened
     */
    public static ClientSession open(
            RaftClient client, Runnable closeClient, SessionOptions options, SessionRuntime runtime) {
        return open(client, closeClient, options, runtime, UnaryOperator.identity());
    }

    /**
     * Opens a session.
     *
     * @param closeClient called when the session ends or could not be opened
     * @param explanation says more of the reason for which a session that opens in the background could not be opened yet
     */
    public static ClientSession open(
            RaftClient client,
            Runnable closeClient,
            SessionOptions options,
            SessionRuntime runtime,
            UnaryOperator<String> explanation) {
        requireProtobuf(closeClient);
        FullHeap.prepare(BackgroundClasses.class);
        if (options.opensInBackground()) {
            return notYetOpen(client, closeClient, options, runtime, explanation, false);
        }
        CompletableFuture<ClientSession> opening = opening(client, closeClient, options, runtime);
        boolean opened = false;
        try {
            // Opening may take one more request after its timeout.
            Duration bound = Durations.sum(timeToOpen(options), options.requestTimeout());
            ClientSession session = Failures.await(opening, bound, "open a session");
            opened = true;
            return session;
        } finally {
            if (!opened) {
                closeClient.run();
                opening.thenAccept(ClientSession::detach); // The caller was interrupted, but the session was opened.
            }
        }
    }

    /** Makes a session that is opened at the cluster only when a command needs it. */
    public static ClientSession onDemand(
            RaftClient client, Runnable closeClient, SessionOptions options, SessionRuntime runtime) {
        requireProtobuf(closeClient);
        return notYetOpen(client, closeClient, options, runtime, UnaryOperator.identity(), true);
    }

    /** For a client that the application has built, whose own start has checked only what connections need. */
    private static void requireProtobuf(Runnable closeClient) {
        try {
            StateMessages.requireProtobuf();
        } catch (IllegalStateException rejected) {
            closeClient.run();
            throw rejected;
        }
    }

    private static ClientSession notYetOpen(
            RaftClient client,
            Runnable closeClient,
            SessionOptions options,
            SessionRuntime runtime,
            UnaryOperator<String> explanation,
            boolean opensOnDemand) {
        SessionOpener.Opened none;
        try {
            none = new SessionOpener(new Proposer(client, runtime), options, runtime, options.requestTimeout())
                    .notYet();
        } catch (InvalidRequestException refusal) {
            closeClient.run();
            throw refusal;
        }
        runtime.begin(none.id());
        return new ClientSession(client, closeClient, options, runtime, explanation, none, opensOnDemand);
    }

    /**
     * Opens a session without blocking.
     *
     * @param closeClient called when the session ends or could not be opened
     * @return completed on the executor of the client
     */
    public static CompletableFuture<ClientSession> openAsync(
            RaftClient client, Runnable closeClient, SessionOptions options, SessionRuntime runtime) {
        requireProtobuf(closeClient);
        if (options.opensInBackground()) {
            return CompletableFuture.completedFuture(open(client, closeClient, options, runtime));
        }
        CompletableFuture<ClientSession> opening = opening(client, closeClient, options, runtime);
        opening.whenComplete((session, failure) -> {
            if (failure != null) {
                closeClient.run();
            }
        });
        return opening;
    }

    private static CompletableFuture<ClientSession> opening(
            RaftClient client, Runnable closeClient, SessionOptions options, SessionRuntime runtime) {
        return new SessionOpener(new Proposer(client, runtime), options, runtime, timeToOpen(options))
                .open()
                .thenApply(opened -> {
                    runtime.begin(opened.id());
                    return new ClientSession(
                            client, closeClient, options, runtime, UnaryOperator.identity(), opened, false);
                });
    }

    @Override
    public long id() {
        return sessions.present().id();
    }

    @Override
    public SessionOptions options() {
        return options;
    }

    @Override
    public SessionState state() {
        return engine.state();
    }

    @Override
    public long lastSeenIndex() {
        return engine.lastSeenIndex();
    }

    @Override
    public Duration remaining() {
        return remaining(sessions.present());
    }

    @Override
    public Duration remaining(LockId lock) {
        ClusterSession present = sessions.present();
        return present.id() == lock.session() ? remaining(present) : Duration.ZERO;
    }

    private Duration remaining(ClusterSession present) {
        return engine.isClosed()
                ? Duration.ZERO
                : Duration.ofNanos(present.liveness().remainingNanos());
    }

    @Override
    public Locks locks() {
        return locks;
    }

    @Override
    public Locks directLocks() {
        return directLocks;
    }

    @Override
    public Executor gathering(Executor target) {
        return runtime.gathering(target);
    }

    @Override
    public Services services() {
        return services;
    }

    @Override
    public KeyValues keyValues() {
        return keyValues;
    }

    @Override
    public Counters counters() {
        return counters;
    }

    @Override
    public Counters latches() {
        return latches;
    }

    @Override
    public Barriers barriers() {
        return barriers;
    }

    @Override
    public Participant participant() {
        return participant;
    }

    @Override
    public Transaction transaction() {
        return new SessionTransaction(engine);
    }

    @Override
    public <T> T transact(Function<TransactionView, T> function) {
        return new OptimisticTransactions(engine).transact(function);
    }

    @Override
    public <T> CompletableFuture<T> transactAsync(Function<TransactionView, CompletableFuture<T>> function) {
        return new OptimisticTransactions(engine).transactAsync(function);
    }

    @Override
    public Registration addListener(SessionListener listener) {
        // Notices the end of the session even if its timer is late.
        state();
        Registration registration = engine.listeners().add(listener);
        if (!(listener instanceof SessionWork added)) {
            return registration;
        }
        work.add(added);
        return () -> {
            work.remove(added);
            registration.close();
        };
    }

    @Override
    public void detach() {
        end(false);
    }

    @Override
    public void close() {
        if (isClosing.compareAndSet(false, true)) {
            try {
                SessionWork.stopAll(work, Runnable::run).join();
            } finally {
                end(true);
            }
        } else {
            earlierClose().join();
        }
    }

    /**
     * What a second close waits for. While the first one is stopping the work, the session is still open, and a caller
     * that went on to stop its node or its process would leave the locks held until they expire.
     */
    private CompletableFuture<Void> earlierClose() {
        return engine.isClosed() || work.stream().anyMatch(SessionWork::runsOnCallingThread)
                ? CompletableFuture.completedFuture(null)
                : ended.thenRunAsync(() -> {}, ApplicationThreads.shared());
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (!isClosing.compareAndSet(false, true)) {
            return earlierClose();
        }
        CompletableFuture<Void> closed = new CompletableFuture<>();
        SessionWork.stopAll(work, ApplicationThreads.shared()).thenRun(() -> endAsync(closed));
        return closed;
    }

    private void endAsync(CompletableFuture<Void> closed) {
        if (!engine.markClosed()) {
            closed.complete(null);
            return;
        }
        // Not in the loop: the owner of the client and the continuations of the caller may block.
        engine.deliver(endHere(true)).whenComplete((end, failure) -> {
            ended.complete(null);
            closeClient.run();
            runtime.end();
            closed.complete(null);
        });
    }

    private void end(boolean atTheCluster) {
        if (!engine.markClosed()) {
            return;
        }
        CompletableFuture<?> end = endHere(atTheCluster);
        try {
            // One timeout for the accepted commands, and one for the end at the cluster.
            Failures.awaitInAnyCase(
                    end, Durations.sum(options.requestTimeout(), options.requestTimeout()), "close session " + id());
        } catch (RequestException e) {
            LOG.info(
                    "session {} was closed here; whether it has ended at the cluster is unknown: {}",
                    id(),
                    e.getMessage());
        } finally {
            ended.complete(null);
        }
        closeClient.run();
        runtime.end();
        try {
            runtime.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @return completed normally when the session has ended at the cluster too, or can't be ended there */
    private CompletableFuture<?> endHere(boolean atTheCluster) {
        return CompletableFuture.allOf(engine.end(atTheCluster), engine.loop().call(detachedLeases::released));
    }

    /** The client uses another cluster from now on, which does not know the present session. */
    void endedWithItsCluster() {
        sessions.present().endedWithItsCluster();
    }

    /** Notes that the client is cut off from all servers, or has a connection again. Called in the loop. */
    void noteContact(boolean hasContact) {
        if (hasContact) {
            sessions.present().liveness().reconnected();
        } else {
            sessions.present().liveness().cutOff();
        }
    }

    /** The state of this client, for the features that are not part of a {@link Session}. */
    public Engine engine() {
        return engine;
    }

    DetachedLeases detachedLeases() {
        return detachedLeases;
    }
}
