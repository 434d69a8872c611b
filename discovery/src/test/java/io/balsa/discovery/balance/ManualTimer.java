package io.balsa.discovery.balance;

import io.balsa.raft.internal.client.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Time that passes only when a test says so. Tasks run on the thread that lets it pass. */
final class ManualTimer implements Timer {
    private record Task(long dueNanos, Runnable action) {}

    private final List<Task> tasks = new ArrayList<>();
    // Not 0, where defects hide.
    private long now = Long.MAX_VALUE - 1_000;
    private long nanosOfReading;

    @Override
    public synchronized long nanoTime() {
        now += nanosOfReading;
        return now;
    }

    /** Lets some time pass each time that the clock is read, as if that took long. */
    synchronized void setTimeOfReading(Duration time) {
        nanosOfReading = time.toNanos();
    }

    @Override
    public synchronized Runnable schedule(long delayNanos, Runnable action) {
        Task task = new Task(now + delayNanos, action);
        tasks.add(task);
        return () -> cancel(task);
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    /** Runs what comes due meanwhile, each at its time. */
    void pass(Duration time) {
        long end = nanoTime() + time.toNanos();
        for (Task due = next(end); due != null; due = next(end)) {
            due.action().run();
        }
    }

    private synchronized Task next(long end) {
        Task due = tasks.stream()
                .min(Comparator.comparingLong(task -> task.dueNanos() - now))
                .filter(task -> task.dueNanos() - end <= 0)
                .orElse(null);
        now = due == null ? end : due.dueNanos();
        tasks.remove(due);
        return due;
    }

    synchronized int tasks() {
        return tasks.size();
    }

    @Override
    public synchronized void close() {
        tasks.clear();
    }
}
