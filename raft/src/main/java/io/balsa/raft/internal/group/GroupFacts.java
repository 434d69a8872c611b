package io.balsa.raft.internal.group;

import io.balsa.raft.GroupMetrics;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.network.tls.TlsContext;
import java.util.Optional;

/**
 * What a group and {@link GroupMetrics} need beside the node. A group must not know that class, which needs Micrometer.
 *
 * @param tls empty for connections in plain text
 * @param parts are closed with the group
 * @param atomicState present for a state that has a layer
 */
public record GroupFacts(
        String group,
        Optional<TlsContext> tls,
        OpenParts parts,
        HostMonitor monitor,
        Optional<AtomicState> atomicState) {}
