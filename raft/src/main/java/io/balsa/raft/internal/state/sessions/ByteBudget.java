package io.balsa.raft.internal.state.sessions;

/** Counts the bytes that many owners use together, to limit their sum. */
public final class ByteBudget {
    /** A result with one small value. */
    private static final int SMALL_BYTES = (4 << 10) + 128;

    private final long maxBytes;
    private long usedBytes;
    private long largeBytes;
    private int uses;

    public ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public void use(long bytes) {
        usedBytes += bytes;
        largeBytes += bytes > SMALL_BYTES ? bytes : 0;
        uses++;
    }

    public void giveBack(long bytes) {
        usedBytes -= bytes;
        largeBytes -= bytes > SMALL_BYTES ? bytes : 0;
        uses--;
    }

    public boolean isExhausted() {
        return usedBytes >= maxBytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    /** The bytes of the uses that are larger than a result with one small value. */
    public long largeBytes() {
        return largeBytes;
    }

    /** The number of uses that were not given back. */
    public int uses() {
        return uses;
    }
}
