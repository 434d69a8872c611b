package io.balsa.raft.internal.platform.threads;

import java.util.Arrays;

/**
 * The timers of a thread's tasks, the earliest first. Each slot knows its position, because nearly every turn moves a timer: a {@code PriorityQueue} would search
 * for it, and a wheel can't tell when to wake up. Not thread-safe.
 */
final class TimerHeap {

    /** From position 1 on; a slot without a timer has position 0. */
    private ThreadSlot[] slots = new ThreadSlot[16];

    private long[] dueNanos = new long[slots.length];
    private int size;

    /** Sets or moves the timer of a slot. */
    void set(ThreadSlot slot, long due) {
        if (size + 1 == slots.length) {
            dueNanos = Arrays.copyOf(dueNanos, 2 * slots.length);
            slots = Arrays.copyOf(slots, 2 * slots.length);
        }
        sift(slot.timerPosition == 0 ? ++size : slot.timerPosition, slot, due);
    }

    void cancel(ThreadSlot slot) {
        if (slot.timerPosition > 0) {
            int last = size--;
            if (slot.timerPosition < last) {
                sift(slot.timerPosition, slots[last], dueNanos[last]);
            }
            slots[last] = null;
            slot.timerPosition = 0;
        }
    }

    /** Signals the slots that are due. Returns the time until the next one, or {@link Long#MAX_VALUE}. */
    long fire(long now) {
        while (size > 0 && dueNanos[1] - now <= 0) {
            ThreadSlot due = slots[1];
            cancel(due);
            due.signal();
        }
        return size == 0 ? Long.MAX_VALUE : dueNanos[1] - now;
    }

    /** Moves a free position up or down until a timer fits there. */
    private void sift(int from, ThreadSlot slot, long due) {
        int free = from;
        for (; free > 1 && due - dueNanos[free / 2] < 0; free /= 2) {
            put(free, slots[free / 2], dueNanos[free / 2]);
        }
        for (int child = 2 * free; child <= size; child = 2 * free) {
            int earlier = child < size && dueNanos[child + 1] - dueNanos[child] < 0 ? child + 1 : child;
            if (due - dueNanos[earlier] <= 0) {
                break;
            }
            put(free, slots[earlier], dueNanos[earlier]);
            free = earlier;
        }
        put(free, slot, due);
    }

    private void put(int position, ThreadSlot slot, long due) {
        slots[position] = slot;
        dueNanos[position] = due;
        slot.timerPosition = position;
    }
}
