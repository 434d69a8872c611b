package io.balsa.raft.internal.node.handoff;

import io.balsa.raft.internal.base.heap.SharedLimit;
import io.balsa.raft.internal.platform.threads.Signal;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** A queue from many threads to one, limited in count and in bytes. It signals its reader. */
public final class Mailbox<T> {
    /** Heartbeats and votes are smaller, and never wait for other groups. */
    private static final long MIN_SHARED_BYTES = 1 << 10;

    /** Linked, so that the mailbox of an idle group takes no memory. The queues of Agrona would need JVM flags. */
    private final Queue<T> queue = new ConcurrentLinkedQueue<>();

    private final int capacity;
    private final long maxBytes;
    private final ToLongFunction<T> sizeOf;
    private final Signal reader;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile SharedLimit.Account host = SharedLimit.NONE.newAccount();
    private volatile boolean isClosed;

    /**
     * @param capacity how many items it holds
     * @param maxBytes how many bytes it holds
     */
    public Mailbox(int capacity, long maxBytes, ToLongFunction<T> sizeOf, Signal reader) {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
        this.sizeOf = sizeOf;
        this.reader = reader;
    }

    /** Also charges large items to a limit of the host. Call this before the first item. */
    public void shareWith(SharedLimit limit) {
        host = limit.newAccount();
    }

    /** Discards all items, including later ones. */
    public void close() {
        isClosed = true;
        while (poll() != null) {
            // Releases its charge.
        }
    }

    /** Adds an item; false if it is full. Never blocks. */
    public boolean offer(T item) {
        long size = sizeOf.applyAsLong(item);
        int newCount = count.incrementAndGet();
        long newBytes = bytes.addAndGet(size);
        if ((size >= MIN_SHARED_BYTES && !host.charge(size)) || newCount > capacity || newBytes > maxBytes) {
            release(size);
            return false;
        }
        queue.add(item);
        if (isClosed) {
            close();
        }
        reader.signal();
        return true;
    }

    /** The bytes that it holds. From any thread. */
    public long bytes() {
        return bytes.get();
    }

    /** Removes the next item; null if there is none. For the reader only. */
    public T poll() {
        T item = queue.poll();
        if (item != null) {
            release(sizeOf.applyAsLong(item));
        }
        return item;
    }

    private void release(long size) {
        count.decrementAndGet();
        bytes.addAndGet(-size);
        if (size >= MIN_SHARED_BYTES) {
            host.release(size);
        }
    }
}
