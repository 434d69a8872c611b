package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.core.RaftCore;
import java.util.concurrent.TimeUnit;

/**
 * Tells from the reads of a connection when its frames are slow, so that heartbeats may wait behind them. A link with
 * capacity to spare is idle between frames. A slow one keeps its receiver waiting inside a frame most of the time,
 * whether that is one large frame or a queue of smaller ones.
 *
 * <p>Public for the simulator. Not thread-safe.
 */
public final class FrameDelay {
    /** This is half of the default heartbeat interval, since a sign of life takes another round trip. */
    public static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A link is a trickle once it has been busy for this long without carrying {@link #MIN_BYTES}. */
    private static final long TRICKLE_NANOS = TimeUnit.MILLISECONDS.toNanos(RaftCore.MAX_FRAME_DELAY_MILLIS);

    private static final long MIN_BYTES = 1 << 20;

    private boolean wasInsideFrame;
    private long readNanos;

    /** The time inside frames since the last report, less the time between frames. It is never negative. */
    private long waitedNanos;

    /** The same since the link was last idle or had carried {@link #MIN_BYTES}, and the bytes since then. */
    private long busyNanos;

    private long busyBytes;

    /**
     * Notes that bytes have arrived.
     *
     * @param isInsideFrame whether they have left a frame incomplete
     * @return whether to report slow frames now, which is at most every 50 ms
     */
    public boolean read(long bytes, boolean isInsideFrame, long nowNanos) {
        long changeNanos = wasInsideFrame ? nowNanos - readNanos : -Math.max(0, nowNanos - readNanos);
        waitedNanos = Math.max(0, waitedNanos + changeNanos);
        busyNanos = Math.min(2 * TRICKLE_NANOS, busyNanos + changeNanos);
        busyBytes += bytes;
        if (busyNanos <= 0 || busyBytes >= MIN_BYTES) {
            busyNanos = 0;
            busyBytes = 0;
        }
        wasInsideFrame = isInsideFrame;
        readNanos = nowNanos;
        if (waitedNanos < SLOW_NANOS) {
            return false;
        }
        waitedNanos = 0;
        return true;
    }

    /** Whether a frame is incomplete. The owner then calls {@link #waited} after {@link #SLOW_NANOS}. */
    public boolean isInsideFrame() {
        return wasInsideFrame;
    }

    /**
     * Like {@link #read}, without bytes. After a loss, TCP may stall inside a frame for longer than an election
     * timeout. The connection's idle timeout bounds that.
     */
    public boolean waited(long nowNanos) {
        return read(0, wasInsideFrame, nowNanos);
    }

    /**
     * Whether the link is too slow for signs of life. A leader that gets each message through just in time would
     * otherwise keep its role for ever, although the other servers may have good links.
     */
    public boolean isTrickle() {
        return busyNanos >= TRICKLE_NANOS;
    }
}
