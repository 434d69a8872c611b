package io.balsa.raft.internal.client;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.races.Timers;
import io.balsa.raft.internal.port.TaskLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** A loop passes on two batches while the timer looks at them. The first batch gets a thread, and the second one waits in vain. */
class BatchingExecutorRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        CallersLoop loop = new CallersLoop();
        AtomicInteger batches = new AtomicInteger();
        Executor target = task -> {
            if (!loop.isCurrent()) {
                task.run();
            } else if (batches.incrementAndGet() == 1) {
                threads.execute(task);
            }
        };
        BatchingExecutor executor =
                new BatchingExecutor(loop, action -> {}, target, new Timers(threads), Runnable::run);
        AtomicInteger ran = new AtomicInteger();
        for (int digit = 1; digit <= 100; digit *= 100) {
            int first = digit;
            executor.execute(() -> ran.addAndGet(first));
            executor.execute(() -> ran.addAndGet(10 * first));
            loop.endTurn();
        }
        threads.join();

        check(ran.get() == 1111, "Each task runs once, even if its batch is stuck.");
    }

    private static final class CallersLoop implements TaskLoop {
        private final Thread thread = Thread.currentThread();
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        void endTurn() {
            tasks.remove().run();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void beforeNextLook(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isCurrent() {
            return Thread.currentThread().equals(thread);
        }
    }
}
