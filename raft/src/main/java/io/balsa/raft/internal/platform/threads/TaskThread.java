package io.balsa.raft.internal.platform.threads;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One thread and the tasks that have their turns on it. Subclasses say where the thread comes from: {@link WorkerThread} has its
 * own, {@link LoopThread} uses that of a network. It visits only tasks that were signalled or whose timer is due.
 */
abstract class TaskThread {
    /** How long a task that may wait lets busy tasks go first. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long an action of {@link #afterTurns} waits at most for further drivers. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final long LOAD_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier nanoTime;

    /** In the order of the kinds of tasks: what a driver sends must leave before its log syncs. */
    private final ReadyQueue[] ready =
            Arrays.stream(TaskKind.values()).map(kind -> new ReadyQueue()).toArray(ReadyQueue[]::new);

    /** Replaced as a whole. */
    private volatile ThreadSlot[] slots = {};

    // Used by this thread only.
    private ThreadSlot current;
    final TimerHeap timers = new TimerHeap();
    private long periodBeganNanos;
    private long waitedNanos;
    private long queuedDrivers;
    private boolean othersGoFirst = true;
    private final Set<Runnable> delayed = new HashSet<>();
    private long delayedSinceNanos;

    TaskThread(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.periodBeganNanos = nanoTime.getAsLong();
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

    /**
     * Starts the thread, unless it runs. Call this before {@link #add}. From any thread.
     *
     * @return false if the start is delayed, and with it all tasks of the thread
     */
    boolean ensureStarted() {
        return true;
    }

    /** Makes a task one of this thread's. From any thread. */
    void add(ThreadSlot slot) {
        synchronized (this) {
            ThreadSlot[] more = Arrays.copyOf(slots, slots.length + 1);
            more[slots.length] = slot;
            slots = more;
        }
    }

    /** Queues a task for a turn. From any thread, once per turn. */
    // An array, since iterating over an EnumMap would need heap.
    @SuppressWarnings("EnumOrdinal")
    final void enqueue(ThreadSlot slot) {
        ready[slot.kind().ordinal()].add(slot);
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

    /** Whether a task was signalled or stopped after its last turn. By this thread only. */
    final boolean isAnySignalled() {
        for (ReadyQueue queue : ready) {
            if (!queue.isEmpty()) {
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
            try {
                slot.tell(failure);
            } finally {
                slot.stop();
            }
        }
        current = null;
    }

    private long giveDueTurns() {
        long beganNanos = nanoTime();
        long now = beganNanos;
        measureLoad(now);
        timers.fire(now);
        boolean anyTurn = false;
        boolean anyWaits = false;
        for (ReadyQueue queue : ready) {
            queue.beginBatch();
            for (ThreadSlot slot = queue.peek(); slot != null; slot = queue.peek()) {
                if (othersGoFirst && slot.waits(now, MAX_WAIT_NANOS)) {
                    anyWaits = true;
                    queue.remove();
                    queue.add(slot);
                    continue;
                }
                if (!delayed.isEmpty()
                        && (slot.kind() != TaskKind.DRIVER || now - delayedSinceNanos > MAX_DELAY_NANOS)) {
                    runDelayed();
                    now = nanoTime();
                }
                // Only now, so that a failure above loses no task.
                queue.remove();
                anyTurn = true;
                if (slot.kind() == TaskKind.DRIVER) {
                    waitedNanos += now - beganNanos;
                }
                current = slot;
                now = slot.turn(now);
                current = null;
            }
        }
        othersGoFirst = anyTurn || !anyWaits;
        runDelayed();
        long idle = timers.fire(now);
        return isAnySignalled() ? 0 : idle;
    }

    /** The sum of the waits in a period, divided by its length, is the mean length of the queue. A sleep is part of a period. */
    private void measureLoad(long now) {
        if (now - periodBeganNanos >= LOAD_PERIOD_NANOS) {
            queuedDrivers = waitedNanos / (now - periodBeganNanos);
            waitedNanos = 0;
            periodBeganNanos = now;
        }
    }

    /** See {@link TaskSlot#queuedDrivers}. */
    final long queuedDrivers() {
        return queuedDrivers;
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
