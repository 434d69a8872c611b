package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The transport of one group, which shares the connections of {@link NettyGroupTransports} with other groups. Thread-safe. */
final class NettyGroupTransport implements Transport, Identification {
    private final String name;
    private final NettyGroupTransports all;
    private volatile Configuration members = Configuration.EMPTY;
    /** Servers that were removed and had time to learn it. */
    private volatile Set<NodeId> ignored = Set.of();

    private volatile Stage stage = Stage.MEMBER;
    private volatile boolean isAdded;
    private volatile Receiver receiver;
    private volatile boolean closed;

    NettyGroupTransport(String name, NettyGroupTransports all) {
        this.name = name;
        this.all = all;
    }

    String name() {
        return name;
    }

    Configuration members() {
        return members;
    }

    @Override
    public void start(Receiver newReceiver) {
        synchronized (this) {
            if (receiver != null || closed) {
                throw new IllegalStateException("a transport can be started once, and not after it was closed");
            }
            receiver = Objects.requireNonNull(newReceiver, "receiver");
        }
        all.begin(this);
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        return !closed && all.sendReport(name, to, report);
    }

    @Override
    public void send(Message message) {
        if (!closed && !ignored.contains(message.to())) {
            all.send(this, message);
        }
    }

    @Override
    public void flush() {
        all.flush();
    }

    @Override
    public void updateMembers(Configuration configuration) {
        Configuration before;
        synchronized (this) {
            before = members;
            members = configuration;
            if (stage == Stage.JOINING && !configuration.isEmpty()) {
                stage = Stage.MEMBER;
            }
            // Only servers that are still removed stay ignored.
            ignore(ignored);
        }
        if (!closed) {
            all.membersChanged(before, configuration);
        }
    }

    /** Neither sends to removed servers nor receives from them any more. Other groups may still do so. */
    synchronized void ignoreRemoved() {
        ignore(members.removed());
    }

    private void ignore(Iterable<NodeId> peers) {
        List<NodeId> removed = members.removed();
        Set<NodeId> remaining = new HashSet<>();
        for (NodeId peer : peers) {
            if (removed.contains(peer)) {
                remaining.add(peer);
            }
        }
        ignored = Set.copyOf(remaining);
    }

    /** Receives a message of a peer that was identified. */
    void deliver(Message message) {
        if (!closed && !ignored.contains(message.from())) {
            receiver.onMessage(message);
        }
    }

    void deliverReport(NodeId peer, byte[] report) {
        if (!closed) {
            receiver.onReport(peer, report);
        }
    }

    void damaged(InvariantViolation damage) {
        if (!closed) {
            receiver.onDamage(damage);
        }
    }

    void unreachable(NodeId peer) {
        if (!closed) {
            receiver.onUnreachable(peer);
        }
    }

    void signOfLife(NodeId peer) {
        if (!closed) {
            receiver.onSignOfLife(peer);
        }
    }

    void refused(NodeId peer, Refusal refusal) {
        if (!closed) {
            receiver.onRefused(peer, refusal);
        }
    }

    void welcome(NodeId peer) {
        if (!closed) {
            receiver.onWelcome(peer);
        }
    }

    @Override
    public Optional<String> addressOf(NodeId server) {
        return all.addressOf(server);
    }

    @Override
    public Optional<Identification> identification() {
        return Optional.of(this);
    }

    Stage stage() {
        return stage;
    }

    @Override
    public synchronized void reached(Stage newStage) {
        if (newStage == Stage.JOINING) {
            // Before the stage: by the list of an abandoned bootstrap, a peer that joins too would be a wiped voter.
            members = Configuration.EMPTY;
        }
        stage = newStage;
    }

    synchronized BootstrapVerdict judgeBootstrap(NodeId peer, boolean hasMet) {
        return BootstrapVerdict.of(isAdded ? Stage.MEMBER : stage, members, peer, hasMet);
    }

    void added() {
        isAdded = true;
    }

    @Override
    public boolean isAdded() {
        return isAdded;
    }

    @Override
    public Set<NodeId> accepted() {
        return name.equals(NettyGroupTransports.ONLY_GROUP) ? all.accepted() : Set.of();
    }

    @Override
    public Optional<Obstacle> obstacle(NodeId peer) {
        return all.obstacle(peer);
    }

    @Override
    public Optional<String> whyNoAddress(String address) {
        try {
            HostAndPort.parseReachable(address);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(e.getMessage());
        }
    }

    @Override
    public void giveUp(NodeId peer) {
        all.giveUp(peer);
    }

    @Override
    public Map<NodeId, String> movedMembers() {
        return all.moved(members);
    }

    @Override
    public Optional<String> tryAddress(NodeId member, String address) {
        return all.tryAddress(member, address);
    }

    @Override
    public Map<NodeId, String> onNewDisks() {
        return all.onNewDisks();
    }

    @Override
    public void close() {
        closed = true;
        all.end(this);
    }
}
