package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.Timer;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A clock that only the test moves, for a session, its client and a cluster. Due tasks run on the thread of the test. */
final class VirtualTime implements SessionRuntime {
    private static final class Task {
        private final long atNanos;
        private final long order;
        private Runnable action;

        Task(long atNanos, long order, Runnable action) {
            this.atNanos = atNanos;
            this.order = order;
            this.action = action;
        }
    }

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(
            Comparator.<Task>comparingLong(task -> task.atNanos).thenComparingLong(task -> task.order));
    private long nowNanos = 1_000_000;
    private long order;
    private int nonces;
    private int readingsUntilPause;
    private long pauseNanos;

    /** Moves the clock until a future is complete, and returns its value. */
    <T> T await(CompletableFuture<T> future) {
        advanceUntil(future::isDone, 60_000);
        if (!future.isDone()) {
            throw new AssertionError("the future is incomplete after a minute");
        }
        return future.join();
    }

    /** Moves the clock, and runs the tasks that become due. */
    void advance(long millis) {
        advanceUntil(() -> false, millis);
    }

    /** Moves the clock until a condition holds. */
    void advanceUntil(BooleanSupplier condition, long mostMillis) {
        long end = nowNanos + TimeUnit.MILLISECONDS.toNanos(mostMillis);
        while (!condition.getAsBoolean()) {
            if (tasks.isEmpty() || tasks.peek().atNanos > end) {
                nowNanos = end;
                return;
            }
            Task next = tasks.poll();
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.action.run();
        }
    }

    /** Pauses the process of the session before it reads the clock for the given time from now; the first is 1. */
    void pauseBeforeReading(int reading, long millis) {
        readingsUntilPause = reading;
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }

    /** A timer for a client. */
    Timer timer() {
        return new Timer() {
            @Override
            public long nanoTime() {
                return nowNanos;
            }

            @Override
            public Runnable schedule(long delayNanos, Runnable task) {
                return VirtualTime.this.schedule(delayNanos, task);
            }

            @Override
            public void close() {
                // The client has no calls any more, so its tasks do nothing.
            }
        };
    }

    @Override
    public long nanoTime() {
        if (readingsUntilPause > 0) {
            readingsUntilPause--;
            nowNanos += readingsUntilPause == 0 ? pauseNanos : 0;
        }
        return nowNanos;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        Task scheduled = new Task(nowNanos + Math.max(0, delayNanos), order++, task);
        tasks.add(scheduled);
        return () -> scheduled.action = () -> {};
    }

    @Override
    public Executor callbacks() {
        return task -> schedule(0, task);
    }

    @Override
    public Executor events() {
        return callbacks();
    }

    @Override
    public WatchExecutor watchExecutor(String name) {
        return new WatchExecutor() {
            @Override
            public void execute(Runnable task) {
                schedule(0, task);
            }

            @Override
            public void close() {
                // Queued tasks may still run.
            }
        };
    }

    @Override
    public byte[] nonce(int bytes) {
        byte[] nonce = new byte[bytes];
        nonces++;
        for (int i = 0; i < bytes; i++) {
            nonce[i] = (byte) (nonces >>> (8 * (i % 4)));
        }
        return nonce;
    }

    @Override
    public void begin(long session) {
        // There are no threads to be named after it.
    }

    @Override
    public void end() {
        // The remaining tasks do nothing.
    }

    @Override
    public void awaitEnd() {
        // Everything runs on the thread of the test.
    }
}
