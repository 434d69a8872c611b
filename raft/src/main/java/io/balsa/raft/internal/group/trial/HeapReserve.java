package io.balsa.raft.internal.group.trial;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;

/**
 * Memory that a trial sets aside, in case its estimates are wrong. The JVM clears all soft references before it throws
 * an {@link OutOfMemoryError}, which might hit a command or end the process. So a full heap first frees this reserve,
 * and the trial, which then finds it gone, drops its copy. Used by one thread.
 */
final class HeapReserve {
    /** Small enough for the garbage collector to treat it like any other array. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final SoftReference<List<byte[]>> chunks = new SoftReference<>(new ArrayList<>());

    HeapReserve(long bytes) {
        long held = 0;
        while (held < bytes && add(new byte[CHUNK_BYTES])) {
            held += CHUNK_BYTES;
        }
    }

    /** The chunk is allocated before this call, while nothing holds the others strongly. */
    private boolean add(byte[] chunk) {
        List<byte[]> all = chunks.get();
        return all != null && all.add(chunk);
    }

    /** Also counts as a use, so that the collector does not clear the reserve for its age. */
    boolean isSpent() {
        return chunks.get() == null;
    }

    void release() {
        chunks.clear();
    }
}
