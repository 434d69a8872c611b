package io.balsa.cap.internal.manager;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapNode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.ConsistencyOptions;
import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.gossip.GossipNodeAccess;
import io.balsa.cap.internal.gossip.MapRecovery;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.RequestPolicy;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NotReadyException;
import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** A {@link CoordinationNode}, perhaps with replicated maps, as a {@link CapManager} sees it. */
public final class WatchedNode implements CapNode {
    private static final Log LOG = Log.of(WatchedNode.class);
    private static final String TOPIC = "cap";
    /** A leader that is there answers sooner; then another attempt begins. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final CoordinationNode node;
    private final BiConsumer<NodeId, byte[]> link;
    private final Optional<MapRecovery> maps;
    /** Whether the present attempt to catch up with the log has succeeded. */
    private volatile CompletableFuture<Boolean> caughtUp = CompletableFuture.completedFuture(false);

    public WatchedNode(CoordinationNode node, BiConsumer<NodeId, byte[]> link, Optional<GossipNode> maps) {
        this.node = node;
        this.link = link;
        this.maps = maps.map(GossipNodeAccess::driverOf).map(MapRecovery::new);
    }

    /**
     * Begins to watch over a node, with messages over the connections that the members have for Raft.
     *
     * @param listedNodes the number of nodes in the configuration, which count toward the replication factor
     */
    public static CapManager watch(
            CoordinationNode node, CapOptions options, Optional<GossipNode> maps, int listedNodes) {
        checkCopies(options.consistency(), node.members(), listedNodes);
        MemberMessages messages = node.memberMessages();
        ModeDriver driver = ModeDriver.start(
                options, new WatchedNode(node, (member, message) -> messages.send(TOPIC, member, message), maps));
        CapManager manager = CapManagerAccess.over(driver);
        messages.receive(TOPIC, new Receiver(manager));
        node.services().register(FallibleTask.PREFIX + "partition detection", (FallibleTask) driver::failure);
        node.services().register(RequestPolicy.NAME, new CapPolicy(node, driver, manager));
        return manager;
    }

    /** The manager that {@linkplain #watch watches} over a node; empty if none does. */
    public static Optional<CapManager> managerOf(CoordinationNode node) {
        return node.services().get(RequestPolicy.NAME, CapPolicy.class).map(CapPolicy::manager);
    }

    /** Too few members must still start if their quorum has to add the others: listed nodes, or the replacement of a removed one. */
    private static void checkCopies(ConsistencyOptions options, Configuration members, int listedNodes) {
        // A node that joins a cluster does not know its members yet.
        if (members.isEmpty()) {
            return;
        }
        int copies = members.members().size();
        if (members.removed().isEmpty()) {
            options.requireNodes(Math.max(copies, listedNodes));
        }
        if (copies < options.replicationFactor()) {
            LOG.warn(
                    "the replication factor is {}, but the number of copies is {} until more nodes have joined",
                    options.replicationFactor(),
                    copies);
        }
    }

    @Override
    public NodeId id() {
        return node.id();
    }

    @Override
    public Collection<NodeId> members() {
        return node.members().voters();
    }

    @Override
    public void send(NodeId member, byte[] message) {
        link.accept(member, message);
    }

    @Override
    public boolean isConnected(NodeId member) {
        return node.reachableMembers().contains(member);
    }

    @Override
    public int connectedWorkers() {
        Collection<NodeId> voters = members();
        return (int) node.reachableMembers().stream()
                .filter(member -> !voters.contains(member) && !member.equals(id()))
                .count();
    }

    @Override
    public Set<NodeId> confirmedMembers() {
        Set<NodeId> connected = node.reachableMembers();
        if (node.status()
                .leader()
                .filter(leader -> connected.contains(leader.id()))
                .isEmpty()) {
            return Set.of();
        }
        Set<NodeId> heard = new TreeSet<>();
        Set<NodeId> silent = new TreeSet<>();
        node.nodeState()
                .members()
                .forEach((member, seen) ->
                        (seen.lastSeen().equals(Optional.of(Duration.ZERO)) ? heard : silent).add(member));
        // A new leader has a quorum, but takes a second to name it.
        return HealthVerdict.failureTolerance(node.members(), silent) < 0 ? connected : heard;
    }

    @Override
    public void catchUpWithLog() {
        caughtUp = CompletableFuture.supplyAsync(this::awaitLog, ApplicationThreads.shared());
    }

    /** Waits until a strong read at this node is answered: then it has applied what the leader had committed. */
    private boolean awaitLog() {
        try {
            node.awaitReady(PATIENCE);
            return true;
        } catch (NotReadyException notYet) {
            return false;
        }
    }

    @Override
    public boolean isLogCaughtUp() {
        CompletableFuture<Boolean> present = caughtUp;
        boolean isCaughtUp = present.isDone() && !present.isCompletedExceptionally() && present.join();
        if (present.isDone() && !isCaughtUp) {
            catchUpWithLog();
        }
        return isCaughtUp;
    }

    @Override
    public boolean areMapsEqual() {
        return areMapsEqual(Set.of());
    }

    @Override
    public boolean areMapsEqual(Set<NodeId> apart) {
        // The manager watches over voters alone.
        Set<NodeId> withoutLearners = new TreeSet<>(node.members().learners());
        withoutLearners.removeAll(node.reachableMembers());
        withoutLearners.addAll(apart);
        return maps.map(there -> there.isDone(withoutLearners)).orElse(true);
    }

    @Override
    public void synchronizeMaps() {
        maps.ifPresent(there -> there.begin(false));
    }

    @Override
    public void transferMaps() {
        maps.ifPresent(there -> there.begin(true));
    }

    private record Receiver(CapManager manager) implements MemberMessages.Receiver {
        @Override
        public void received(NodeId from, byte[] bytes) {
            manager.receive(from, bytes);
        }

        @Override
        public void connected(NodeId to) {
            manager.connected(to);
        }

        @Override
        public void disconnected(NodeId to) {}
    }
}
