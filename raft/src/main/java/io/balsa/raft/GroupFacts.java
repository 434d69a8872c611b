package io.balsa.raft;

import io.balsa.raft.assembly.OpenParts;
import io.balsa.raft.health.HostMonitor;
import io.balsa.raft.tls.TlsContext;
import java.util.Optional;

/**
 * What a group and {@link GroupMetrics} need beside the node. A group must not know that class, which needs Micrometer.
 *
 * @param tls empty for connections in plain text
 * @param parts are closed with the group
 */
record GroupFacts(String group, Optional<TlsContext> tls, OpenParts parts, HostMonitor monitor) {}
