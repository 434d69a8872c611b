package io.balsa.raft.internal.network.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Limits how much of one connection an event loop reads before it serves the others. Netty reads up to a MiB, which
 * may be thousands of requests. On a slow host, a few such clients would keep all keep-alives waiting for longer than
 * a session lives. So a <em>turn</em> of a connection lasts about {@link #TURN_NANOS}, and a <em>round</em>, after
 * which it has its next turn, about {@link #ROUND_NANOS}. Its reads become smaller while either takes longer. If that
 * is not enough, it waits in the {@link FloodQueue}. Used on the event loop.
 */
// Netty's own allocators return the deprecated type of handle.
@SuppressWarnings("deprecation")
public final class ReadQuota extends AdaptiveRecvByteBufAllocator {
    /** Longer than a time slice of the kernel, so that a busy host rarely shrinks the reads. */
    static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A handshake takes several rounds, and must end within about two seconds. */
    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    static final int MIN_BYTES = 1 << 10;
    static final int INITIAL_BYTES = 4 << 10;

    /** Netty's limits, of one read and of the reads in a turn. */
    static final int MAX_BYTES = 64 << 10;

    private static final int MAX_READS = 16;

    /** Smaller reads would not shorten a turn with fewer requests. */
    private static final int MIN_REQUESTS = 4;

    /** Larger requests cost little per byte, so smaller reads would only slow them down. */
    private static final int MAX_MEAN_BYTES = 8 << 10;

    private final LongSupplier clock;
    private final Function<EventLoop, FloodQueue> queues;

    /** That of the loop which serves the connection, where it may have moved in its handshake. */
    private FloodQueue floods;

    /** Called when {@link #isPaused} has changed; null unless the quota is enforced. */
    private Runnable onPauseChange;

    private Runnable showLife;
    private boolean isPaused;

    /** The size of a read. Below {@link #MAX_BYTES}, a turn also ends after so many bytes. */
    private int limitBytes = MAX_BYTES;

    /** Whether the last turn has left bytes unread, so that the time since its end is that of a round. */
    private boolean hasWaited;

    private long endedNanos;
    private boolean hasRead;

    // Of the current turn.
    private long beganNanos;
    private int readBytes;
    private boolean wasReadFull;

    ReadQuota(LongSupplier clock, Function<EventLoop, FloodQueue> queues) {
        this.clock = clock;
        this.queues = queues;
        maxMessagesPerRead(MAX_READS);
    }

    /**
     * Applies the quota of a connection that a {@link Listener} has accepted. For any other, the result has no effect.
     *
     * @param onPauseChange must stop or resume the reads of the connection, as {@link #isPaused} says
     * @param showLife sends the client something that it ignores
     */
    public static ReadQuota enforceOn(Channel channel, Runnable onPauseChange, Runnable showLife) {
        ReadQuota quota = channel.config().getRecvByteBufAllocator() instanceof ReadQuota own
                ? own
                : new ReadQuota(System::nanoTime, loop -> new FloodQueue(System::nanoTime, task -> {}));
        quota.floods = quota.queues.apply(channel.eventLoop());
        quota.onPauseChange = onPauseChange;
        quota.showLife = showLife;
        quota.limitBytes = INITIAL_BYTES;
        quota.beganNanos = quota.clock.getAsLong();
        return quota;
    }

    /** Whether the connection must not be read now. */
    public boolean isPaused() {
        return isPaused;
    }

    /** Whether bytes have arrived since the last call, or since the quota is enforced. */
    public boolean takeHasRead() {
        boolean taken = hasRead;
        hasRead = false;
        return taken;
    }

    /** Called when all requests of a turn have been passed on. */
    public void endTurn(int requests) {
        boolean isUsedUp = readBytes >= limitBytes;
        if (isUsedUp || requests >= MIN_REQUESTS) {
            long nowNanos = clock.getAsLong();
            double ofTurn = (double) (nowNanos - beganNanos) / TURN_NANOS;
            double ofRound = hasWaited ? (double) (nowNanos - endedNanos) / ROUND_NANOS : 0;
            boolean isFlood = requests >= Math.max(MIN_REQUESTS, readBytes / MAX_MEAN_BYTES);
            double load = isFlood ? Math.max(ofTurn, ofRound) : 0;
            if (load > 1) {
                limitBytes = (int) Math.max(MIN_BYTES, Math.min(limitBytes, readBytes / load));
            } else if (isUsedUp && load < 0.5) {
                limitBytes = Math.min(MAX_BYTES, 2 * limitBytes);
            }
            endedNanos = nowNanos;
            if (isFlood
                    && isUsedUp
                    && !isPaused
                    && floods.pauses(new FloodQueue.Flood(nowNanos - beganNanos, () -> pause(false), showLife))) {
                pause(true);
            }
        }
        hasWaited = isUsedUp && wasReadFull;
    }

    private void pause(boolean pauses) {
        isPaused = pauses;
        onPauseChange.run();
    }

    private boolean isEnforced() {
        return onPauseChange != null;
    }

    private boolean isTurnOver() {
        return isEnforced()
                && readBytes >= limitBytes
                && (limitBytes < MAX_BYTES || clock.getAsLong() - beganNanos > TURN_NANOS);
    }

    @Override
    public Handle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public void reset(ChannelConfig config) {
            super.reset(config);
            beganNanos = isEnforced() ? clock.getAsLong() : 0;
            readBytes = 0;
            if (isEnforced() && !hasWaited && !floods.isEmpty()) {
                // It may be the next flood.
                limitBytes = MIN_BYTES;
            }
        }

        @Override
        public int guess() {
            return Math.min(super.guess(), limitBytes);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(guess());
        }

        @Override
        public void lastBytesRead(int bytes) {
            super.lastBytesRead(bytes);
            readBytes += Math.max(0, bytes);
            hasRead |= bytes > 0 && isEnforced();
            wasReadFull = bytes == attemptedBytesRead();
        }

        @Override
        public boolean continueReading() {
            return super.continueReading() && !isTurnOver();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return adaptive.continueReading(mayHaveMore) && !isTurnOver();
        }
    }
}
