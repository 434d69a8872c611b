package io.balsa.raft.internal.peers;

/**
 * The limits of the connections between servers.
 *
 * @param maxFrameBytes the largest message; must exceed the largest command plus the bytes that one message batches
 * @param maxQueuedMessages the largest number of messages that wait for one peer
 * @param maxQueuedBytes about the largest number of bytes that wait for one peer
 * @param maxConnections the largest number of inbound connections, including those before their handshake
 * @param connectTimeoutMillis the time after which a connection attempt is given up
 * @param handshakeTimeoutMillis a peer that has not sent or answered the handshake by then is disconnected
 * @param idleTimeoutMillis a connection on which nothing arrives for this time is closed; at least 4
 * @param minBackoffMillis about the length of the first pause between connection attempts
 * @param maxBackoffMillis the longest pause between connection attempts
 */
public record TransportLimits(
        int maxFrameBytes,
        int maxQueuedMessages,
        long maxQueuedBytes,
        int maxConnections,
        long connectTimeoutMillis,
        long handshakeTimeoutMillis,
        long idleTimeoutMillis,
        long minBackoffMillis,
        long maxBackoffMillis) {
    /** The smallest {@code maxFrameBytes}: a handshake must fit. */
    public static final int MIN_FRAME_BYTES = 4096;

    /** The defaults. */
    public static final TransportLimits DEFAULT =
            new TransportLimits(8 << 20, 4096, 32L << 20, 256, 2_000, 5_000, 5_000, 25, 1_000);

    public TransportLimits {
        if (maxFrameBytes < MIN_FRAME_BYTES) {
            throw new IllegalArgumentException("maxFrameBytes is at least " + MIN_FRAME_BYTES);
        }
        if (maxQueuedMessages < 1 || maxQueuedBytes < 1 || maxConnections < 1) {
            throw new IllegalArgumentException("maxQueuedMessages, maxQueuedBytes and maxConnections are positive");
        }
        if (connectTimeoutMillis < 1 || handshakeTimeoutMillis < 1 || idleTimeoutMillis < 4) {
            throw new IllegalArgumentException(
                    "connectTimeoutMillis and handshakeTimeoutMillis are positive, and idleTimeoutMillis is at least 4");
        }
        if (minBackoffMillis < 1 || maxBackoffMillis < minBackoffMillis) {
            throw new IllegalArgumentException("0 < minBackoffMillis <= maxBackoffMillis");
        }
    }

    /** The same with another timeout for connection attempts. */
    public TransportLimits withConnectTimeoutMillis(long millis) {
        return new TransportLimits(
                maxFrameBytes,
                maxQueuedMessages,
                maxQueuedBytes,
                maxConnections,
                millis,
                handshakeTimeoutMillis,
                idleTimeoutMillis,
                minBackoffMillis,
                maxBackoffMillis);
    }

    /** The same with another timeout for the handshake. */
    public TransportLimits withHandshakeTimeoutMillis(long millis) {
        return new TransportLimits(
                maxFrameBytes,
                maxQueuedMessages,
                maxQueuedBytes,
                maxConnections,
                connectTimeoutMillis,
                millis,
                idleTimeoutMillis,
                minBackoffMillis,
                maxBackoffMillis);
    }
}
