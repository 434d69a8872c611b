package io.balsa.raft.network.peer;

import java.util.concurrent.TimeUnit;

/**
 * Tells from the reads of a connection when its frames are slow, so that heartbeats may wait behind them. A link with
 * capacity to spare is idle between frames. A slow one keeps its receiver waiting inside a frame most of the time,
 * whether that is one large frame or a queue of smaller ones.
 *
 * <p>It has no timer, so a link that carries no bytes is never slow. Public for the simulator. Not thread-safe.
 */
public final class FrameDelay {
    /** This is half of the default heartbeat interval, since a sign of life takes another round trip. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private boolean wasInsideFrame;
    private long readNanos;

    /** The time inside frames since the last report, less the time between frames. It is never negative. */
    private long waitedNanos;

    /**
     * Notes that bytes have arrived.
     *
     * @param isInsideFrame whether they have left a frame incomplete
     * @return whether to report slow frames now, which is at most every 50 ms
     */
    public boolean read(boolean isInsideFrame, long nowNanos) {
        waitedNanos = wasInsideFrame
                ? waitedNanos + nowNanos - readNanos
                : waitedNanos - Math.min(waitedNanos, Math.max(0, nowNanos - readNanos));
        wasInsideFrame = isInsideFrame;
        readNanos = nowNanos;
        if (waitedNanos < SLOW_NANOS) {
            return false;
        }
        waitedNanos = 0;
        return true;
    }
}
