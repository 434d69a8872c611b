package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SharedState;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.MemberChanges;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The sessions that an application has opened on a node in its process. They are closed with the node. Thread-safe. */
public final class NodeSessions implements AutoCloseable {
    private static final Log LOG = Log.of(NodeSessions.class);

    /** The wait for the first session. A new cluster begins when all its nodes have started, perhaps by hand. */
    private static final Duration FIRST_READY_TIMEOUT = Duration.ofMinutes(10);

    /**
     * The timeout for the first session after the node is ready. New processes are slow and may change their leader. If it
     * takes longer, a firewall probably closes the client port of the leader, and the application gets a message about it.
     */
    private static final Duration FIRST_OPEN_TIMEOUT = Duration.ofSeconds(30);

    /** The default request timeout of a {@link io.balsa.raft.RaftGroup}. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);

    /** The group name for sessions of other members on the port for members. */
    static final String GROUP = "balsa-sessions";

    private final RaftNode node;
    private final String clusterId;
    private final String clientAddress;
    private final RaftService service;
    private final Function<String, Optional<HostAndPort>> memberAddresses;
    private final Tls tls;
    private final BooleanSupplier isDiverged;
    private final Timer adminTimer = new ThreadTimer("balsa-member-changes");
    // Guarded by this.
    /** The client of each session. The session is added when it is open. */
    private final Map<RaftClient, Optional<Session>> sessions = new HashMap<>();

    private NetworkThreads threads;
    /** Null until its first use. Its client is among those of the sessions. */
    private MemberChanges memberChanges;

    private Optional<SharedState> sharedState = Optional.empty();
    private boolean closed;

    private volatile boolean wasReady;

    /**
     * @param service gets the requests of the sessions in this process
     * @param memberAddresses gives the address for sessions of members that belongs to a client address; empty if the member
     *     accepts them on its client port
     * @param tls of the connections to other members
     */
    NodeSessions(
            RaftNode node,
            String clusterId,
            String clientAddress,
            RaftService service,
            Function<String, Optional<HostAndPort>> memberAddresses,
            Tls tls,
            BooleanSupplier isDiverged) {
        this.node = node;
        this.clusterId = clusterId;
        this.clientAddress = clientAddress;
        this.service = service;
        this.memberAddresses = memberAddresses;
        this.tls = tls;
        this.isDiverged = isDiverged;
    }

    /** Lets sessions read this state past the service. Only for a node whose service neither limits nor changes reads. */
    synchronized void shareState(StateMachine state) {
        sharedState = Optional.of(query -> node.readShared(
                ReadConsistency.LOCAL,
                0,
                0,
                () -> {
                    CompletableFuture<byte[]> reply = new CompletableFuture<>();
                    state.read(query, reply);
                    return Optional.ofNullable(reply.getNow(null));
                },
                reason -> Optional.empty()));
    }

    /** See {@code CoordinationNode.awaitReady}. */
    public void awaitReady(Duration timeout) {
        node.awaitReady(timeout);
        wasReady = true;
    }

    /** Opens a session of this process. */
    public Session open(SessionOptions options) {
        return open(options, UnaryOperator.identity());
    }

    /**
     * Opens a session. It waits for the node first, which can explain why the cluster is not ready.
     *
     * @param check wraps this node and the connections to others, to check the requests of a user
     */
    Session open(SessionOptions options, UnaryOperator<RaftService> check) {
        requireOpen();
        if (options.opensInBackground()) {
            Session session = openNow(options, check);
            session.addListener(this::noteReadiness);
            return session;
        }
        if (isDiverged.getAsBoolean()) {
            // This node does not become ready, but the others serve its sessions.
            return openNow(options, check);
        }
        boolean isFirst = !wasReady && options.openTimeout().isEmpty();
        try {
            awaitReady(isFirst ? FIRST_READY_TIMEOUT : options.openTimeout().orElse(options.requestTimeout()));
        } catch (NotReadyException failure) {
            requireOpen();
            NotAppliedException notOpened =
                    new NotAppliedException("no session could be opened: " + failure.getMessage());
            notOpened.initCause(failure);
            throw notOpened;
        }
        return openNow(isFirst ? options.withOpenTimeout(FIRST_OPEN_TIMEOUT) : options, check);
    }

    /** A client without a session. It is closed with the node, if not before. */
    public StateClient withoutSession(SessionOptions options) {
        return withoutSession(options, UnaryOperator.identity());
    }

    /** Like the other method, with the checks of {@link #open(SessionOptions, UnaryOperator)}. */
    StateClient withoutSession(SessionOptions options, UnaryOperator<RaftService> check) {
        RaftClient client = begin(options, check);
        return StateClient.over(client, options, () -> end(client));
    }

    /** Runs an administrative call with a client of this node, which finds the leader. */
    public CompletableFuture<Void> administer(BiFunction<MemberChanges, Duration, CompletableFuture<Void>> call) {
        SessionOptions options =
                SessionOptions.builder().requestTimeout(ADMIN_TIMEOUT).build();
        MemberChanges changes;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(
                        new NotAppliedException(closedFailure().getMessage()));
            }
            if (memberChanges == null) {
                memberChanges = new MemberChanges(begin(options, UnaryOperator.identity()), clientAddress, adminTimer);
            }
            changes = memberChanges;
        }
        // The client completes its futures on threads that must not block.
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> unused = call.apply(changes, options.requestTimeout())
                .whenCompleteAsync(
                        (done, failure) -> Futures.complete(result, null, failure), ApplicationThreads.shared());
        return result;
    }

    private void noteReadiness(SessionState state) {
        if (state == SessionState.CONNECTED) {
            wasReady = true;
        }
    }

    private Session openNow(SessionOptions options, UnaryOperator<RaftService> check) {
        RaftClient client = begin(options, check);
        Session session;
        try {
            session = Session.over(client, options, () -> end(client), this::withWhatTheNodeKnows);
        } catch (RequestException failure) {
            requireOpen();
            throw explained(failure);
        }
        synchronized (this) {
            if (!closed) {
                sessions.put(client, Optional.of(session));
                return session;
            }
        }
        session.detach();
        throw closedFailure();
    }

    /** Adds a hint to a failure: if the node is connected to the leader and the session is not, the client port may be closed. */
    private RequestException explained(RequestException failure) {
        Optional<String> closedPort = closedPort(failure.getMessage());
        if (closedPort.isEmpty()) {
            return failure;
        }
        NotAppliedException explained = new NotAppliedException(failure.getMessage() + closedPort.get());
        explained.initCause(failure);
        return explained;
    }

    /** Adds details to the reason why a session that opens in the background is not open yet. */
    private String withWhatTheNodeKnows(String reason) {
        return closedPort(reason)
                .map(closedPort -> reason + closedPort)
                .orElseGet(() -> node.status().leader().isPresent() ? reason : node.whyNotReady());
    }

    private Optional<String> closedPort(String reason) {
        return node.status()
                .leader()
                .filter(there -> !there.id().equals(node.id()))
                .filter(there -> !there.clientAddress().isEmpty() && reason.contains(there.clientAddress() + " ("))
                .map(there -> "; the leader, node " + there.id() + ", takes clients at " + there.clientAddress()
                        + ": if a firewall closes this port, open it, or leave clientPort unset on all nodes, so that their"
                        + " sessions use the port for members");
    }

    /** Refuses new sessions before the node is closed. */
    public synchronized void refuseNew() {
        closed = true;
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw closedFailure();
        }
    }

    private synchronized RaftClient begin(SessionOptions options, UnaryOperator<RaftService> check) {
        requireOpen();
        if (threads == null) {
            threads = NetworkThreads.create(node.id() + "-sessions", 1);
        }
        NetworkThreads network = threads;
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(options.requestTimeout().toMillis())
                .forSessionTtlMillis(options.ttl().toMillis())
                .withPurpose(ClientPurpose.MEMBER);
        RaftService checked = check.apply(service);
        RaftClient client = new RaftClientBuilder()
                .service(clientAddress, checked)
                .connector(address -> check.apply(memberAddresses
                        .apply(address)
                        .map(member -> new NettyRaftService(member, clusterId, GROUP, limits, tls, network))
                        .orElseGet(() ->
                                new NettyRaftService(HostAndPort.parse(address), clusterId, limits, tls, network))))
                .name(node.id().value())
                .preferred(clientAddress)
                .executor(Runnable::run)
                .tracing(options.tracing())
                .build();
        // A user's reads must pass the permission check.
        Dispatcher.of(client).embedIn(clientAddress, checked.equals(service) ? sharedState : Optional.empty());
        Dispatcher.of(client).askForVoter(() -> node.status().configuration().isVoter(node.id()));
        sessions.put(client, Optional.empty());
        return client;
    }

    private IllegalStateException closedFailure() {
        return new IllegalStateException("node " + node.id() + " is closed");
    }

    private void end(RaftClient client) {
        client.close();
        synchronized (this) {
            sessions.remove(client);
        }
    }

    /**
     * Closes the sessions that are still open. Without the node their requests would fail only after the timeout. They are
     * not ended at the cluster, since the application may still rely on their locks, which expire after their time to live.
     */
    @Override
    public void close() {
        Map<RaftClient, Optional<Session>> left;
        synchronized (this) {
            closed = true;
            left = Map.copyOf(sessions);
        }
        left.forEach((client, session) -> {
            // A session that is being opened fails now.
            session.ifPresentOrElse(this::detach, client::close);
        });
        synchronized (this) {
            if (memberChanges != null) {
                memberChanges.end();
            }
            adminTimer.close();
            if (threads != null) {
                threads.close();
            }
        }
    }

    private void detach(Session session) {
        if (session.id() == 0) {
            // It was never open, so there is nothing to warn about.
            session.detach();
            return;
        }
        LOG.warn(
                "node {} was closed before its session {}; the cluster keeps the locks and services of the session for up to {}; to"
                        + " release them at once, close sessions before their node",
                node.id(),
                session.id(),
                session.options().ttl());
        session.detach();
    }
}
