package io.balsa.raft.health;

import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how many entries an application's state applies in a second. A leader appends no more than that ahead of its state: a command that is
 * rejected is known not to be applied, while one that times out in the log costs the state as much, and helps no client.
 */
public final class ApplyCost {
    /** The rejection of further commands. Clients recognize it by its text. */
    public static final ClientResponse OVERLOADED = new ClientResponse.Busy(
            "commands arrive faster than the application's state applies them; send fewer, or make it faster");

    private static final long MAX_QUEUE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the state busy while a result travels. */
    private static final int MIN_BACKLOG = 4;

    /** The weight that the earlier batches keep. */
    private static final double MEMORY = 0.75;

    private double nanos;
    private double entries;
    private volatile int maxBacklog = Integer.MAX_VALUE;

    /** Notes a batch. By the applier only. */
    public void applied(int count, long tookNanos) {
        nanos = nanos * MEMORY + (double) tookNanos;
        entries = entries * MEMORY + count;
        maxBacklog = Math.max(MIN_BACKLOG, (int) (MAX_QUEUE_NANOS * entries / Math.max(1, nanos)));
    }

    /** How many entries may wait for the state. From any thread. */
    public int maxBacklog() {
        return maxBacklog;
    }
}
