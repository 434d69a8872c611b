package io.balsa.raft.internal.node.transfer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * How many bytes of a snapshot or checkpoint may be in flight to one follower, and in chunks of which size. No fixed
 * window suits every link: one that fills a long link delays heartbeats for seconds on a slow one, and overflows the
 * queue of a follower with a slow disk. So it follows the rate at which the follower acknowledges chunks.
 *
 * <p>It covers twice the shortest round trip at that rate. So it grows until the link or the follower is the
 * bottleneck, and then half of it waits there. A LAN's round trip is too short to bridge a thread's delays, so the
 * window also covers half an election timeout, with up to four full chunks.
 */
public final class ChunkWindow {
    /** A window has at least this many chunks. Followers of every release can queue twice as many full ones. */
    public static final int MIN_CHUNKS = 4;

    /** With chunks of 256 KiB, this sustains the default rate limit at a round trip of 50 ms. */
    public static final int MAX_CHUNKS = 14;

    private static final long MIN_BYTES = 128 << 10;

    /** The window may cover a satellite's round trip, however short the election timeout is. */
    private static final long SATELLITE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /** @param acknowledgedOffset how much the follower had acknowledged when the chunk was sent */
    private record Chunk(long endOffset, long acknowledgedOffset, long sentNanos) {}

    private final int maxChunkBytes;
    private final long minBytes;
    private final long lanBytes;
    private final long maxBytes;
    private final long electionTimeoutNanos;

    /** The chunks in flight, in order. It has no retransmissions, since their responses may belong to the first copy. */
    private final Queue<Chunk> timed = new ArrayDeque<>();

    private long bytes;
    private long minRoundTripNanos = Long.MAX_VALUE;

    /** The end of the data that was ever sent. */
    private long maxSentOffset;

    /** @param memoryBytes lowers the largest window, but not below {@link #MIN_CHUNKS} */
    public ChunkWindow(int maxChunkBytes, long memoryBytes, Duration electionTimeout) {
        this.maxChunkBytes = maxChunkBytes;
        lanBytes = (long) MIN_CHUNKS * maxChunkBytes;
        minBytes = Math.min(MIN_BYTES, lanBytes);
        maxBytes = Math.max(lanBytes, Math.min((long) MAX_CHUNKS * maxChunkBytes, memoryBytes));
        electionTimeoutNanos = electionTimeout.toNanos();
        bytes = minBytes;
    }

    int chunkBytes() {
        return (int) Math.min(maxChunkBytes, bytes / MIN_CHUNKS);
    }

    boolean allowsChunk(long inFlightBytes) {
        return inFlightBytes + chunkBytes() <= bytes;
    }

    void sent(long endOffset, long acknowledgedOffset, long nowNanos) {
        if (endOffset > maxSentOffset) {
            maxSentOffset = endOffset;
            timed.add(new Chunk(endOffset, acknowledgedOffset, nowNanos));
        }
    }

    /** Notes that the follower has stored all data below an offset. */
    void acknowledged(long offset, long nowNanos) {
        while (!timed.isEmpty() && timed.element().endOffset() <= offset) {
            Chunk chunk = timed.remove();
            resize(offset - chunk.acknowledgedOffset(), Math.max(1, nowNanos - chunk.sentNanos()));
        }
    }

    private void resize(long acknowledgedBytes, long roundTripNanos) {
        minRoundTripNanos = Math.min(minRoundTripNanos, roundTripNanos);
        double bytesPerNano = (double) acknowledgedBytes / roundTripNanos;
        // The shortest round trip includes the queues of transfers that began earlier. Without a limit, each group on
        // a slow link would double the delay.
        long coveredNanos = Math.min(2 * minRoundTripNanos, Math.max(SATELLITE_NANOS, electionTimeoutNanos));
        long forLink = Math.min(maxBytes, (long) (bytesPerNano * coveredNanos));
        long forDelays = Math.min(lanBytes, (long) (bytesPerNano * electionTimeoutNanos / 2));
        bytes = Math.max(minBytes, Math.max(forLink, forDelays));
    }

    /** Notes that the chunks in flight are sent again. The follower may have dropped them because its queue was full. */
    void lost() {
        bytes = Math.min(bytes, lanBytes);
        timed.clear();
    }
}
