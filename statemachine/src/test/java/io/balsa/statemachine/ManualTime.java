package io.balsa.statemachine;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.port.Clock;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Time that only the test advances. Due tasks run on the test's thread. Other threads may add tasks. */
public class ManualTime implements Clock, Timer {
    private static final long NANOS_PER_MILLI = 1_000_000;

    // Guarded by this.
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(
            Comparator.<Task>comparingLong(task -> task.dueNanos).thenComparingLong(task -> task.order));
    private final boolean countsSuspensions;
    private long nowNanos = 1_000;
    private long order;

    /** The time of the last wake-up by the machine's clock, and the length of the suspension. */
    private long wokenNanos;

    private long suspendedNanos;

    private static final class Task {
        private final Runnable action;
        private final long order;
        private long dueNanos;

        Task(Runnable action, long order, long dueNanos) {
            this.action = action;
            this.order = order;
            this.dueNanos = dueNanos;
        }
    }

    /** @param countsSuspensions whether tasks also become due by the time for which the machine is suspended */
    public ManualTime(boolean countsSuspensions) {
        this.countsSuspensions = countsSuspensions;
    }

    /** Moves the clock, stopping at each due task. */
    public final void advanceMillis(long millis) {
        long endNanos = nanoTime() + millis * NANOS_PER_MILLI;
        for (Task task = due(endNanos); task != null; task = due(endNanos)) {
            task.action.run();
        }
    }

    /** Takes a task that is due at a time, and sets the clock to its own; null if there is none. */
    private synchronized Task due(long endNanos) {
        if (tasks.isEmpty() || tasks.peek().dueNanos > endNanos) {
            nowNanos = endNanos;
            return null;
        }
        nowNanos = Math.max(nowNanos, tasks.peek().dueNanos);
        return tasks.remove();
    }

    /** Moves the clock while nothing runs, as when the process is paused. */
    public final synchronized void pauseMillis(long millis) {
        nowNanos += millis * NANOS_PER_MILLI;
    }

    /** Suspends the machine. Its clock stands still, and no task runs. */
    public final synchronized void suspendMillis(long millis) {
        wokenNanos = ++nowNanos;
        suspendedNanos = millis * NANOS_PER_MILLI;
        if (countsSuspensions) {
            tasks.forEach(task -> task.dueNanos -= suspendedNanos);
        }
    }

    /** How many tasks wait for a later time. */
    public final synchronized int pending() {
        return (int) tasks.stream().filter(task -> task.dueNanos > nowNanos).count();
    }

    @Override
    public final synchronized long nanoTime() {
        return nowNanos;
    }

    @Override
    public final synchronized long elapsedNanos(long earlierNanos, long laterNanos) {
        boolean between = earlierNanos < wokenNanos && wokenNanos <= laterNanos;
        return laterNanos - earlierNanos + (between ? suspendedNanos : 0);
    }

    @Override
    public final synchronized Runnable schedule(long delayNanos, Runnable action) {
        Task task = new Task(action, order++, nowNanos + Math.max(0, delayNanos));
        tasks.add(task);
        return () -> cancel(task);
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    @Override
    public final synchronized void close() {
        tasks.clear();
    }
}
