package io.balsa.cap;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.options.CapOptionBounds;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * How maps are spread.
 *
 * @param strategy what nodes send each other
 * @param interval how often a node compares what it has with the others; 10 ms to 10 minutes
 * @param batchSize the most keys in one message; 1 to 100000
 * @param compression of the messages
 */
public record SynchronizationOptions(
        Synchronization strategy, Duration interval, int batchSize, Compression compression) {
    /** Changes at once, compared each second, up to 1000 keys in a message, not compressed. */
    public static final SynchronizationOptions DEFAULT =
            new SynchronizationOptions(Synchronization.DELTA, Duration.ofSeconds(1), 1_000, Compression.NONE);

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if a value is out of them
     */
    public SynchronizationOptions {
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(compression, "compression");
        Durations.requireBetween(
                CapOptionBounds.MIN_SYNCHRONIZATION_INTERVAL,
                CapOptionBounds.MAX_SYNCHRONIZATION_INTERVAL,
                "the interval",
                interval);
        if (batchSize < 1 || batchSize > CapOptionBounds.MAX_BATCH_SIZE) {
            throw new IllegalArgumentException(
                    "the batch size is from 1 to " + CapOptionBounds.MAX_BATCH_SIZE + ", not " + batchSize);
        }
    }
}
