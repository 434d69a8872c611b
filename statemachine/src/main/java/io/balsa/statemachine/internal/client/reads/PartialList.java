package io.balsa.statemachine.internal.client.reads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.InvalidRequestException;
import java.lang.ref.SoftReference;

/**
 * The pages of a list that have arrived so far. The cluster decides how many follow, and they must not fill the application's heap. No fixed limit
 * knows what fits, but the garbage collector does: while the heap is scarce, the pages are only softly reachable, so it drops them before any
 * thread gets an {@link OutOfMemoryError}. Used by one thread at a time.
 *
 * @param <C> the collection of the elements
 */
public final class PartialList<C> {
    private static final Log LOG = Log.of(PartialList.class);

    /** The heap is scarce if less than this, or less than a quarter of it, is free. */
    private static final long MIN_FREE_BYTES = 64 << 20;

    /** A list below this fraction of the heap is not what has filled it, so a retry can succeed. */
    private static final int LARGE_DIVISOR = 8;

    /** The objects of an element beside its content. */
    private static final int ELEMENT_BYTES = 128;

    private final String what;
    private final SoftReference<C> soft;

    /** Null while the heap is scarce. Some collectors clear soft references without need. */
    private C strong;

    private long bytes;

    /** @param what the name of the request in messages */
    public PartialList(String what, C empty) {
        this.what = what;
        this.soft = new SoftReference<>(empty);
        this.strong = empty;
    }

    /**
     * The elements. Do not hold them while a page is decoded.
     *
     * @throws NotAppliedException if they were dropped; an {@link InvalidRequestException} if a retry would fail too
     */
    public C get() {
        C elements = strong == null ? soft.get() : strong;
        if (elements != null) {
            return elements;
        }
        long heapBytes = Runtime.getRuntime().maxMemory();
        String message = what + " does not fit into this client's heap of " + (heapBytes >> 20)
                + " MiB, which was full after " + (bytes >> 20) + " MiB; read less at once, or raise the heap (-Xmx)";
        // A watch may have no listener for its failure.
        LOG.warn("{}", message);
        throw bytes < heapBytes / LARGE_DIVISOR
                ? new NotAppliedException(message)
                : new InvalidRequestException(message);
    }

    /** Counts a page that was added, and is not the last one. */
    public void expectMore(int elements, int pageBytes) {
        bytes += (long) elements * ELEMENT_BYTES + pageBytes;
        Runtime heap = Runtime.getRuntime();
        long freeBytes = heap.maxMemory() - heap.totalMemory() + heap.freeMemory();
        C current = soft.get();
        strong = freeBytes < Math.max(MIN_FREE_BYTES, heap.maxMemory() / 4) ? null : current;
    }
}
