package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.connection.TlsPort;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.netty.channel.Channel;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves clients of groups at the port for the other servers, so that a member needs only one address. Followers use it to forward
 * commands to the leader.
 *
 * <p>The limits of these clients do not reduce the number of servers that may connect. A client must name its group. This refuses the
 * clients of a coordination cluster, whose commands other state machines can't read. Only an operator may name none, and then gets an
 * application's only group, or the list of its groups.
 *
 * <p>All these clients count as members of the cluster, whose requests need no rights. With TLS, they have shown a certificate that is valid
 * for servers, as those of nodes are. Without TLS, a firewall must keep others from this port, where they could also pretend to be a node.
 * Thread-safe.
 */
public final class GroupClients {
    private static final Log LOG = Log.of(GroupClients.class);

    /** In place of a group's name, asks for a connection that selects the group of each request. */
    public static final String ALL_GROUPS = "*";

    private static final String GROUPS_ONLY =
            "this server replicates an application's own state, and takes no clients of a coordination cluster";

    private final NodeIdentity self;
    private final ClientGate gate;
    private final Map<String, RaftService> services = new ConcurrentHashMap<>();
    private final String whyNoOthers;
    private final long idleTimeoutMillis;
    /** Empty if the port serves any number of groups. */
    private volatile String onlyGroup = "";

    private volatile Function<String, Optional<LeaderHint>> elsewhere = group -> Optional.empty();

    private final Map<String, RaftService> parts = new ConcurrentHashMap<>();

    /** Null if forwarded requests stay on the thread of this port. */
    private volatile NetworkThreads forForwarded;

    /**
     * Creates an object without groups, for {@code NettyTransport.serve} or {@code NettyGroupTransports.serve}.
     *
     * @param self the same as for the transport
     */
    public GroupClients(NodeIdentity self, ServiceLimits limits) {
        this(self, limits, new RefusalLog(LOG));
    }

    /** @param capacity shared with the other ports of the server */
    public GroupClients(NodeIdentity self, ServiceLimits limits, ClientCapacity capacity) {
        this(self, limits, capacity, GROUPS_ONLY);
    }

    /** @param whyNoOthers the reason for refusing clients that name no group */
    public GroupClients(NodeIdentity self, ServiceLimits limits, ClientCapacity capacity, String whyNoOthers) {
        this(self, limits, capacity, whyNoOthers, new RefusalLog(LOG));
    }

    GroupClients(NodeIdentity self, ServiceLimits limits, RefusalLog refusals) {
        this(self, limits, ClientCapacity.ofThisProcess(Tls.NONE), GROUPS_ONLY, refusals);
    }

    private GroupClients(
            NodeIdentity self, ServiceLimits limits, ClientCapacity capacity, String whyNoOthers, RefusalLog refusals) {
        this.self = Objects.requireNonNull(self, "self");
        this.whyNoOthers = Objects.requireNonNull(whyNoOthers, "whyNoOthers");
        this.idleTimeoutMillis = limits.idleTimeoutMillis();
        this.gate = new ClientGate(
                self, TlsPort.FOR_NODES, this::serviceFor, limits, capacity, ProtocolVersions.CURRENT, refusals);
    }

    /**
     * Serves a group from now on.
     *
     * @param group the name by which its clients ask for it
     */
    public void begin(String group, RaftService service) {
        GroupNames.check(group);
        services.put(group, Objects.requireNonNull(service, "service"));
    }

    /** Says that this port serves one group and no other, so that operators need not name it. Call it before the port listens. */
    public void serveOnly(String group) {
        onlyGroup = group;
    }

    /** Stops serving a group. Its clients learn that their requests were certainly not applied. */
    public void end(String group) {
        services.remove(group);
    }

    private RaftService serviceFor(Hello hello) {
        if (hello.getGroup().equals(ALL_GROUPS) && serves() == HelloReply.Serves.MANY_GROUPS) {
            return new GroupSwitch(this::serviceOrRedirect, services::size);
        }
        String group = hello.getGroup().isEmpty() ? onlyGroup : hello.getGroup();
        return group.isEmpty() ? new WholeHost(false) : serviceOrRedirect(group);
    }

    /** Serves the requests for a part of the host, from operators who have named no group. */
    public void servePart(String part, RaftService service) {
        parts.put(part, service);
    }

    /** Serves an operator who has named no group. */
    private final class WholeHost implements RaftService {
        private final boolean mayChange;

        WholeHost(boolean mayChange) {
            this.mayChange = mayChange;
        }

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            return CompletableFuture.completedFuture(new WholeHost(client.isMember()));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            RaftService part = request instanceof ClientRequest.ForPart forPart ? parts.get(forPart.part()) : null;
            if (part == null) {
                return GroupSummary.serviceOf(services).submit(request);
            }
            return mayChange || !request.isChange()
                    ? part.submit(request)
                    : CompletableFuture.completedFuture(new ClientResponse.Denied(
                            "a client certificate can't change hosts; use one that is valid for servers"));
        }
    }

    /**
     * Sends the clients of groups that are not served here to other servers.
     *
     * @param serverOf names any server of a group, which knows the leader; must not block
     */
    public void redirect(Function<String, Optional<LeaderHint>> serverOf) {
        elsewhere = serverOf;
    }

    private RaftService serviceOrRedirect(String group) {
        ClientResponse notStarted = notStarted(group);
        RaftService absent = request -> CompletableFuture.completedFuture(elsewhere
                .apply(group)
                .filter(server -> !(request instanceof ClientRequest.Status))
                .<ClientResponse>map(server -> new ClientResponse.NotLeader(Optional.of(server)))
                .orElse(notStarted));
        return new GroupService(() -> services.getOrDefault(group, absent), notStarted);
    }

    private HelloReply.Serves serves() {
        if (!whyNoOthers.equals(GROUPS_ONLY)) {
            return HelloReply.Serves.COORDINATION;
        }
        return onlyGroup.isEmpty() ? HelloReply.Serves.MANY_GROUPS : HelloReply.Serves.ONE_GROUP;
    }

    public CompletableFuture<HandshakeAcceptor.Decision> decide(Hello hello, Channel channel) {
        return admit(hello, channel)
                .thenApply(made -> new HandshakeAcceptor.Decision(
                        made.peer(),
                        made.reply().toBuilder().setServes(serves()).build(),
                        made.handler(),
                        made.maxFrameBytes()));
    }

    private CompletableFuture<HandshakeAcceptor.Decision> admit(Hello hello, Channel channel) {
        boolean needsNoGroup =
                hello.getPurpose() == Hello.Purpose.OPERATOR && serves() != HelloReply.Serves.COORDINATION;
        if (hello.getGroup().isEmpty() && !needsNoGroup) {
            return refuse(channel, HelloReply.Verdict.WRONG_KIND, whyNoOthers);
        }
        NetworkThreads threads = forForwarded;
        return threads == null || hello.getForwardedFor().isEmpty()
                ? gate.decide(hello, channel)
                : ConnectionPipeline.move(channel, threads.nextLoop(), idleTimeoutMillis)
                        .thenCompose(moved -> gate.decide(hello, channel));
    }

    /**
     * Where the TLS handshake of a new connection computes. After a leader change every forwarded client reconnects, and hundreds of
     * handshakes on the thread of this port would delay its heartbeats.
     */
    public Executor tlsWork() {
        NetworkThreads threads = forForwarded;
        return threads == null ? ImmediateExecutor.INSTANCE : threads.nextLoop();
    }

    /** @param threads of the same kind as those of this port */
    void serveForwardedOn(NetworkThreads threads) {
        forForwarded = threads;
    }

    private CompletableFuture<HandshakeAcceptor.Decision> refuse(
            Channel channel, HelloReply.Verdict verdict, String reason) {
        return CompletableFuture.completedFuture(new HandshakeAcceptor.Decision(
                HandshakeAcceptor.hostOf(channel), Handshake.refuse(self, verdict, reason), null, 0));
    }

    /** The service of a group. While the group is not started here, it answers that the request was not applied. */
    public RaftService service(String group) {
        return new GroupService(() -> services.get(group), notStarted(group));
    }

    private ClientResponse notStarted(String group) {
        return new ClientResponse.Unavailable(
                "node " + self.nodeId() + " has not started group '" + Frames.printable(group) + "'");
    }
}
