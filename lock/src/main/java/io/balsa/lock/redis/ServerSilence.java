package io.balsa.lock.redis;

/** Measures how long a server has responded to none of its requests. All times are in nanoseconds. Thread-safe. */
final class ServerSilence {
    private final long requestTimeout;
    private boolean isAwaited;
    private long awaitedSince;
    private long lastSent;
    private long lastLatency;

    ServerSilence(long requestTimeout) {
        this.requestTimeout = requestTimeout;
    }

    synchronized void sent(long now) {
        // With no request in flight, the server may have recovered unnoticed.
        if (!isAwaited || now - lastSent > 2 * requestTimeout) {
            isAwaited = true;
            awaitedSince = now;
        }
        lastSent = now;
    }

    synchronized void responded(long sent, long now) {
        isAwaited = false;
        lastLatency = now - sent;
    }

    /** The time until it will have been silent for a duration, and for twice its last latency, so that a distant server keeps its vote. */
    synchronized long untilSilentFor(long duration, long now) {
        return Math.max(0, Math.max(duration, 2 * lastLatency) - (isAwaited ? now - awaitedSince : 0));
    }
}
