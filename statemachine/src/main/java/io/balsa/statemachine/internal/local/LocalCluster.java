package io.balsa.statemachine.internal.local;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.local.CutTransport;
import io.balsa.raft.internal.local.LocalNodes;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.assembly.NodeDescription;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A cluster in this JVM for tests, demonstrations and measurements. Its nodes {@code n1}, {@code n2}, … are connected over
 * the loopback interface and keep their data in memory, also while they are stopped. All threads are daemons, so the process
 * ends when {@code main} returns. Thread-safe.
 */
public final class LocalCluster extends LocalNodes<CoordinationNode> {
    private final UnaryOperator<CoordinationNode.Builder> options;
    /** Whether the nodes tell of sessions and locks, which takes time. */
    private final boolean isTold;

    private final Map<String, Integer> clientPorts = new LinkedHashMap<>();
    // Guarded by clientPorts.
    private long toldIndex;

    private LocalCluster(int size, UnaryOperator<CoordinationNode.Builder> options, Optional<Consumer<String>> story) {
        super(size, story.orElse(event -> {}));
        this.options = options;
        this.isTold = story.isPresent();
        List<Integer> ports = LocalPorts.free(size);
        ids().forEach(id -> clientPorts.put(id, ports.get(clientPorts.size())));
    }

    /** Starts a cluster with the default options of {@link #start(int, UnaryOperator)}. */
    public static LocalCluster start(int size) {
        return start(size, UnaryOperator.identity());
    }

    /**
     * Starts a cluster. It returns when the nodes run; {@link #awaitLeader} waits for a leader.
     *
     * @param options changes the description of each node before it starts. The defaults are heartbeats every 50 ms, an
     *     election timeout of 300 ms, and no transfer of leadership when a leader is stopped
     */
    public static LocalCluster start(int size, UnaryOperator<CoordinationNode.Builder> options) {
        return started(() -> new LocalCluster(size, options, Optional.empty()));
    }

    /**
     * Starts a cluster that tells what happens in it: to its nodes, its sessions and its locks.
     *
     * @param options see {@link #start(int, UnaryOperator)}
     * @param story gets each event in words, on threads of the nodes, so it must not block
     */
    public static LocalCluster start(
            int size, UnaryOperator<CoordinationNode.Builder> options, Consumer<String> story) {
        return started(() -> new LocalCluster(size, options, Optional.of(story)));
    }

    /** Creates a cluster without starting its nodes. */
    static LocalCluster stopped(int size, UnaryOperator<CoordinationNode.Builder> options) {
        return new LocalCluster(size, options, Optional.empty());
    }

    @Override
    protected CoordinationNode start(Place place, Map<String, String> members) {
        CoordinationNode.Builder builder = CoordinationNode.builder(place.id())
                .clientPort(clientPorts.get(place.id()))
                .heartbeatInterval(HEARTBEAT_INTERVAL)
                .electionTimeout(ELECTION_TIMEOUT)
                .handoverTimeout(Duration.ZERO);
        NodeDescription description = CoordinationNodeAccess.description(builder);
        NodeMemory memory = place.memory();
        description.settings.keepIn(() -> memory);
        Predicate<NodeId> isCut = isCutFrom(place);
        description.memberMessages = messages -> new CutMessages(messages, isCut);
        description.settings.transport = transport -> new CutTransport(transport, isCut);
        description.daemon = true;
        description.roleListener = change -> roleChanged(place.id(), change.role() == Role.LEADER);
        if (isTold) {
            description.story = Optional.of(this::tell);
        }
        description.settings.clock = place.clock();
        members.forEach(builder::member);
        return options.apply(builder).start();
    }

    /** Each node tells of each entry. The first one counts. */
    private void tell(long index, List<String> events) {
        synchronized (clientPorts) {
            if (index > toldIndex) {
                toldIndex = index;
                events.forEach(this::tell);
            }
        }
    }

    @Override
    protected void cutChanged() {
        nodes().forEach(node -> ((CutMessages) node.memberMessages()).cutChanged());
    }

    @Override
    protected NodeStatus statusOf(CoordinationNode node) {
        return node.status();
    }

    @Override
    protected void awaitReady(CoordinationNode node, Duration timeout) {
        node.awaitReady(timeout);
    }

    @Override
    protected void close(CoordinationNode node) {
        node.close();
    }

    /** The client addresses of all nodes, separated by commas, for {@code Session.connect}. They never change. */
    public String clientAddresses() {
        return clientPorts.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Whether the node with this address for clients runs, is connected to the others, and its clock goes on. */
    public boolean isServing(String clientAddress) {
        return clientPorts.entrySet().stream()
                .anyMatch(node -> clientAddress.endsWith(":" + node.getValue()) && isConnected(node.getKey()));
    }

    /**
     * Ends a session at the cluster, without its client, which learns it by the answer to its next command.
     *
     * @param timeout for a leader
     * @throws IllegalStateException if there is no leader in time, or it does not do it
     */
    public void endSession(long id, Duration timeout) {
        // The client never uses this number.
        Command.Builder command = Command.newBuilder()
                .setSession(id)
                .setSequence(Long.MAX_VALUE)
                .setCloseSession(CloseSession.getDefaultInstance());
        command.setVersion(FormatVersions.neededBy(command));
        ClientResponse response = CoordinationNodeAccess.running(node(awaitLeader(timeout)))
                .raft()
                .submit(new ClientRequest.Propose(command.build().toByteArray()))
                .join();
        if (!(response instanceof ClientResponse.Applied)) {
            throw new IllegalStateException("session " + id + " was not ended: " + response);
        }
    }
}
