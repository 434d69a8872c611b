package io.balsa.raft.internal.health;

import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import java.util.Optional;

/** How much a host has used of its limits. What it does not measure is empty. */
public record HostUsage(
        Optional<Disk> disk,
        Optional<CertificateLife> certificate,
        Optional<StateSize> state,
        Optional<MemoryUse> memory,
        Optional<ConnectionCounts> connections) {
    /** The disk of the data directory. Its size is 0 if it is unknown. */
    public record Disk(long freeBytes, long totalBytes) {}

    /** What can be measured without I/O. */
    public HostUsage(Optional<StateSize> state, MemoryUse memory, ConnectionCounts connections) {
        this(Optional.empty(), Optional.empty(), state, Optional.of(memory), Optional.of(connections));
    }

    public static HostUsage of(NodeStatus status) {
        return new HostUsage(
                Optional.empty(), status.certificate(), status.stateSize(), status.memory(), status.connections());
    }

    public HostUsage with(Optional<Disk> newDisk, Optional<CertificateLife> newCertificate) {
        return new HostUsage(newDisk, newCertificate, state, memory, connections);
    }
}
