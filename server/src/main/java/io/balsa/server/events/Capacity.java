package io.balsa.server.events;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import java.util.Locale;

/** Describes an exhausted limit of a node, in the same words for the log and for the health of the cluster. */
final class Capacity {
    private Capacity() {}

    static String ofConnections(NodeId node, ConnectionCounts counts) {
        return "node " + node + " is at its limit of " + counts.max() + " client connections and rejects new clients ("
                + counts.rejected()
                + " so far): close clients, or raise network.max_connections, which needs enough open files (ulimit -n) and heap (-Xmx)";
    }

    static String ofShare(NodeId node, MemoryUse.Share share) {
        return "node " + node + " uses " + mebibytes(share.usedBytes()) + " of its " + mebibytes(share.limitBytes())
                + " MiB for " + share.name()
                + ", and rejects or delays what needs more: reduce the load, or restart it with a larger heap (-Xmx)";
    }

    static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / (double) (1 << 20));
    }
}
