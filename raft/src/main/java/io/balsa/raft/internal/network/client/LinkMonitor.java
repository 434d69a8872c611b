package io.balsa.raft.internal.network.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Judges one connection by its pings: is it clear, slow or silent? A ping travels in order with the requests, and its response in order
 * with the other responses. So a response proves that all earlier bytes have arrived, and its delay is the length of the queues in both
 * directions, including those in kernels and proxies.
 *
 * <p>Silence is counted in ticks of the client's loop, so a pause of the client counts as one tick however long it was. Not thread-safe.
 */
final class LinkMonitor {
    /** A ping follows each time that this many bytes were written, so that a long upload shows its progress. */
    static final int SEGMENT_BYTES = 64 << 10;

    /**
     * Nothing shows the progress within one large request. It gets the time that it needs at this rate, until the connection has proved to
     * be faster.
     */
    static final long MIN_BYTES_PER_SECOND = 64 << 10;

    /** Even on a fast connection it gets the time for this rate, since a link can slow down at any moment. */
    private static final long MAX_ASSUMED_BYTES_PER_SECOND = 768 << 10;

    /** How many times slower than the last ones a large request may travel. */
    private static final int RATE_TOLERANCE = 3;

    /** Fewer bytes than these are no transfer. */
    private static final int BULK_BYTES = 16 << 10;

    /** The bytes that may be on their way to the server. Others wait in the client, where keep-alives can pass them. */
    private static final long MIN_WINDOW_BYTES = 1 << 20;

    private static final long MAX_WINDOW_BYTES = 8 << 20;

    /** The window grows while its bytes arrive within this time, and shrinks otherwise. */
    private static final long WINDOW_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * A ping without a response.
     *
     * @param bytes those written between the previous ping and this one
     * @param firstByteNanos when the first of them was written
     */
    private record Ping(long sentNanos, long bytes, long firstByteNanos) {}

    private final LinkLoop loop;
    private final long tickNanos;
    private final long silenceNanos;
    private final Deque<Ping> pings = new ArrayDeque<>();
    private long pongs;
    private long lastPingNanos;
    private long lastPongNanos;
    /** When the last ping was sent that followed a request. */
    private long lastRequestPingNanos;

    private long bytesSincePing;
    private long firstByteNanos;
    private long unconfirmedBytes;
    private long windowBytes = MIN_WINDOW_BYTES;
    /** Decaying sums over the last segments, whose quotient is the rate of uploads. */
    private double measuredBytes;

    private double measuredNanos;

    private boolean hasHeard;
    private long silentNanos;
    /** Bytes that have arrived at either end and are not yet counted as progress. */
    private long movedBytes;

    private long nanosWithoutProgress;
    private boolean isLagging;

    /** Whether responses still arrive long after the oldest ping was sent. The server then works through a queue. */
    private boolean isTrickling;

    /** @param silenceNanos a connection is suspect if a ping has waited for this long and nothing has arrived */
    LinkMonitor(LinkLoop loop, long tickNanos, long silenceNanos) {
        this.loop = loop;
        this.tickNanos = tickNanos;
        this.silenceNanos = silenceNanos;
        this.nanosWithoutProgress = silenceNanos;
        this.lastPingNanos = loop.nanoTime();
        this.lastPongNanos = lastPingNanos;
        this.lastRequestPingNanos = lastPingNanos;
    }

    // ---- events ----------------------------------------------------------------------------------------------------

    void sent(int bytes) {
        if (bytesSincePing == 0) {
            firstByteNanos = loop.nanoTime();
        }
        bytesSincePing += bytes;
        unconfirmedBytes += bytes;
    }

    /** Every request has its response, which confirms its bytes without a ping. */
    void allAnswered() {
        unconfirmedBytes -= bytesSincePing;
        bytesSincePing = 0;
    }

    /** Notes a ping, and returns its number for {@link #hasAnswered}. */
    long pinged() {
        lastPingNanos = loop.nanoTime();
        lastRequestPingNanos = bytesSincePing > 0 ? lastPingNanos : lastRequestPingNanos;
        pings.add(new Ping(lastPingNanos, bytesSincePing, firstByteNanos));
        bytesSincePing = 0;
        return pongs + pings.size();
    }

    void pong() {
        Ping ping = pings.poll();
        if (ping == null) {
            return;
        }
        long now = loop.nanoTime();
        if (ping.bytes() >= SEGMENT_BYTES) {
            measuredBytes = measuredBytes * 0.75 + ping.bytes();
            measuredNanos = measuredNanos * 0.75 + Math.min(now - ping.firstByteNanos(), now - lastPongNanos);
        }
        if (now - ping.sentNanos() > WINDOW_DELAY_NANOS) {
            windowBytes = Math.max(MIN_WINDOW_BYTES, windowBytes - ping.bytes());
        } else if (unconfirmedBytes > windowBytes / 2) {
            windowBytes = Math.min(MAX_WINDOW_BYTES, windowBytes + ping.bytes());
        }
        pongs++;
        isTrickling = false;
        lastPongNanos = now;
        unconfirmedBytes -= ping.bytes();
        movedBytes += ping.bytes();
    }

    void received(int bytes) {
        hasHeard = true;
        movedBytes += bytes;
    }

    void tick(long nowNanos) {
        silentNanos = hasHeard || pings.isEmpty() ? 0 : silentNanos + tickNanos;
        isTrickling |= hasHeard && !pings.isEmpty() && nowNanos - pings.peek().sentNanos() >= silenceNanos / 2;
        hasHeard = false;
        isLagging = !pings.isEmpty() && nowNanos - pings.peek().sentNanos() >= tickNanos / 2;
        if (hasBulkMoved()) {
            movedBytes = 0;
            nanosWithoutProgress = 0;
        } else {
            nanosWithoutProgress += tickNanos;
        }
    }

    // ---- judgements ------------------------------------------------------------------------------------------------

    /** Whether a request of this size should follow a ping, which tells a connection that is already dead from a slow one. */
    boolean wantsPingBefore(int bytes) {
        return bytes >= SEGMENT_BYTES && pings.isEmpty();
    }

    boolean isSegmentFull() {
        return bytesSincePing >= SEGMENT_BYTES;
    }

    boolean isWindowOpen() {
        return unconfirmedBytes < windowBytes;
    }

    boolean hasBulkMoved() {
        return movedBytes >= BULK_BYTES;
    }

    /** Whether only a ping can tell if recent requests have arrived, or what queues behind recent responses. */
    boolean wantsPing() {
        return bytesSincePing > 0 || nanosWithoutProgress == 0;
    }

    boolean awaitsPong() {
        return !pings.isEmpty();
    }

    boolean hasAnswered(long ping) {
        return pongs >= ping;
    }

    /** The time between pings while requests wait. It grows with the age of the newest one, whose timeout may be short. */
    long probeIntervalNanos(long maxNanos) {
        return Math.min(maxNanos, Math.max(tickNanos, lastPingNanos - lastRequestPingNanos));
    }

    long nanosSincePing(long nowNanos) {
        return nowNanos - lastPingNanos;
    }

    /**
     * Whether data is moving, and delays what is sent now. Valid after a tick.
     *
     * @param hasBacklog whether requests wait for the window
     */
    boolean isSlow(boolean hasBacklog) {
        boolean mayMoveUnseen = !pings.isEmpty() && pings.peek().bytes() >= BULK_BYTES;
        boolean isMoving = nanosWithoutProgress < silenceNanos || mayMoveUnseen || isTrickling;
        return (isLagging || hasBacklog) && isMoving && !isSilent();
    }

    /** Whether the connection may be dead. Its server may also be stopped or overloaded. */
    boolean isSilent() {
        return isSilentFor(silenceNanos);
    }

    /** Whether nothing has arrived for this long beyond the time that the current upload may need. */
    boolean isSilentFor(long nanos) {
        return silentNanos >= nanos && !hasHeard && silentNanos >= nanos + uploadNanos();
    }

    private long uploadNanos() {
        double slowest = NANOS_PER_SECOND / MIN_BYTES_PER_SECOND;
        double expected = measuredBytes == 0 ? slowest : RATE_TOLERANCE * measuredNanos / measuredBytes;
        double nanosPerByte = Math.min(slowest, Math.max(NANOS_PER_SECOND / MAX_ASSUMED_BYTES_PER_SECOND, expected));
        return pings.isEmpty() ? 0 : (long) (pings.peek().bytes() * nanosPerByte);
    }
}
