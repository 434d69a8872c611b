package io.balsa.cap.gossip;

import java.time.Duration;

/**
 * Bounds of a map on one node.
 *
 * @param requestTimeout how long a request waits for other members
 * @param maxBytes how much the keys and values may take, in bytes of heap; writes beyond it are rejected, what other members wrote is not.
 *     The node's memory budget also bounds all maps together
 * @param maxValueBytes the largest value
 */
public record GossipLimits(Duration requestTimeout, long maxBytes, int maxValueBytes) {
    /** 5 seconds; 256 MiB in all; 256 KiB for a value. */
    public static final GossipLimits DEFAULT = new GossipLimits(Duration.ofSeconds(5), 256L << 20, 256 << 10);

    /** The longest key, in characters. */
    public static final int MAX_KEY_LENGTH = 1_024;

    public GossipLimits {
        if (requestTimeout.isNegative() || requestTimeout.isZero() || maxBytes <= 0 || maxValueBytes <= 0) {
            throw new IllegalArgumentException("the request timeout and the sizes must be positive");
        }
    }
}
