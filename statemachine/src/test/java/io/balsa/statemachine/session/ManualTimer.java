package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.loop.Loop;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A clock and timer that only the test moves. Due tasks run on the thread of the test. */
public class ManualTimer implements SessionRuntime {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(
            Comparator.<Task>comparingLong(task -> task.dueNanos).thenComparingLong(task -> task.order));
    private long nowNanos = 1_000;
    /** The time of the last wake-up by the clock of the machine, and the duration of the suspension. */
    private long wokenNanos;

    private long suspendedNanos;
    private long order;

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        boolean between = earlierNanos < wokenNanos && wokenNanos <= laterNanos;
        return laterNanos - earlierNanos + (between ? suspendedNanos : 0);
    }

    /** A loop with the timers of this clock. */
    public Loop newLoop() {
        RaftClient client =
                new RaftClientBuilder().addresses(List.of("unused:1")).build();
        return Dispatcher.of(client).loop().with(this::schedule);
    }

    /** Suspends the machine: its clock stands still, and so do its tasks. */
    public void suspend(long amount, TimeUnit unit) {
        wokenNanos = ++nowNanos;
        suspendedNanos = unit.toNanos(amount);
    }

    /** Moves the clock, stopping at each due task. */
    public void advance(long amount, TimeUnit unit) {
        long endNanos = nowNanos + unit.toNanos(amount);
        while (!tasks.isEmpty() && tasks.peek().dueNanos <= endNanos) {
            Task task = tasks.poll();
            nowNanos = Math.max(nowNanos, task.dueNanos);
            task.command.run();
        }
        nowNanos = endNanos;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable command) {
        Task task = new Task(command, nowNanos + delayNanos, order++);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public Executor callbacks() {
        return Runnable::run;
    }

    @Override
    public Executor events() {
        return Runnable::run;
    }

    @Override
    public WatchExecutor watchExecutor(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] nonce(int bytes) {
        return new byte[bytes];
    }

    @Override
    public void begin(long session) {
        // There are no threads to be named after it.
    }

    @Override
    public void end() {
        tasks.clear();
    }

    @Override
    public void awaitEnd() {
        // Everything runs on the thread of the test.
    }

    private record Task(Runnable command, long dueNanos, long order) {}
}
