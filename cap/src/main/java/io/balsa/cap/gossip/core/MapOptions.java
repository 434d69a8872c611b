package io.balsa.cap.gossip.core;

import java.util.Objects;

/**
 * How a map is spread.
 *
 * <p>The options must be the same on all nodes. A member that returns after a removal was forgotten keeps what it wrote
 * meanwhile, even if the removal was later. Tombstones take at most a quarter of a map's limit.
 *
 * <p>A node whose clock is more than a minute off from most others follows theirs, and they log its name. So a wrong clock
 * dates a write at most two minutes into the future. With two nodes, the earlier clock counts.
 *
 * <p>A node that restarts repeatedly leaves no metadata behind. After 256 restarts while another member is down, its earlier
 * runs are closed without that member, and a write of those runs that only that member has is lost.
 *
 * @param strategy the same on all nodes
 * @param synchronization what nodes send each other
 * @param intervalMillis how often a node compares what it has seen with the others
 * @param maxItems the most keys in one message; a node that lacks more compares the map part by part
 * @param removalMillis how long a removed key is remembered for members that can't be reached; one that comes back later compares all
 * @param maxRemovals how many removed keys are remembered at most; beyond it, the oldest count as older than {@code removalMillis}
 */
public record MapOptions(
        MergeStrategy strategy,
        Synchronization synchronization,
        long intervalMillis,
        int maxItems,
        long removalMillis,
        int maxRemovals) {
    /** Last write wins, single writes are sent and compared each second, 4096 keys in a message, removals remembered for an hour. */
    public static final MapOptions DEFAULT =
            new MapOptions(MergeStrategy.LAST_WRITE_WINS, Synchronization.DELTA, 1_000, 4_096, 3_600_000, 100_000);

    public MapOptions {
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(synchronization, "synchronization");
        if (intervalMillis <= 0 || maxItems <= 0 || removalMillis < 0 || maxRemovals < 0) {
            throw new IllegalArgumentException(
                    "interval and items must be positive, and the memory of removals not negative");
        }
    }

    /** The same with another way to merge. */
    public MapOptions withStrategy(MergeStrategy other) {
        return new MapOptions(other, synchronization, intervalMillis, maxItems, removalMillis, maxRemovals);
    }

    /** The same with another way to synchronize, at another interval. */
    public MapOptions withSynchronization(Synchronization other, long millis) {
        return new MapOptions(strategy, other, millis, maxItems, removalMillis, maxRemovals);
    }

    /** The same with another number of keys in one message. */
    public MapOptions withMaxItems(int items) {
        return new MapOptions(strategy, synchronization, intervalMillis, items, removalMillis, maxRemovals);
    }

    /** The same with another memory of removed keys. */
    public MapOptions withRemovals(long millis, int most) {
        return new MapOptions(strategy, synchronization, intervalMillis, maxItems, millis, most);
    }
}
