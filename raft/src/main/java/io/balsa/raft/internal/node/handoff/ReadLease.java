package io.balsa.raft.internal.node.handoff;

import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Publishes the leader's lease for clients that read on their own threads: until when linearizable reads need no confirmation by other
 * servers, and which index must be applied for them. The driver updates it before it sends any message. So a client that has heard of a
 * later commit, or of the end of the lease, does not find the older lease here.
 */
public final class ReadLease {
    /** Returned without a lease. */
    public static final long NONE = -1;

    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    /** A lease that began at a reading of the clock. */
    private record Span(long fromNanos, long lengthNanos, long index) {}

    private final Clock clock;
    private volatile Span span;
    private volatile boolean isUsed;

    public ReadLease(Clock clock) {
        this.clock = clock;
    }

    /**
     * Reads the lease from the core. By the driver only.
     *
     * @param tickedNanos the time that the core knows
     */
    public void observe(RaftCore core, long tickedNanos) {
        long millis = core.leaseMillis();
        Span known = span;
        if (millis == 0) {
            if (known != null) {
                span = null;
            }
            return;
        }
        long lengthNanos = millis * NANOS_PER_MILLI;
        if (known == null
                || known.fromNanos + known.lengthNanos != tickedNanos + lengthNanos
                || known.index != core.commitIndex()) {
            span = new Span(tickedNanos, lengthNanos, core.commitIndex());
        }
    }

    /** Whether a read has asked for the lease since the last call. By the driver only. */
    public boolean takeUsed() {
        if (!isUsed) {
            return false;
        }
        isUsed = false;
        return true;
    }

    /** The index that must be applied for a read that began before this call; {@link #NONE} if there is no lease. */
    public long readIndex() {
        if (!isUsed) {
            isUsed = true;
        }
        return validIndex();
    }

    /** Whether there is a lease now. Unlike a read, this keeps no group awake. */
    public boolean isValid() {
        return validIndex() != NONE;
    }

    private long validIndex() {
        Span known = span;
        // The clock is read after the lease. So it shows a pause in between, or a suspension of the machine.
        return known != null && clock.nanosSince(known.fromNanos) < known.lengthNanos ? known.index : NONE;
    }
}
