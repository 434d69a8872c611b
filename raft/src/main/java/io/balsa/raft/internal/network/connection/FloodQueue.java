package io.balsa.raft.internal.network.connection;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The flooding connections of an event loop that wait for their next turn. Even the smallest reads of enough floods
 * take seconds, and the loop also serves handshakes, keep-alives and perhaps heartbeats. So once floods have taken
 * {@link ReadQuota#ROUND_NANOS} of one round, they pause after each turn, and only a few resume per round. Each of
 * them waits as long as before, and everyone else far less. Used on the event loop.
 */
final class FloodQueue {
    /** The time per round for the floods that resume. */
    static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * How often a paused connection gets a sign of life. Its client would otherwise replace it as dead, since a second
     * connection is served at once. With a TTL of 3 s, a client suspects a connection after 250 ms.
     */
    static final long SIGN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final FastThreadLocal<FloodQueue> OF_THREAD = new FastThreadLocal<>();

    /** A paused connection, and the length of its last turn. */
    record Flood(long turnNanos, Runnable resume, Runnable showLife) {}

    private final LongSupplier clock;
    private final Executor nextRound;
    private final Deque<Flood> paused = new ArrayDeque<>();
    private long spentNanos;
    private long lastSignNanos;
    private boolean isScheduled;

    /** @param nextRound runs a task after the loop has served the connections that are ready */
    FloodQueue(LongSupplier clock, Executor nextRound) {
        this.clock = clock;
        this.nextRound = nextRound;
        this.lastSignNanos = clock.getAsLong();
    }

    /** The queue of the calling loop, for the connections of all its ports. */
    // Nothing waits for a round.
    @SuppressWarnings("FutureReturnValueIgnored")
    static FloodQueue of(EventLoop loop) {
        if (!OF_THREAD.isSet()) {
            // Unlike a plain task, a scheduled one runs only after the next poll.
            OF_THREAD.set(new FloodQueue(System::nanoTime, task -> loop.schedule(task, 0, TimeUnit.NANOSECONDS)));
        }
        return OF_THREAD.get();
    }

    boolean isEmpty() {
        return paused.isEmpty();
    }

    /** Notes a turn of a flood. If this returns true, its connection must not be read until it is resumed. */
    boolean pauses(Flood flood) {
        spentNanos += flood.turnNanos();
        scheduleRound();
        return (spentNanos > ReadQuota.ROUND_NANOS || !isEmpty()) && paused.add(flood);
    }

    private void scheduleRound() {
        if (!isScheduled) {
            nextRound.execute(this::beginRound);
            isScheduled = true;
        }
    }

    private void beginRound() {
        isScheduled = false;
        spentNanos = 0;
        if (!isEmpty()) {
            // First, so that a failure below strands no connection.
            scheduleRound();
        }
        for (long grantedNanos = 0; grantedNanos < SHARE_NANOS && !isEmpty(); ) {
            Flood next = paused.remove();
            grantedNanos += next.turnNanos();
            next.resume().run();
        }
        if (clock.getAsLong() - lastSignNanos >= SIGN_NANOS) {
            paused.forEach(flood -> flood.showLife().run());
            lastSignNanos = clock.getAsLong();
        }
    }
}
