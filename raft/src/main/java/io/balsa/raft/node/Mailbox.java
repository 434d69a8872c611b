package io.balsa.raft.node;

import io.balsa.raft.threads.Signal;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;

/** A queue from many threads to one, limited in count and in bytes. It signals its reader. */
final class Mailbox<T> {
    private final MpscAtomicArrayQueue<T> queue;
    private final long maxBytes;
    private final ToLongFunction<T> sizeOf;
    private final Signal reader;
    // Totals since the start. With two counters, the reader and the writers do not write the same cache line.
    private final AtomicLong offeredBytes = new AtomicLong();
    private final AtomicLong takenBytes = new AtomicLong();
    /** An earlier value of {@link #takenBytes}. Usually it shows that there is room, without a look at the reader's cache line. */
    private long takenBytesSeen;

    /**
     * @param capacity how many items it holds, rounded up to a power of two
     * @param maxBytes how many bytes it holds
     */
    Mailbox(int capacity, long maxBytes, ToLongFunction<T> sizeOf, Signal reader) {
        this.queue = new MpscAtomicArrayQueue<>(capacity);
        this.maxBytes = maxBytes;
        this.sizeOf = sizeOf;
        this.reader = reader;
    }

    /** Adds an item; false if it is full. Never blocks. */
    boolean offer(T item) {
        long size = sizeOf.applyAsLong(item);
        if (!hasRoom(offeredBytes.addAndGet(size)) || !queue.offer(item)) {
            offeredBytes.addAndGet(-size);
            return false;
        }
        reader.signal();
        return true;
    }

    private boolean hasRoom(long offered) {
        if (offered - takenBytesSeen <= maxBytes) {
            return true;
        }
        long taken = takenBytes.get();
        takenBytesSeen = taken;
        return offered - taken <= maxBytes;
    }

    /** The bytes that it holds. From any thread. */
    long bytes() {
        long taken = takenBytes.get();
        return offeredBytes.get() - taken;
    }

    /** Removes the next item; null if there is none. For the reader only. */
    T poll() {
        // An item that is being added now is not seen here. Its signal follows.
        T item = queue.relaxedPoll();
        if (item != null) {
            takenBytes.lazySet(takenBytes.getPlain() + sizeOf.applyAsLong(item));
        }
        return item;
    }
}
