package io.balsa.simulation.internal.world;

import java.util.Arrays;

/** The pending events, ordered by time. Events at the same time keep the order in which they were added. */
final class EventHeap {
    // A hand-written binary heap: apart from the production code, a simulation spends most of its time adding and
    // removing events.
    private long[] times = new long[256];
    private World.Event[] events = new World.Event[256];
    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    /** The time of the first event. Meaningless for an empty heap. */
    long firstNanos() {
        return times[0];
    }

    void add(long atNanos, World.Event event) {
        if (size == times.length) {
            times = Arrays.copyOf(times, 2 * size);
            events = Arrays.copyOf(events, 2 * size);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (!isBefore(atNanos, event, parent)) {
                break;
            }
            times[hole] = times[parent];
            events[hole] = events[parent];
            hole = parent;
        }
        times[hole] = atNanos;
        events[hole] = event;
    }

    /** Removes the first event. There must be one. */
    World.Event removeFirst() {
        World.Event first = events[0];
        long atNanos = times[--size];
        World.Event last = events[size];
        events[size] = null;
        int hole = 0;
        int child = 1;
        while (child < size) {
            if (child + 1 < size && isBefore(times[child + 1], events[child + 1], child)) {
                child++;
            }
            if (isBefore(atNanos, last, child)) {
                break;
            }
            times[hole] = times[child];
            events[hole] = events[child];
            hole = child;
            child = 2 * hole + 1;
        }
        if (size > 0) {
            times[hole] = atNanos;
            events[hole] = last;
        }
        return first;
    }

    private boolean isBefore(long atNanos, World.Event event, int other) {
        return atNanos < times[other] || (atNanos == times[other] && event.order() < events[other].order());
    }
}
