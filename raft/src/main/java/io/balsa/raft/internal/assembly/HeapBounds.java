package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.network.connection.ProcessLimits;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.node.RaftOptions;
import java.time.Duration;

/**
 * Limits for queues and caches of a node, so that they fit into the heap. With a heap of a gigabyte or more, they are
 * the default limits.
 *
 * @param heapBytes the maximum heap of the JVM
 */
public record HeapBounds(long heapBytes) {
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

    /** Enough for a few of the largest commands. */
    private static final long MIN_IN_FLIGHT_BYTES = 4 << 20;

    /** The limits for the heap of this JVM. */
    public static HeapBounds ofThisProcess() {
        return new HeapBounds(Runtime.getRuntime().maxMemory());
    }

    /**
     * The memory budget of a node.
     *
     * @param stateBytes the limit of its replicated state
     */
    public MemoryBudget budget(long stateBytes) {
        return new MemoryBudget(heapBytes, ProcessLimits.directBytes(), stateBytes);
    }

    /** The options of a node that transfers its leadership when it is closed, and whose queues fit into the budget's share for the log. */
    public RaftOptions.Builder raftOptions() {
        long log = MemoryBudget.ofHeap(heapBytes).share(MemoryBudget.Use.LOG).limitBytes();
        // The same entries are often in both queues.
        long inFlight = Math.max(MIN_IN_FLIGHT_BYTES, log / 3 * 2);
        return RaftOptions.builder()
                .handoverTimeout(HANDOVER_TIMEOUT)
                .inboxBytes(Math.min(RaftOptions.DEFAULT.inboxBytes(), inFlight))
                .maxUncommittedBytes(Math.min(RaftOptions.DEFAULT.maxUncommittedBytes(), inFlight))
                .maxCachedBytes(Math.min(RaftOptions.DEFAULT.maxCachedBytes(), log / 3));
    }

    /** The limits of a port for clients. */
    public ServiceLimits serviceLimits() {
        return serviceLimits(ServiceLimits.DEFAULT.maxFrameBytes());
    }

    /** The limits of a port for clients whose commands may be as large as a node's options allow. */
    public ServiceLimits groupServiceLimits() {
        return serviceLimits(TransportLimits.DEFAULT.maxFrameBytes());
    }

    private ServiceLimits serviceLimits(int maxFrameBytes) {
        ServiceLimits usual = ServiceLimits.DEFAULT;
        return new ServiceLimits(
                maxFrameBytes,
                usual.maxConnections(),
                usual.maxRequestsPerConnection(),
                usual.maxUnsentBytes(),
                usual.handshakeTimeoutMillis(),
                usual.idleTimeoutMillis(),
                usual.closeTimeoutMillis());
    }
}
