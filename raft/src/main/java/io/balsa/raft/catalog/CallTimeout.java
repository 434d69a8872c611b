package io.balsa.raft.catalog;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The timeout of one call, in ticks of its {@link GroupCatalog}. The ticks that a busy host has missed count too, except for one per other call
 * in flight: each call takes a few syncs, and a burst of them must not time out on its own queue. Used with the catalog's lock held.
 */
final class CallTimeout {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupCatalog.TICK_MILLIS);

    private final CatalogHost host;
    private final long totalTicks;
    private long startNanos;
    private long ticks;
    private long polls;
    private int maxOtherCalls;

    CallTimeout(CatalogHost host, Duration timeout) {
        this.host = host;
        this.totalTicks = timeout.toMillis() / GroupCatalog.TICK_MILLIS + 1;
        restart();
    }

    void restart() {
        startNanos = host.nanoTime();
        ticks = 0;
        polls = 0;
    }

    /** Counts the missed ticks. Call it before a poll, which can then tell that it is the last one. */
    void catchUp(int otherCalls) {
        maxOtherCalls = Math.max(maxOtherCalls, otherCalls);
        ticks = Math.max(ticks, (host.nanoTime() - startNanos) / TICK_NANOS - 1 - maxOtherCalls);
    }

    /** Counts the current tick, after its poll. Returns whether the timeout has expired. */
    boolean tick() {
        polls++;
        return ++ticks >= totalTicks;
    }

    boolean isLastTick() {
        return ticks + 1 >= totalTicks;
    }

    /** Whether the call was polled that often, or half of the timeout has passed. A missed tick has checked nothing. */
    boolean hasWaited(long maxPolls) {
        return polls >= maxPolls || ticks >= totalTicks / 2;
    }
}
