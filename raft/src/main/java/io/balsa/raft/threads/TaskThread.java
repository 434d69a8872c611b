package io.balsa.raft.threads;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One thread and the tasks that have their turns on it. Subclasses say where the thread comes from: {@link WorkerThread} has its
 * own, {@link LoopThread} uses that of a network.
 */
abstract class TaskThread {
    /** How long a task that may wait lets busy tasks go first. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long an action of {@link #afterTurns} waits at most for further drivers. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final LongSupplier nanoTime;

    /** In the order of their kinds: what a driver sends must leave before its log syncs. Replaced as a whole. */
    private volatile ThreadSlot[] slots = {};

    // Used by this thread only.
    private ThreadSlot current;
    private boolean othersGoFirst = true;
    private final Set<Runnable> delayed = new HashSet<>();
    private long delayedSinceNanos;

    TaskThread(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Has the thread look at its tasks soon. From any thread. */
    abstract void wake();

    /** Whether the caller is this thread. */
    abstract boolean isCurrent();

    final long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** When a timer goes off that a task set for a time from now on. */
    long dueNanos(long now, long idleNanos) {
        return now + idleNanos;
    }

    /** Starts the thread, unless it runs. Call this before {@link #add}. From any thread. */
    void ensureStarted() {}

    /** Gives turns to a task from now on. From any thread. */
    void add(ThreadSlot slot) {
        synchronized (this) {
            int place = 0;
            while (place < slots.length && slots[place].kind().compareTo(slot.kind()) <= 0) {
                place++;
            }
            ThreadSlot[] more = Arrays.copyOf(slots, slots.length + 1);
            System.arraycopy(slots, place, more, place + 1, slots.length - place);
            more[place] = slot;
            slots = more;
        }
        wake();
    }

    final synchronized void remove(ThreadSlot slot) {
        slots = Arrays.stream(slots).filter(other -> other != slot).toArray(ThreadSlot[]::new);
    }

    final ThreadSlot[] slots() {
        return slots;
    }

    /** Whether the caller runs in this task. */
    final boolean isIn(ThreadSlot slot) {
        return isCurrent() && current == slot;
    }

    /** Whether a task was signalled or stopped after its last turn. */
    final boolean isAnySignalled() {
        for (ThreadSlot slot : slots) {
            if (slot.isSignalled()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Gives a turn to each task that has a reason for one. By this thread only.
     *
     * @return how long no task has a reason for another; 0 if one has
     */
    final long giveTurns() {
        try {
            return giveDueTurns();
        } catch (Throwable failure) {
            stopAll(failure);
            return 0;
        }
    }

    /**
     * Reports a failure outside a turn to all tasks of this thread and stops them. An action of {@link #afterTurns}, for example, belongs
     * to several tasks. The thread goes on, for tasks that are added later.
     */
    private void stopAll(Throwable failure) {
        delayed.clear();
        for (ThreadSlot slot : slots) {
            current = slot;
            slot.tell(failure);
            slot.stop();
        }
        current = null;
    }

    private long giveDueTurns() {
        long idle = Long.MAX_VALUE;
        long now = nanoTime();
        boolean anyTurn = false;
        boolean anyWaits = false;
        for (ThreadSlot slot : slots) {
            if (slot.isDue(now)) {
                if (othersGoFirst && slot.waits(now, MAX_WAIT_NANOS)) {
                    anyWaits = true;
                } else {
                    if (!delayed.isEmpty()
                            && (slot.kind() != TaskKind.DRIVER || now - delayedSinceNanos > MAX_DELAY_NANOS)) {
                        runDelayed();
                        now = nanoTime();
                    }
                    anyTurn = true;
                    current = slot;
                    now = slot.turn(now);
                    current = null;
                    if (!slot.isOn(this)) {
                        continue;
                    }
                }
            }
            idle = Math.min(idle, slot.idleNanos(now));
        }
        othersGoFirst = anyTurn || !anyWaits;
        runDelayed();
        return idle;
    }

    /**
     * Runs an action after the drivers that are due have had their turns. An action that is given several times runs once. By this
     * thread only. Outside a turn, the action waits for the next turns.
     */
    final void afterTurns(Runnable action) {
        if (delayed.isEmpty()) {
            delayedSinceNanos = nanoTime();
        }
        delayed.add(action);
    }

    private void runDelayed() {
        if (!delayed.isEmpty()) {
            delayed.forEach(Runnable::run);
            delayed.clear();
        }
    }
}
