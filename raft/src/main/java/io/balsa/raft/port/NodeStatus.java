package io.balsa.raft.port;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The status of a server, as the server itself reports it.
 *
 * @param clusterId the cluster that it belongs to
 * @param leader the leader of {@code term}, if the server knows it
 * @param configuration the members of the group according to this server's log, committed or not
 * @param snapshotIndex the last index that its latest snapshot covers; 0 without a snapshot
 * @param firstIndex the first index that its log still holds; for an empty log, the index of the next entry
 * @param lastIndex the last index of its log, durable or not
 * @param progress the leader's recent state of the other members; empty unless this server leads
 * @param exclusion why the server takes no part in the group; empty for a member
 * @param stateSize the heap that its replicated state uses; empty if the state machine does not measure it
 * @param version the version of Balsa that it runs; empty if it does not say
 * @param clientAddresses {@code host:port} where the members accept clients, as far as the server knows; empty if it does not say
 * @param certificate the life of its certificate; empty without one, or if it does not say
 * @param memory how much of its memory budget is used; empty if it does not say
 * @param connections the connections on its client port; empty if it does not say
 */
public record NodeStatus(
        String clusterId,
        NodeId id,
        Role role,
        long term,
        Optional<LeaderHint> leader,
        Configuration configuration,
        long commitIndex,
        long lastApplied,
        long snapshotIndex,
        long firstIndex,
        long lastIndex,
        List<MemberProgress> progress,
        Optional<Exclusion> exclusion,
        Optional<StateSize> stateSize,
        Optional<String> version,
        Map<NodeId, String> clientAddresses,
        Optional<CertificateLife> certificate,
        Optional<MemoryUse> memory,
        Optional<ConnectionCounts> connections) {
    public NodeStatus {
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(role, "role");
        Objects.requireNonNull(leader, "leader");
        Objects.requireNonNull(configuration, "configuration");
        progress = List.copyOf(progress);
        Objects.requireNonNull(exclusion, "exclusion");
        Objects.requireNonNull(stateSize, "stateSize");
        Objects.requireNonNull(version, "version");
        clientAddresses = Map.copyOf(clientAddresses);
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(memory, "memory");
        Objects.requireNonNull(connections, "connections");
    }

    /** The same status with the size of the state. */
    public NodeStatus withStateSize(StateSize size) {
        return with(Optional.of(size), version, clientAddresses, certificate, memory, connections);
    }

    /** The same status with the version of Balsa; without one if it is empty. */
    public NodeStatus withVersion(Optional<String> balsaVersion) {
        return with(stateSize, balsaVersion, clientAddresses, certificate, memory, connections);
    }

    /** The same status with the addresses for clients. */
    public NodeStatus withClientAddresses(Map<NodeId, String> addresses) {
        return with(stateSize, version, addresses, certificate, memory, connections);
    }

    /** The same status with the life of the certificate; without one if it is empty. */
    public NodeStatus withCertificate(Optional<CertificateLife> life) {
        return with(stateSize, version, clientAddresses, life, memory, connections);
    }

    /** The same status with the use of the memory budget. */
    public NodeStatus withMemory(MemoryUse use) {
        return with(stateSize, version, clientAddresses, certificate, Optional.of(use), connections);
    }

    /** The same status with the connections on the client port. */
    public NodeStatus withConnections(ConnectionCounts counts) {
        return with(stateSize, version, clientAddresses, certificate, memory, Optional.of(counts));
    }

    private NodeStatus with(
            Optional<StateSize> size,
            Optional<String> balsaVersion,
            Map<NodeId, String> addresses,
            Optional<CertificateLife> life,
            Optional<MemoryUse> use,
            Optional<ConnectionCounts> counts) {
        return new NodeStatus(
                clusterId,
                id,
                role,
                term,
                leader,
                configuration,
                commitIndex,
                lastApplied,
                snapshotIndex,
                firstIndex,
                lastIndex,
                progress,
                exclusion,
                size,
                balsaVersion,
                addresses,
                life,
                use,
                counts);
    }

    /** All voters, ordered by id. */
    public List<NodeId> voters() {
        return configuration.voters();
    }
}
