package io.balsa.statemachine;

/** Counts the bytes that many owners use together, to limit their sum. */
final class ByteBudget {
    /** A result with one small value. */
    private static final int SMALL_BYTES = LargeValues.SMALL_BYTES + 128;

    private final long maxBytes;
    private long usedBytes;
    private long largeBytes;
    private int uses;

    ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void use(long bytes) {
        usedBytes += bytes;
        largeBytes += bytes > SMALL_BYTES ? bytes : 0;
        uses++;
    }

    void giveBack(long bytes) {
        usedBytes -= bytes;
        largeBytes -= bytes > SMALL_BYTES ? bytes : 0;
        uses--;
    }

    boolean isExhausted() {
        return usedBytes >= maxBytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** The bytes of the uses that are larger than a result with one small value. */
    long largeBytes() {
        return largeBytes;
    }

    /** The number of uses that were not given back. */
    int uses() {
        return uses;
    }
}
