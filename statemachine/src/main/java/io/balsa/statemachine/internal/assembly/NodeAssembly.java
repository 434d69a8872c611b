package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeParts;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.group.verify.LocalReplica;
import io.balsa.raft.internal.group.verify.VerifiedMachine;
import io.balsa.raft.internal.group.verify.Verifier;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.health.HostUsage;
import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.network.server.ClientCapacity;
import io.balsa.raft.internal.network.server.GroupClients;
import io.balsa.raft.internal.network.server.LeaderConnections;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.MemberMessages;
import io.balsa.statemachine.access.AuditLog;
import io.balsa.statemachine.internal.client.StateMessages;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.node.CommandEnvelopes;
import io.balsa.statemachine.internal.node.CommandGate;
import io.balsa.statemachine.internal.node.PartsService;
import io.balsa.statemachine.internal.node.permissions.AccessGate;
import io.balsa.statemachine.internal.node.permissions.KnownRules;
import io.balsa.statemachine.internal.node.permissions.Logins;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** Creates the parts of a node and connects them. If one part fails, the earlier ones are closed. */
public final class NodeAssembly {
    private static final Log LOG = Log.of(NodeAssembly.class);

    private final NodeDescription description;
    private final NodeSettings settings;
    private final NodeId id;
    private final MemoryBudget memory;
    private final Map<NodeId, HostAndPort> members;

    private NodeAssembly(NodeDescription description) {
        this.description = description;
        this.settings = description.settings;
        this.id = settings.id;
        this.memory = HeapBounds.ofThisProcess().budget(description.maxStateBytes);
        this.members = settings.checkedMembers();
    }

    public static RunningNode start(NodeDescription description) {
        StateMessages.requireProtobuf();
        NodeAssembly assembly = new NodeAssembly(description);
        // Checked before anything is opened.
        RaftOptions options = description.options.build();
        if (options.heartbeatInterval().toMillis() > HealthVerdict.MAX_HEARTBEAT_MILLIS) {
            LOG.warn(
                    "network.heartbeat_interval has no effect above {} ms: with rarer heartbeats, idle followers would count as silent",
                    HealthVerdict.MAX_HEARTBEAT_MILLIS);
        }
        TransportLimits limits = transportLimits(description.rpcTimeout);
        Tls tls = assembly.settings.security.open(
                assembly.settings, assembly.members.get(assembly.id), List.of(description.clientHost));
        return OpenParts.create(
                "node " + assembly.id,
                parts -> assembly.start(new NodeParts(assembly.settings, parts, () -> tls), options, limits, tls));
    }

    private RunningNode start(NodeParts parts, RaftOptions options, TransportLimits limits, Tls tls) {
        LateService service = new LateService();
        ClientCapacity capacity = new ClientCapacity(memory, tls);
        ServiceLimits clientLimits = HeapBounds.ofThisProcess()
                .serviceLimits()
                .withMaxConnections(capacity.maxConnections(description.settings.maxConnections));
        CoordinationMachine stateMachine = CoordinationMachine.within(memory);
        description.story.ifPresent(stateMachine::tell);
        CommandGate commands = new CommandGate(id, service, stateMachine, memory, status -> status.withMemory(
                        MemoryReport.of(memory, stateMachine.heapUse()))
                .withCertificate(tls.certificateLife())
                .withConnections(capacity.connections(clientLimits.maxConnections())));
        RaftService forClients = description.clientService.apply(commands);
        KnownRules rules = new KnownRules(commands, settings.dataDirectory());
        stateMachine.onAccessChange(rules::changed);
        Logins logins = parts.keep("logins", new Logins(id));
        AccessGate gate = new AccessGate(
                description.tracing.map(there -> there.before(id, forClients)).orElse(forClients),
                rules,
                logins,
                description.accessObserver,
                forClients instanceof PartsService others ? Optional.of(others) : Optional.empty());
        HostAndPort self = members.get(id);
        String clientHost = description.clientHost.isEmpty() ? self.host() : description.clientHost;

        NettyServiceServer server = parts.keep(
                "client port",
                new NettyServiceServer(
                        parts.identity(description.clientPort == 0 ? "" : address(clientHost, description.clientPort)),
                        new HostAndPort(settings.listenAddress(self).host(), description.clientPort),
                        gate,
                        clientLimits,
                        capacity,
                        tls));
        String clientAddress = address(clientHost, server.port());
        NettyTransport transport = parts.connect(clientAddress, members, limits, tls);
        server.serveForwardedOf(serveMembers(transport, parts.identity(clientAddress), gate, clientLimits, capacity));
        transport.setForwarding();
        transport.setMaxStateBytes(description.maxStateBytes);
        transport.setCommandFormat(FormatVersions.COMMAND);
        LocalReplica verified = replicaOf(stateMachine);
        HostMonitor monitor = new HostMonitor(
                parts.identity(clientAddress).nodeId(),
                settings.dataDirectory(),
                tls::certificateLife,
                () -> new HostUsage(
                        Optional.of(commands.stateSize()),
                        memory.report(List.of()),
                        capacity.connections(clientLimits.maxConnections())),
                ApplicationThreads.shared());
        watchTasks(monitor, parts.all(), tls);
        monitor.watchSecurity(capacity.security()::report);
        monitor.services().register(SecurityMeter.SERVICE, capacity.security());
        RaftNode node = parts.start(
                StateKind.COORDINATION, builder -> builder.transport(description.settings.transport.apply(transport))
                        .stateMachine(new VerifiedMachine(stateMachine, verified))
                        .envelopes(CommandEnvelopes::of)
                        .onRoleChange(description.roleListener)
                        .executor(ApplicationThreads.shared())
                        .daemon(description.daemon)
                        .clientAddress(clientAddress)
                        .memory(memory)
                        .monitor(monitor)
                        .options(options));
        commands.join(node, transport);
        server.forwardAs(new LeaderConnections.Member(
                node::leader, transport::groupAddressOf, transport::peerStores, NodeSessions.GROUP, gate::forwarded));
        MemberMessages messages = description.memberMessages.apply(transport.memberMessages());
        Verifier verifier = parts.keep(
                "verifier",
                Verifier.start(node, verified, messages, NodeSessions.GROUP, new CoordinationMarkers(node)));
        service.node = Optional.of(verifier.before(node));
        server.tellLastIndex(() -> node.status().lastIndex());
        monitor.lostFiles().watchHost(parts::checkFiles);
        parts.keep("monitor", monitor.start(messages, transport, parts.runner()::watch));
        LOG.info("node {} of cluster {} takes clients at {}", id, settings.clusterId, clientAddress);
        NodeSessions sessions = new NodeSessions(
                node,
                settings.clusterId,
                clientAddress,
                gate,
                transport::groupAddressBeside,
                tls,
                verified::isOutvoted);
        if (forClients.equals(commands)) {
            sessions.shareState(stateMachine);
        }
        return new RunningNode(
                clientAddress,
                node,
                sessions,
                gate,
                commands::complete,
                messages,
                commands.refusals(),
                tls.context(),
                stateMachine,
                memory,
                verifier,
                monitor,
                parts::close);
    }

    private void watchTasks(HostMonitor monitor, OpenParts parts, Tls tls) {
        parts.reportTasksTo(monitor.services());
        tls.context().ifPresent(context -> {
            monitor.watch("tls", context::failure);
            monitor.watchIssuers(context::expiringIssuer);
        });
        description.tracing.ifPresent(tracing -> monitor.watch("tracing", tracing::failure));
        if (description.accessObserver instanceof AuditLog audit) {
            monitor.watch("audit log", audit::failure);
        }
    }

    private LocalReplica replicaOf(CoordinationMachine stateMachine) {
        String wayOut = settings.restoresLost
                ? "restart it with an empty data directory"
                : "stop it, run `balsa data discard`, start it, and run `balsa member restore " + id + "`";
        return new LocalReplica(
                new LocalReplica.Settings(
                        id,
                        "node " + id,
                        settings.dataDirectory(),
                        LocalReplica.balsaVersion(),
                        LocalReplica.MAX_HOLD,
                        wayOut),
                () -> Optional.of(stateMachine));
    }

    /**
     * Accepts the sessions of other members, and the requests that they forward, on the port for members, where they need no user. A client port that changes with each start
     * may also be behind a firewall.
     */
    private GroupClients serveMembers(
            NettyTransport transport,
            NodeIdentity self,
            RaftService service,
            ServiceLimits limits,
            ClientCapacity capacity) {
        GroupClients members = new GroupClients(
                self,
                limits,
                capacity,
                "this is the port for the other servers; clients connect to " + self.clientAddress());
        members.begin(NodeSessions.GROUP, service);
        transport.serve(members);
        return members;
    }

    static TransportLimits transportLimits(Duration rpcTimeout) {
        return TransportLimits.DEFAULT
                .withConnectTimeoutMillis(rpcTimeout.toMillis())
                .withHandshakeTimeoutMillis(rpcTimeout.toMillis());
    }

    private static String address(String host, int port) {
        return new HostAndPort(host, port).toString();
    }

    /** Passes requests to the node. The client port opens before the node exists, since the node needs the number of the port. */
    private static final class LateService implements RaftService {
        private volatile Optional<RaftService> node = Optional.empty();

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return node.map(there -> there.submit(request))
                    .orElseGet(() ->
                            CompletableFuture.completedFuture(new ClientResponse.Unavailable("the node is starting")));
        }

        @Override
        public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
            return node.isPresent()
                    ? node.orElseThrow().submitAll(commands, responses)
                    : RaftService.super.submitAll(commands, responses);
        }
    }
}
