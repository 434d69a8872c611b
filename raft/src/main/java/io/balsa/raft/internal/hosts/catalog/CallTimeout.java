package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The timeout of one call, in ticks of its {@link GroupCatalog}, including those that a busy host has missed. It counts
 * from the call's last progress, and does not expire while the call may be queued in a {@link CatalogBacklog} that
 * advances. That is a fixed number of passes, so the work of later calls can't keep a stuck one alive. Used with the
 * catalog's lock held.
 */
final class CallTimeout {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupCatalog.TICK_MILLIS);

    /** A step may wait for a host's next retry, and each tick until then queues behind its backlog. */
    private static final int PASSES = GroupCatalog.TICKS_PER_RETRY + 1;

    private final CatalogHost host;
    private final CatalogBacklog backlog;
    private final long totalTicks;
    private long startNanos;
    private long ticks;
    private long polls;

    /** The pass after which the call no longer counts as queued; 0 until the call has found a backlog. */
    private long lastPass;

    CallTimeout(GroupCatalog catalog, Duration timeout) {
        this.host = catalog.host;
        this.backlog = catalog.backlog;
        this.totalTicks = timeout.toMillis() / GroupCatalog.TICK_MILLIS + 1;
        restart();
    }

    void restart() {
        startNanos = host.nanoTime();
        ticks = 0;
        polls = 0;
        lastPass = 0;
    }

    /**
     * Counts the missed ticks. Call it before a poll, which can then tell that it is the last one.
     *
     * @param hasHosts whether the hosts that the call needs are connected; otherwise no backlog explains its delay
     */
    void catchUp(boolean hasHosts) {
        long now = host.nanoTime();
        long elapsedTicks = (now - startNanos) / TICK_NANOS;
        ticks = Math.max(ticks, elapsedTicks - 1);
        // The passes begin early, so that they delay no failure unless they are slow.
        if (hasHosts && elapsedTicks > totalTicks / 2 && isQueued(now)) {
            ticks = Math.min(ticks, totalTicks - 2);
        }
    }

    private boolean isQueued(long now) {
        Set<NodeId> active = backlog.activeSince(now - totalTicks * TICK_NANOS);
        if (active.isEmpty()) {
            return false;
        }
        long passes = backlog.passes(active);
        if (lastPass == 0) {
            lastPass = passes + PASSES;
        }
        return passes < lastPass;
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
