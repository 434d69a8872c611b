package io.balsa.cap.gossip;

import java.time.Duration;

/**
 * Bounds of a map on one node.
 *
 * <p>Removals, renewals and values that are no larger than the current one always work. The registry has a reserve of 1/32 of
 * the state limit, so instances can register while the state is full.
 *
 * <p>These limits reject only new writes. A node accepts what other members have stored, on the other side of a partition or
 * before a limit was lowered, until maps and state take two thirds of its heap. Beyond that, it logs a warning and accepts only
 * changes that add nothing. Its copy stays incomplete, and requests that need it time out, until entries are removed and it
 * fetches the rest.
 *
 * <p>A message takes at most 1/32 of the heap, between 8 and 64 MiB, and a value a quarter of that. A starting node assumes
 * that a member has no keys if it is unreachable, or silent for 5 s after it connects.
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
