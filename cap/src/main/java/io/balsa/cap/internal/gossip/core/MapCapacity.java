package io.balsa.cap.internal.gossip.core;

import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * The bounds on the heap of one {@link MapReplica}.
 *
 * @param decodedBytes the heap that the map's user holds for a value, besides the value itself
 * @param maxRemovedBytes the heap that tombstones may take; beyond it, the oldest are forgotten early
 * @param isFull whether writes of other members that add to the map must wait. They are fetched again when it has capacity
 */
public record MapCapacity(ToLongFunction<byte[]> decodedBytes, long maxRemovedBytes, BooleanSupplier isFull) {
    /** No bounds. */
    public static final MapCapacity UNLIMITED = new MapCapacity(value -> 0, Long.MAX_VALUE, () -> false);
}
