package io.balsa.cap.gossip.core;

/**
 * A time of a hybrid logical clock: it is later than that of each write that its writer had seen, and close to the wall clock.
 *
 * @param millis since 1970
 * @param count tells apart the writes of one millisecond, and those that a slow clock would put in the wrong order
 */
public record HybridTime(long millis, long count) implements Comparable<HybridTime> {
    /** Before all others. */
    public static final HybridTime ZERO = new HybridTime(0, 0);

    @Override
    public int compareTo(HybridTime other) {
        int byMillis = Long.compare(millis, other.millis);
        return byMillis != 0 ? byMillis : Long.compare(count, other.count);
    }
}
