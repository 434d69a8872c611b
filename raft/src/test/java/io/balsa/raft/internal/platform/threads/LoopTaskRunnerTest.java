package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.port.TaskLoop;
import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tasks on the loop of a network, or on threads of their own. */
class LoopTaskRunnerTest extends TaskRunnerContract {
    private final OutOfMemoryError full = new OutOfMemoryError("simulated");
    private final AtomicBoolean failsToExecute = new AtomicBoolean();
    private final AtomicBoolean failsOnTheLoop = new AtomicBoolean();
    private final ExecutorLoop loop = new ExecutorLoop();
    private final LoopTaskRunner runner = new LoopTaskRunner(loop, nanoTime::get);

    @Override
    TaskRunner runner() {
        return runner;
    }

    @Override
    String home() {
        return "test-loop";
    }

    @Override
    String away(TaskKind kind) {
        return "task";
    }

    @Override
    void endThreads() throws InterruptedException {
        loop.end();
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("task");
    }

    /** A loop without connections. */
    private final class ExecutorLoop implements TaskLoop {
        private final AtomicInteger looks = new AtomicInteger();
        private final ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, task -> new Thread(task, home()));

        @Override
        public void execute(Runnable task) {
            if (failsToExecute.getAndSet(false)) {
                throw full;
            }
            executor.execute(task);
        }

        @Override
        public void beforeNextLook(Runnable task) {
            if (failsOnTheLoop.getAndSet(false)) {
                throw full;
            }
            executor.execute(() -> {
                looks.incrementAndGet();
                task.run();
            });
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            var unused = executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public boolean isCurrent() {
            return Thread.currentThread().getName().equals(home());
        }

        void end() throws InterruptedException {
            // Waiting tasks still run, as on an event loop. Timers do not.
            executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            executor.shutdown();
            assertThat(executor.awaitTermination(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void aLogBeginsOnTheLoop() throws InterruptedException {
        assertThat(start("task", TaskKind.LOG).work(1)).isEqualTo(home());
    }

    @Test
    void aSignalThatMeetsAFullHeapIsReportedInsteadOfStrandingTheTasks() {
        failsToExecute.set(true);
        start("driver", TaskKind.DRIVER);

        assertThat(failures).containsExactly(full);
    }

    @Test
    void aFullHeapOnTheLoopIsReportedInsteadOfStrandingTheTasks() {
        failsOnTheLoop.set(true);
        start("driver", TaskKind.DRIVER);

        await().untilAsserted(() -> assertThat(failures).containsExactly(full));
    }

    /** Answers must not wait for the sync of the next commands. */
    @Test
    void anActionAfterATurnRunsBeforeTheLogHasItsTurn() throws InterruptedException {
        List<String> order = new CopyOnWriteArrayList<>();
        Work log = start("log", TaskKind.LOG, () -> order.add("log"));
        Work applier = start("applier", TaskKind.APPLY, () -> {
            log.give(1);
            runner.beforeSync(() -> order.add("action"));
            order.add("applier");
        });
        runner.beforeSync(() -> order.add("action of another thread"));
        applier.give(1);
        log.awaitTurn();
        assertThat(order).containsExactly("applier", "action", "log");
    }

    /** A follower reads the leader's answers together with its entries. */
    @Test
    void anActionOfANetworkReadRunsBeforeTheLogHasItsTurn() throws InterruptedException {
        List<String> order = new CopyOnWriteArrayList<>();
        Work log = start("log", TaskKind.LOG, () -> order.add("log"));
        loop.execute(() -> {
            log.give(1);
            runner.beforeSync(() -> order.add("action"));
        });
        log.awaitTurn();
        assertThat(order).containsExactly("action", "log");
    }

    /** A client that sends without a pause must not keep the loop from its connections. */
    @Test
    void aBusyTaskDoesNotKeepTheLoopFromItsConnections() throws InterruptedException {
        int items = 1_000;
        AtomicInteger looks = new AtomicInteger();
        Work driver = start("driver", TaskKind.DRIVER, () -> looks.set(loop.looks.get()));
        driver.give(items);
        for (int i = 0; i < items; i++) {
            driver.awaitTurn();
        }
        assertThat(looks.get()).isBetween(items / 16 - 2, items);
    }

    @Test
    void joinReturnsWhenTheLoopHasEndedBeforeTheTask() throws InterruptedException {
        Work driver = start("driver", TaskKind.DRIVER);
        driver.work(1);
        loop.end();
        driver.slot.stop();
        driver.awaitEnd();
    }

    @Test
    void joinReturnsWhenTheLoopHasEndedBeforeATaskWithWork() throws InterruptedException {
        Work driver = start("driver", TaskKind.DRIVER);
        driver.work(1);
        // The loop begins to end while the next turn waits for it.
        CountDownLatch stands = new CountDownLatch(1);
        CountDownLatch ending = new CountDownLatch(1);
        var unused = loop.executor.submit(() -> {
            stands.countDown();
            pass(ending);
            return null;
        });
        pass(stands);
        driver.slot.signal();
        loop.executor.shutdown();
        ending.countDown();
        loop.end();
        driver.slot.stop();
        driver.awaitEnd();
    }
}
