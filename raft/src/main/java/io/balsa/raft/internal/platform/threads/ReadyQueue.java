package io.balsa.raft.internal.platform.threads;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The tasks that wait for a turn, in the order of their signals. Any thread adds, and one thread takes them in batches. The slots are their own links, so
 * a signal works with a full heap, and a slot must be in at most one queue.
 */
final class ReadyQueue {

    /** The slots of the next batch, newest first. */
    private final AtomicReference<ThreadSlot> added = new AtomicReference<>();

    /** The rest of the current batch, oldest first. */
    private ThreadSlot batch;

    void add(ThreadSlot slot) {
        do {
            slot.next = added.get();
        } while (!added.compareAndSet(slot.next, slot));
    }

    boolean isEmpty() {
        return batch == null && added.get() == null;
    }

    /** Begins a batch with all slots that were added. Later ones wait for the next batch, so a busy task can't starve other queues. */
    void beginBatch() {
        ThreadSlot newest = added.get() == null ? null : added.getAndSet(null);
        while (newest != null) {
            ThreadSlot older = newest.next;
            newest.next = batch;
            batch = newest;
            newest = older;
        }
    }

    /** The next slot of the batch; null at its end. */
    ThreadSlot peek() {
        return batch;
    }

    /** Removes the slot that {@link #peek} has returned. */
    void remove() {
        ThreadSlot first = batch;
        batch = first.next;
        first.next = null;
    }
}
