package io.balsa.raft.internal.hosts.placement;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Translates between the replicas of a group and the hosts that the connections know. A group that returns to a host has a new replica there,
 * with a new id. A host that was removed from one group may serve others, so the connections never hear of removals.
 */
final class ReplicaTransport extends ForwardingTransport implements Transport.Receiver {
    private final NodeId self;
    private final boolean usesMemberList;
    /** By host; the latest, while it replaces a lost one. */
    private volatile Map<NodeId, NodeId> replicas = Map.of();

    private volatile Receiver node;

    /** @param usesMemberList whether the node itself must wait for the other initial members. Otherwise the catalog has done that */
    ReplicaTransport(Transport ofHosts, NodeId self, boolean usesMemberList) {
        super(ofHosts);
        this.self = self;
        this.usesMemberList = usesMemberList;
    }

    private NodeId replicaOn(NodeId host) {
        return replicas.getOrDefault(host, host);
    }

    @Override
    public void start(Receiver receiver) {
        node = receiver;
        super.start(this);
    }

    @Override
    public void updateMembers(Configuration configuration) {
        replicas = configuration.members().stream()
                .collect(Collectors.toUnmodifiableMap(Incarnation::hostOf, member -> member, (lost, latest) -> latest));
        List<NodeId> voters =
                configuration.allVoters().stream().map(Incarnation::hostOf).toList();
        List<NodeId> learners = configuration.learners().stream()
                .map(Incarnation::hostOf)
                .filter(host -> !voters.contains(host))
                .toList();
        Map<NodeId, String> addresses = new TreeMap<>();
        configuration.addresses().forEach((member, address) -> addresses.put(Incarnation.hostOf(member), address));
        super.updateMembers(new Configuration(voters, List.of(), learners, List.of(), addresses));
    }

    @Override
    public Optional<String> addressOf(NodeId server) {
        return super.addressOf(Incarnation.hostOf(server));
    }

    @Override
    public Optional<Identification> identification() {
        return usesMemberList ? super.identification() : Optional.empty();
    }

    @Override
    public Optional<Obstacle> obstacle(NodeId peer) {
        return super.obstacle(Incarnation.hostOf(peer));
    }

    @Override
    public Map<NodeId, String> movedMembers() {
        Map<NodeId, String> moved = new TreeMap<>();
        super.movedMembers().forEach((host, address) -> moved.put(replicaOn(host), address));
        return moved;
    }

    @Override
    public Optional<String> tryAddress(NodeId member, String address) {
        return super.tryAddress(Incarnation.hostOf(member), address);
    }

    @Override
    public boolean onMessage(Message message) {
        // A peer that is behind may still address this host's former replica.
        return !message.to().equals(self) || node.onMessage(message);
    }

    @Override
    public void onReport(NodeId peer, byte[] report) {
        node.onReport(replicaOn(peer), report);
    }

    @Override
    public void onSignOfLife(NodeId peer) {
        node.onSignOfLife(replicaOn(peer));
    }

    @Override
    public void onDamage(InvariantViolation damage) {
        node.onDamage(damage);
    }

    @Override
    public void onUnreachable(NodeId peer) {
        node.onUnreachable(replicaOn(peer));
    }

    @Override
    public void onRefused(NodeId peer, Refusal refusal) {
        node.onRefused(replicaOn(peer), refusal);
    }

    @Override
    public void onWelcome(NodeId peer) {
        node.onWelcome(replicaOn(peer));
    }
}
