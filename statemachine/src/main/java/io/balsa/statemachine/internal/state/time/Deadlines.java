package io.balsa.statemachine.internal.state.time;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.port.StateMachine;
import java.util.Arrays;

/**
 * Orders sessions, locks and waits by their deadlines.
 *
 * <p>Every command of a session moves the deadline of the session. So this is a binary heap whose elements know their
 * position: moving a deadline takes logarithmic time and no memory.
 */
public final class Deadlines {
    private static final int INITIAL_CAPACITY = 64;

    private Expiring[] heap = new Expiring[INITIAL_CAPACITY];
    private int size;

    /** Sets the deadline of an element, and adds the element if it is new. */
    public void put(Expiring timed, long deadlineMillis) {
        if (timed.position() >= 0 && timed.deadlineMillis() == deadlineMillis) {
            // The usual case for a busy session, whose commands have the same millisecond.
            return;
        }
        timed.deadlineMillis(deadlineMillis);
        if (timed.position() < 0) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, size * 2);
            }
            place(timed, size);
            size++;
        }
        siftUp(timed);
        siftDown(timed);
    }

    /** Removes an element, if it is here. */
    public void remove(Expiring timed) {
        int position = timed.position();
        if (position < 0) {
            return;
        }
        Invariant.check(heap[position] == timed, "an element is at its position");
        size--;
        Expiring last = heap[size];
        heap[size] = null;
        timed.position(-1);
        if (last != timed) {
            place(last, position);
            siftUp(last);
            siftDown(last);
        }
    }

    /** Whether any deadline is at this time or earlier. */
    public boolean isDue(long nowMillis) {
        return size > 0 && heap[0].deadlineMillis() <= nowMillis;
    }

    /** Whether its first element ends before all elements of the other. */
    public boolean startsBefore(Deadlines other) {
        return size > 0 && (other.size == 0 || heap[0].endsBefore(other.heap[0]));
    }

    /** Removes the element with the earliest deadline. There must be one. */
    public Expiring removeFirst() {
        Invariant.check(size > 0, "there is a deadline to remove");
        Expiring first = heap[0];
        remove(first);
        return first;
    }

    /** The earliest deadline, or {@link StateMachine#NO_DEADLINE}. */
    public long earliestMillis() {
        return size == 0 ? StateMachine.NO_DEADLINE : heap[0].deadlineMillis();
    }

    int size() {
        return size;
    }

    private void siftUp(Expiring timed) {
        int position = timed.position();
        while (position > 0) {
            int parent = (position - 1) >>> 1;
            if (!timed.endsBefore(heap[parent])) {
                break;
            }
            place(heap[parent], position);
            position = parent;
        }
        place(timed, position);
    }

    private void siftDown(Expiring timed) {
        int position = timed.position();
        while (true) {
            int child = 2 * position + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && heap[child + 1].endsBefore(heap[child])) {
                child++;
            }
            if (!heap[child].endsBefore(timed)) {
                break;
            }
            place(heap[child], position);
            position = child;
        }
        place(timed, position);
    }

    private void place(Expiring timed, int position) {
        // Writing a reference is work for the collector.
        if (heap[position] != timed) {
            heap[position] = timed;
        }
        timed.position(position);
    }
}
