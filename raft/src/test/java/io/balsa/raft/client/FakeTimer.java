package io.balsa.raft.client;

import io.balsa.raft.internal.client.Timer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A timer whose time only the test advances. */
public final class FakeTimer implements Timer {
    private record Task(long atNanos, long order, Runnable task) {}

    private final List<Task> tasks = new ArrayList<>();
    private long nowNanos = 1;
    private long order;
    private boolean closed;

    /** Advances the time and runs the tasks that become due. */
    public void advance(long millis) {
        long end = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (true) {
            Task next = tasks.stream()
                    .filter(task -> task.atNanos <= end)
                    .min(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order))
                    .orElse(null);
            if (next == null) {
                break;
            }
            tasks.remove(next);
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.task.run();
        }
        nowNanos = end;
    }

    /** Advances the time without running a task, as when the client gets no CPU. */
    public void stall(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    public int scheduled() {
        return tasks.size();
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        Task scheduled = new Task(nowNanos + delayNanos, order++, task);
        tasks.add(scheduled);
        return () -> tasks.remove(scheduled);
    }

    @Override
    public void close() {
        closed = true;
        tasks.clear();
    }
}
