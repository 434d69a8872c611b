package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.peer.BootstrapVerdict;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.PeerCodec;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.simulation.internal.machines.SimulatedDirectory;
import io.balsa.simulation.internal.world.Describe;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The connections of one process to its peers. As in the real transport, two processes first identify themselves, and
 * production code decides whether each accepts the other's data directory. Each message is encoded to bytes, and
 * decoded at the other end.
 */
final class SimulatedTransport implements Transport, Identification {
    private static final long MILLI = 1_000_000;
    private static final long NEXT_ATTEMPT_NANOS = 500 * MILLI;
    private static final long KEEP_ALIVE_NANOS = 500 * MILLI;

    private final Cluster cluster;
    private final SimulatedNode self;
    private final SimulatedDirectory directory;
    private final BooleanSupplier gone;
    /** The processes that accept this one. */
    private final Map<NodeId, SimulatedTransport> links = new HashMap<>();

    /** When each of these processes is due to get the marks that this one knows. */
    private final Map<NodeId, Long> keepAliveDueNanos = new HashMap<>();

    private final Set<NodeId> greeting = new HashSet<>();
    private Configuration members = Configuration.EMPTY;
    private Stage stage = Stage.MEMBER;
    private Receiver receiver;
    private BiConsumer<NodeId, byte[]> broadcasts = (from, bytes) -> {};
    private boolean isAdded;
    private boolean closed;

    /** @param gone whether the process has ended */
    SimulatedTransport(Cluster cluster, SimulatedNode self, BooleanSupplier gone) {
        this.cluster = cluster;
        this.self = self;
        this.directory = self.directory();
        this.gone = gone;
    }

    private boolean hasEnded() {
        return closed || gone.getAsBoolean();
    }

    @Override
    public void start(Receiver started) {
        receiver = started;
        cluster.lists().followed().ifPresent(lists -> broadcasts = lists.started(self, this));
        cluster.nodes().forEach(this::greet);
    }

    // ---- handshakes ------------------------------------------------------------------------------------------------

    /**
     * Tries to connect to a peer until it accepts this process. A peer that is down connects to this process when it
     * starts, and this process then tries again.
     */
    private void greet(SimulatedNode peer) {
        boolean connected =
                links.containsKey(peer.id()) && !links.get(peer.id()).hasEnded();
        Optional<SimulatedTransport> bare = cluster.lists().followed().flatMap(lists -> lists.barePortOf(peer));
        if (peer == self
                || hasEnded()
                || receiver == null
                || (peer.isDown() && bare.isEmpty())
                || connected
                || !greeting.add(peer.id())) {
            return;
        }
        Consumer<SimulatedTransport> hello = there -> there.greetedBy(this);
        cluster.network()
                .sendRequest(
                        self.index(), peer.index(), () -> bare.ifPresentOrElse(hello, () -> peer.onTransport(hello)));
        cluster.world().after(NEXT_ATTEMPT_NANOS, () -> {
            greeting.remove(peer.id());
            greet(peer);
        });
    }

    private void greetedBy(SimulatedTransport caller) {
        if (hasEnded() || caller.hasEnded()) {
            return;
        }
        BootstrapVerdict bootstrap =
                judgeBootstrap(caller).orJoin(cluster.lists().followed().isPresent());
        boolean hasAdded = bootstrap == BootstrapVerdict.ADDED;
        if (bootstrap != BootstrapVerdict.CONSENT && !hasAdded) {
            return;
        }
        KnownPeers.Verdict verdict = directory
                .knownPeers()
                .meet(
                        caller.self.id(),
                        caller.introduction(),
                        stage == Stage.FOUNDING,
                        members.isVoter(caller.self.id()));
        cluster.network()
                .sendRequest(
                        self.index(),
                        caller.self.index(),
                        () -> caller.self.onTransport(there -> there.answeredBy(this, verdict, hasAdded)));
        if (verdict == KnownPeers.Verdict.KNOWN) {
            directory.letIn(caller.self.id(), caller.directory);
            cluster.gates()
                    .ifPresent(gates ->
                            directory.knownPeers().formats().hear(caller.self.id(), gates.formatOf(caller.self)));
            greet(caller.self);
        }
    }

    /** A removed server is rejected for good, here by its directory. */
    private BootstrapVerdict judgeBootstrap(SimulatedTransport peer) {
        NodeId id = peer.self.id();
        return peer.stage == Stage.FOUNDING && !members.removed().contains(id)
                ? BootstrapVerdict.of(
                        isAdded ? Stage.MEMBER : stage,
                        members,
                        id,
                        directory.knownPeers().hasMet(id))
                : BootstrapVerdict.CONSENT;
    }

    private void answeredBy(SimulatedTransport peer, KnownPeers.Verdict verdict, boolean hasAdded) {
        if (hasEnded() || peer.hasEnded() || judgeBootstrap(peer) == BootstrapVerdict.NOT_MET) {
            return;
        }
        NodeId id = peer.self.id();
        KnownPeers.Verdict own =
                directory.knownPeers().reach(id, peer.introduction(), stage == Stage.FOUNDING, members.isVoter(id));
        if (verdict != KnownPeers.Verdict.KNOWN) {
            links.remove(id);
            receiver.onRefused(
                    id,
                    new Refusal(
                            verdict == KnownPeers.Verdict.OLD_DIRECTORY
                                    ? Refusal.Kind.OLD_DIRECTORY
                                    : Refusal.Kind.OTHER_DIRECTORY,
                            own == KnownPeers.Verdict.OTHER_DIRECTORY,
                            verdict.name()));
        } else if (own == KnownPeers.Verdict.KNOWN) {
            links.put(id, peer);
            keepAliveDueNanos.remove(id);
            isAdded |= hasAdded;
            receiver.onWelcome(id);
        }
    }

    private Introduction introduction() {
        return directory.introduction(stage == Stage.JOINING);
    }

    @Override
    public void updateMembers(Configuration configuration) {
        members = configuration;
        if (stage == Stage.JOINING && !configuration.isEmpty()) {
            stage = Stage.MEMBER;
        }
    }

    @Override
    public Optional<Identification> identification() {
        return Optional.of(this);
    }

    @Override
    public void reached(Stage newStage) {
        if (newStage == Stage.JOINING) {
            members = Configuration.EMPTY;
        }
        stage = newStage;
    }

    @Override
    public boolean isAdded() {
        return isAdded;
    }

    @Override
    public Set<NodeId> accepted() {
        return directory.knownPeers().accepted();
    }

    @Override
    public Optional<Obstacle> obstacle(NodeId peer) {
        return Optional.empty();
    }

    @Override
    public void giveUp(NodeId peer) {
        throw new UnsupportedOperationException("the simulation does not give up peers");
    }

    // ---- messages --------------------------------------------------------------------------------------------------

    @Override
    public void send(Message message) {
        if (hasEnded() || receiver == null) {
            return;
        }
        cluster.ledger().sending(self, message);
        SimulatedNode to = cluster.node(message.to());
        if (to == null) {
            return;
        }
        byte[] bytes = PeerCodec.encode(message);
        World world = cluster.world();
        world.trace().event(world.nowNanos(), self.index() * 64 + to.index(), Arrays.hashCode(bytes));
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), self.id().value(), "to " + to.id() + " " + Describe.message(message));
        }
        SimulatedTransport there = links.get(message.to());
        if (there == null || there.hasEnded()) {
            greet(to);
            world.after(MILLI, () -> {
                if (!hasEnded()) {
                    receiver.onUnreachable(message.to());
                }
            });
            return;
        }
        cluster.ledger().speaks(self, to, message);
        Runnable keepAlive = keepAliveTo(there);
        cluster.network().sendMessage(self.index(), to.index(), bytes.length, () -> {
            keepAlive.run();
            to.arrive(there.directory, bytes);
        });
    }

    private record Mark(NodeId node, byte[] storeId, Lineage latest) {}

    /**
     * The arrival of the voters' latest marks at a peer, if they are due. They travel with a message, so servers that
     * exchange no messages learn less than real ones.
     */
    private Runnable keepAliveTo(SimulatedTransport there) {
        NodeId peer = there.self.id();
        long now = cluster.world().nowNanos();
        if (now < keepAliveDueNanos.getOrDefault(peer, now)) {
            return () -> {};
        }
        List<Mark> marks = new ArrayList<>();
        directory.knownPeers().forEachLatest((node, storeId, latest) -> {
            if (members.isVoter(node)) {
                marks.add(new Mark(node, storeId, latest));
            }
        });
        return () -> {
            if (!there.hasEnded()) {
                keepAliveDueNanos.put(peer, now + KEEP_ALIVE_NANOS);
                marks.forEach(mark -> there.hear(self, mark));
            }
        };
    }

    private void hear(SimulatedNode from, Mark mark) {
        if (!mark.node().equals(self.id())) {
            directory.hear(mark.node(), mark.storeId(), mark.latest());
        } else if (introduction().lacks(mark.storeId(), mark.latest()) && links.remove(from.id()) != null) {
            greet(from);
        }
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        return sendBeside(to, report, there -> there.receiver.onReport(self.id(), report));
    }

    /** Sends a member message to all connected peers. */
    void broadcast(byte[] bytes) {
        for (SimulatedNode peer : cluster.nodes()) {
            if (!sendBeside(peer.id(), bytes, there -> there.broadcasts.accept(self.id(), bytes))) {
                greet(peer);
            }
        }
    }

    /** Other scenarios name such servers by their ids. */
    @Override
    public Map<NodeId, String> onNewDisks() {
        return links.keySet().stream()
                .filter(id -> cluster.lists().followed().isPresent()
                        && id.isOnNewDisk()
                        && !links.get(id).hasEnded())
                .collect(Collectors.toMap(id -> id, id -> ""));
    }

    private boolean sendBeside(NodeId to, byte[] bytes, Consumer<SimulatedTransport> delivery) {
        SimulatedTransport there = links.get(to);
        if (hasEnded() || there == null || there.hasEnded()) {
            return false;
        }
        cluster.network()
                .sendMessage(
                        self.index(),
                        there.self.index(),
                        bytes.length,
                        () -> there.self.onTransport(running -> {
                            if (running == there && !running.closed) {
                                delivery.accept(running);
                            }
                        }));
        return true;
    }

    /** Tells the node of this process that its connection to a peer has closed, if it had one. */
    void reportClosed(NodeId peer) {
        if (!hasEnded() && links.containsKey(peer)) {
            receiver.onUnreachable(peer);
        }
    }

    void signOfLife(NodeId peer) {
        if (!closed && receiver != null) {
            receiver.onSignOfLife(peer);
        }
    }

    /** Delivers a message to the node of this process. */
    void deliver(byte[] bytes) {
        if (closed || receiver == null) {
            return;
        }
        try {
            receiver.onMessage(PeerCodec.decodeMessage(bytes));
        } catch (MalformedFrameException malformed) {
            throw cluster.world()
                    .fail("codec", self.id() + " can't read what a server sent: " + malformed.getMessage(), malformed);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
