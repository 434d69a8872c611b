package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.RequestKind;

/**
 * The limits of a {@link NettyServiceServer}. The memory of all its clients together is in {@link ClientCapacity}.
 *
 * @param maxFrameBytes the largest request, and the largest response
 * @param maxConnections the number of clients at all ports that share a {@link ClientCapacity}; see {@link ClientPurpose} for the reserves beyond it
 * @param maxRequestsPerConnection the number of unanswered requests of one client, for each {@link RequestKind}. Waiting reads count too
 * @param maxUnsentBytes a client is disconnected when more than this many bytes of its responses wait, and it has stopped reading, or reads slowly
 *     while memory is scarce
 * @param handshakeTimeoutMillis a client must send its handshake within this time
 * @param idleTimeoutMillis a client that sends no complete frame for this time is disconnected
 * @param closeTimeoutMillis how long {@link NettyServiceServer#close} waits for unanswered requests
 */
public record ServiceLimits(
        int maxFrameBytes,
        int maxConnections,
        int maxRequestsPerConnection,
        long maxUnsentBytes,
        long handshakeTimeoutMillis,
        long idleTimeoutMillis,
        long closeTimeoutMillis) {
    /** The default limits. */
    public static final ServiceLimits DEFAULT =
            new ServiceLimits(4 << 20, 4096, 16 << 10, 16L << 20, 5_000, 60_000, 1_000);

    public ServiceLimits {
        if (maxFrameBytes < Handshake.MAX_FRAME_BYTES) {
            throw new IllegalArgumentException("maxFrameBytes must be at least " + Handshake.MAX_FRAME_BYTES);
        }
        if (maxConnections < 1 || maxRequestsPerConnection < 1 || maxUnsentBytes < 1) {
            throw new IllegalArgumentException("the limits of connections, requests and bytes must be positive");
        }
        if (handshakeTimeoutMillis < 1 || idleTimeoutMillis < 1 || closeTimeoutMillis < 0) {
            throw new IllegalArgumentException(
                    "timeouts must be positive, and closeTimeoutMillis must not be negative");
        }
    }

    /** The same limits with another number of clients. */
    public ServiceLimits withMaxConnections(int max) {
        return new ServiceLimits(
                maxFrameBytes,
                max,
                maxRequestsPerConnection,
                maxUnsentBytes,
                handshakeTimeoutMillis,
                idleTimeoutMillis,
                closeTimeoutMillis);
    }
}
