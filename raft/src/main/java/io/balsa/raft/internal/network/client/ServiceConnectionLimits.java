package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.network.wire.Handshake;

/**
 * The limits of a {@link NettyRaftService}.
 *
 * @param maxFrameBytes the largest request, and the largest response
 * @param requestTimeoutMillis a request without a response ends after this time; a read after this time and its own timeout. The time in
 *     which a slow link moves data does not count
 * @param connectTimeoutMillis an attempt to connect ends after this time
 * @param handshakeTimeoutMillis requests wait for a handshake for this time; see {@link #queuedHandshakeMillis}
 * @param keepAliveMillis the time between two keep-alives. A connection closes when nothing arrives for three times this time
 * @param retryMillis for this time after a failed attempt to connect, requests fail at once
 * @param purpose decides which limit of connections the server applies
 * @param replaceWithinMillis a connection with requests that the network drops silently is replaced within this time; see {@link ServerLink}
 */
public record ServiceConnectionLimits(
        int maxFrameBytes,
        long requestTimeoutMillis,
        long connectTimeoutMillis,
        long handshakeTimeoutMillis,
        long keepAliveMillis,
        long retryMillis,
        ClientPurpose purpose,
        long replaceWithinMillis) {
    private static final long MAX_REPLACE_MILLIS = 5_000;

    /** With less, each hiccup of a server would cost it a connection per client. */
    private static final long MIN_REPLACE_MILLIS = 300;

    /** The default limits. */
    public static final ServiceConnectionLimits DEFAULT =
            new ServiceConnectionLimits(4 << 20, 5_000, 2_000, 5_000, 5_000, 50);

    /** A busy server may take this long. */
    private static final long SHORTEST_HANDSHAKE_MILLIS = 1_000;

    /** A server keeps a handshake in its queues for this long. */
    private static final long QUEUED_HANDSHAKE_MILLIS = 20_000;

    public ServiceConnectionLimits {
        if (maxFrameBytes < Handshake.MAX_FRAME_BYTES) {
            throw new IllegalArgumentException("maxFrameBytes must be at least " + Handshake.MAX_FRAME_BYTES);
        }
        if (requestTimeoutMillis < 1
                || connectTimeoutMillis < 1
                || handshakeTimeoutMillis < 1
                || keepAliveMillis < 1
                || replaceWithinMillis < 1
                || retryMillis < 0) {
            throw new IllegalArgumentException("timeouts must be positive, and retryMillis must not be negative");
        }
    }

    /** Limits with the default time for replacing a connection. */
    public ServiceConnectionLimits(
            int maxFrameBytes,
            long requestTimeoutMillis,
            long connectTimeoutMillis,
            long handshakeTimeoutMillis,
            long keepAliveMillis,
            long retryMillis,
            ClientPurpose purpose) {
        this(
                maxFrameBytes,
                requestTimeoutMillis,
                connectTimeoutMillis,
                handshakeTimeoutMillis,
                keepAliveMillis,
                retryMillis,
                purpose,
                MAX_REPLACE_MILLIS);
    }

    /** The limits of an application's client. */
    public ServiceConnectionLimits(
            int maxFrameBytes,
            long requestTimeoutMillis,
            long connectTimeoutMillis,
            long handshakeTimeoutMillis,
            long keepAliveMillis,
            long retryMillis) {
        this(
                maxFrameBytes,
                requestTimeoutMillis,
                connectTimeoutMillis,
                handshakeTimeoutMillis,
                keepAliveMillis,
                retryMillis,
                ClientPurpose.APPLICATION,
                MAX_REPLACE_MILLIS);
    }

    /** How long a handshake goes on after its requests have moved to other servers. A new one would queue behind it. */
    long queuedHandshakeMillis() {
        return Math.max(handshakeTimeoutMillis, QUEUED_HANDSHAKE_MILLIS);
    }

    /**
     * The same limits with another timeout for requests. The handshake gets at most half of it, so that a client can ask another server in
     * time if this one takes connections and does not answer. After such a timeout, it gets twice that.
     */
    public ServiceConnectionLimits withRequestTimeoutMillis(long millis) {
        return new ServiceConnectionLimits(
                maxFrameBytes,
                millis,
                connectTimeoutMillis,
                Math.min(handshakeTimeoutMillis, Math.max(SHORTEST_HANDSHAKE_MILLIS, millis / 2)),
                keepAliveMillis,
                retryMillis,
                purpose,
                replaceWithinMillis);
    }

    /** The same limits with another timeout for connecting. */
    public ServiceConnectionLimits withConnectTimeoutMillis(long millis) {
        return new ServiceConnectionLimits(
                maxFrameBytes,
                requestTimeoutMillis,
                millis,
                handshakeTimeoutMillis,
                keepAliveMillis,
                retryMillis,
                purpose,
                replaceWithinMillis);
    }

    /** The same limits for a client with another purpose. */
    public ServiceConnectionLimits withPurpose(ClientPurpose other) {
        return new ServiceConnectionLimits(
                maxFrameBytes,
                requestTimeoutMillis,
                connectTimeoutMillis,
                handshakeTimeoutMillis,
                keepAliveMillis,
                retryMillis,
                other,
                replaceWithinMillis);
    }

    /** The same limits for the client of a session, which must replace a dead connection within a third of the session's TTL. */
    public ServiceConnectionLimits forSessionTtlMillis(long ttlMillis) {
        return new ServiceConnectionLimits(
                maxFrameBytes,
                requestTimeoutMillis,
                connectTimeoutMillis,
                handshakeTimeoutMillis,
                keepAliveMillis,
                retryMillis,
                purpose,
                Math.max(MIN_REPLACE_MILLIS, Math.min(MAX_REPLACE_MILLIS, ttlMillis / 3)));
    }
}
