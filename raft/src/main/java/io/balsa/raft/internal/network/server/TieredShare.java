package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the client ports of a server use of one share of its memory. Each tier may fill the share to another level, so large transfers leave
 * capacity for small ones, and those for keep-alives. Thread-safe; threads that charge at the same moment may each exceed a level once.
 */
final class TieredShare {
    /** Above this many bytes, a request or a response is large. */
    static final int LARGE_BYTES = 16 << 10;

    private static final int PARTS = 16;
    private static final long SCARCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    enum Tier {
        /** Large answers for clients that read slowly, and so hold them long. */
        SLOW(8),
        LARGE(12),
        /** Large results of commands. Unlike answers, they can't wait for their turn. */
        RESULT(14),
        SMALL(15),
        /** Keep-alives, releases, and requests of operators. */
        RESERVED(PARTS);

        private final int parts;

        Tier(int parts) {
            this.parts = parts;
        }
    }

    private final MemoryShare share;
    private final long limitBytes;
    private final long burstBytes;
    private final ClientResponse.Busy exhausted;
    private final AtomicLong charged = new AtomicLong();
    private volatile long rejectedNanos = System.nanoTime() - SCARCE_NANOS;

    /** @param burstBytes by how much {@link Tier#RESULT} and the tiers above it may exceed their levels */
    TieredShare(MemoryShare share, long burstBytes) {
        this.share = share;
        this.burstBytes = burstBytes;
        this.limitBytes = share.limitBytes();
        this.exhausted = new ClientResponse.Busy(share.exhausted());
    }

    /** Charges the bytes if they fit. Any number fits while next to nothing is charged, so that the largest frame can't wait for ever. */
    boolean tryCharge(Tier tier, long bytes) {
        long own = charged.get();
        if (own > limitBytes / PARTS) {
            // The HTTP port uses the same share, and must not be able to block these ports.
            long others = Math.min(share.usedBytes() - own, limitBytes / 2);
            long level = limitBytes / PARTS * tier.parts + (tier.parts >= Tier.RESULT.parts ? burstBytes : 0);
            if (own + others + bytes > level) {
                rejectedNanos = System.nanoTime();
                return false;
            }
        }
        charge(bytes);
        return true;
    }

    /** Charges bytes that are held already. */
    void charge(long bytes) {
        charged.addAndGet(bytes);
        share.charge(bytes);
    }

    void release(long bytes) {
        charged.addAndGet(-bytes);
        share.release(bytes);
    }

    /** Whether other clients need the capacity that one holds, or soon will. */
    boolean isScarce() {
        return share.usedBytes() > limitBytes / 2 || System.nanoTime() - rejectedNanos < SCARCE_NANOS;
    }

    boolean isOverdrawn() {
        return charged.get() > limitBytes + burstBytes;
    }

    /** The response to a request that does not fit. */
    ClientResponse.Busy exhausted() {
        return exhausted;
    }
}
