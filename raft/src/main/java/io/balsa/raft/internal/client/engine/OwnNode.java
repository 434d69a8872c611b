package io.balsa.raft.internal.client.engine;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a linearizable read goes to the node in the client's process before the leader. That saves a round trip, and is as safe: the
 * node asks the leader which index it must have applied.
 *
 * <p>A read that the node has not served after a moment is also sent to the leader, and the first response counts. The node lags only if
 * it loses that race, so a slow network is not mistaken for lag. Owned by the loop.
 */
final class OwnNode {
    static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** While the node lags, one read per interval tries it. */
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String address;
    private boolean lags;
    private long nextProbeNanos;

    OwnNode(String address) {
        this.address = address;
    }

    String address() {
        return address;
    }

    /** Whether the next read tries this node first. */
    boolean takesRead(long nowNanos) {
        if (lags && nowNanos - nextProbeNanos < 0) {
            return false;
        }
        nextProbeNanos = nowNanos + PROBE_INTERVAL_NANOS;
        return true;
    }

    /** Notes which server has served a read that tried this node first. */
    void servedBy(String server, long nowNanos) {
        lags = !server.equals(address);
        nextProbeNanos = nowNanos + PROBE_INTERVAL_NANOS;
    }
}
