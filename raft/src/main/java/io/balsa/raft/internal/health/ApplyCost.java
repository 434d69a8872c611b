package io.balsa.raft.internal.health;

import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how many entries an application's state applies in a second. A leader appends no more than that ahead of its state: a command that is
 * rejected is known not to be applied, while one that times out in the log costs the state as much, and helps no client.
 */
public final class ApplyCost {
    /** The rejection of a command that has waited too long for its turn. */
    public static final ClientResponse OVERLOADED = new ClientResponse.Busy(
            "commands arrive faster than the application's state applies them; send fewer, or make it faster",
            ClientResponse.Code.OVERLOADED);

    /** The same if it has waited for the log, and not for the state. */
    public static final ClientResponse CONGESTED = new ClientResponse.Busy(
            "commands arrive faster than the servers' links and disks replicate them;"
                    + " send fewer, or allow a longer timeout",
            ClientResponse.Code.CONGESTED);

    /** The response to an attempt whose retry has arrived while it waited for its turn. */
    public static final ClientResponse REPLACED =
            new ClientResponse.Busy("the command waits in the leader's queue", ClientResponse.Code.REPLACED);

    /** How much work may wait for the state. */
    public static final long MAX_QUEUE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the state busy while a result travels. */
    public static final int MIN_BACKLOG = 4;

    /** The weight that the earlier batches keep. */
    private static final double MEMORY = 0.75;

    private double nanos;
    private double entries;
    private volatile int maxBacklog = Integer.MAX_VALUE;
    private volatile long entryNanos;

    /** Notes a batch. By the applier only. */
    public void applied(int count, long tookNanos) {
        nanos = nanos * MEMORY + (double) tookNanos;
        entries = entries * MEMORY + count;
        entryNanos = (long) (nanos / entries);
        maxBacklog = Math.max(MIN_BACKLOG, (int) (MAX_QUEUE_NANOS * entries / Math.max(1, nanos)));
    }

    /** How many entries may wait for the state. From any thread. */
    public int maxBacklog() {
        return maxBacklog;
    }

    /** How long so many entries may take, with a margin of 50 %. From any thread. */
    public long nanosFor(long count) {
        return (long) (1.5 * (double) count * (double) entryNanos);
    }
}
