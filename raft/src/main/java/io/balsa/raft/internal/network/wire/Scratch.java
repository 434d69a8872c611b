package io.balsa.raft.internal.network.wire;

import io.netty.util.concurrent.FastThreadLocal;

/**
 * An array that each thread reuses to read the buffers of the network. Reading single fields from an array is several times faster than
 * from a buffer outside the heap. Not thread-safe.
 */
public final class Scratch {
    /** Larger arrays are rarely needed, and are not kept. */
    private static final int MAX_KEPT_BYTES = 256 << 10;

    private static final int MIN_BYTES = 4 << 10;
    private static final FastThreadLocal<Scratch> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected Scratch initialValue() {
            return new Scratch();
        }
    };

    private byte[] kept = new byte[0];

    /** The object of the calling thread. */
    public static Scratch ofThread() {
        return OF_THREAD.get();
    }

    /** An array of at least this size, with arbitrary content. It is valid until the next call. */
    public byte[] ofAtLeast(int size) {
        if (size <= kept.length) {
            return kept;
        }
        if (size > MAX_KEPT_BYTES) {
            return new byte[size];
        }
        kept = new byte[Math.max(MIN_BYTES, Integer.highestOneBit(size - 1) << 1)];
        return kept;
    }
}
