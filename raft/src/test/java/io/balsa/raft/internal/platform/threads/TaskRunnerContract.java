package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When and on which thread the tasks of a node have their turns. Only the test moves the clock. */
abstract class TaskRunnerContract {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    final AtomicLong nanoTime = new AtomicLong();
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Work> started = new ArrayList<>();

    /** The runner of one node. */
    abstract TaskRunner runner();

    /** The thread of the node's driver. */
    abstract String home();

    /** The other thread of a task with the name "task". */
    abstract String away(TaskKind kind);

    /** Ends the threads after the tasks. */
    abstract void endThreads() throws InterruptedException;

    @AfterEach
    void endAll() throws InterruptedException {
        started.forEach(task -> task.slot.stop());
        for (Work task : started) {
            task.awaitEnd();
        }
        endThreads();
    }

    /** What a task does in a turn. */
    interface Piece {
        void run() throws InterruptedException;
    }

    /** Does a piece of work for each item that it was given, and notes on which thread. */
    final class Work implements Task {
        final TaskSlot slot;
        private final AtomicInteger items = new AtomicInteger();
        private final AtomicInteger turns = new AtomicInteger();
        private final AtomicInteger closed = new AtomicInteger();
        private final BlockingQueue<String> threads = new LinkedBlockingQueue<>();
        private volatile Piece piece;
        private volatile long turnMillis;
        private volatile long idleNanos = Long.MAX_VALUE;
        private volatile boolean mayWait;
        private volatile boolean mayTakeLong;

        Work(TaskSlot slot, Piece piece) {
            this.slot = slot;
            this.piece = piece;
        }

        void give(int more) {
            items.addAndGet(more);
            slot.signal();
        }

        /** Waits for the end of a turn with work, and returns the name of its thread. */
        String awaitTurn() throws InterruptedException {
            String thread = threads.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(thread)
                    .as("the thread of a turn, failures: %s", failures)
                    .isNotNull();
            return thread;
        }

        /** Lets it work several times, one after the other, and returns the last thread. */
        String work(int times) throws InterruptedException {
            String last = "";
            for (int i = 0; i < times; i++) {
                give(1);
                last = awaitTurn();
            }
            return last;
        }

        void awaitEnd() throws InterruptedException {
            assertThat(slot.join(PATIENCE.toMillis())).isTrue();
            assertThat(closed).hasValue(1);
        }

        @Override
        public int doWork() {
            turns.incrementAndGet();
            if (items.get() == 0) {
                return 0;
            }
            items.decrementAndGet();
            try {
                piece.run();
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
            nanoTime.addAndGet(TimeUnit.MILLISECONDS.toNanos(turnMillis));
            threads.add(Thread.currentThread().getName());
            return 1;
        }

        @Override
        public long idleNanos() {
            return idleNanos;
        }

        @Override
        public boolean mayWait() {
            return mayWait;
        }

        @Override
        public boolean mayTakeLong() {
            return mayTakeLong;
        }

        @Override
        public void onClose() {
            closed.incrementAndGet();
        }
    }

    final Work start(String name, TaskKind kind) {
        return start(name, kind, () -> {});
    }

    final Work start(String name, TaskKind kind, Piece piece) {
        return start(runner(), name, kind, piece);
    }

    final Work start(TaskRunner runner, String name, TaskKind kind, Piece piece) {
        Work task = new Work(runner.slot(name, kind), piece);
        task.slot.start(task, failures::add);
        started.add(task);
        return task;
    }

    /** Has a task stand on a thread until the returned latch is open. */
    final CountDownLatch occupy(TaskRunner runner, TaskKind kind) throws InterruptedException {
        CountDownLatch stands = new CountDownLatch(1);
        CountDownLatch gate = new CountDownLatch(1);
        start(runner, "standing", kind, () -> {
                    stands.countDown();
                    pass(gate);
                })
                .give(1);
        pass(stands);
        return gate;
    }

    static void pass(CountDownLatch gate) throws InterruptedException {
        assertThat(gate.await(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static ConditionFactory awaiting() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
    }

    /** Lets time pass until a quick task is at home. */
    private void awaitHome(Work task) {
        awaiting().until(() -> {
            // Repeated, since a turn during which the clock moves looks as if it had hung.
            nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(2));
            return task.work(5).equals(home());
        });
    }

    @Test
    void quickTasksShareTheThreadOfTheDriverAndBulkDoesNot() throws InterruptedException {
        assertThat(start("driver", TaskKind.DRIVER).work(100)).isEqualTo(home());
        assertThat(start("task", TaskKind.APPLY).work(100)).isEqualTo(home());
        assertThat(start("task", TaskKind.BULK).work(1)).isEqualTo(away(TaskKind.BULK));
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG", "APPLY"})
    void aSlowTaskMovesAwayAndReturns(TaskKind kind) throws InterruptedException {
        Work task = start("task", kind);
        awaitHome(task);
        // Few long turns usually mean that another thread had the processor.
        for (int turn = 0; turn < 100; turn++) {
            task.turnMillis = turn % 3 == 0 ? 5 : 0;
            assertThat(task.work(1)).isEqualTo(home());
        }
        task.turnMillis = 1;
        assertThat(task.work(100)).isEqualTo(away(kind));
        task.turnMillis = 0;
        // It does not return at once, so that it does not keep moving.
        assertThat(task.work(100)).isEqualTo(away(kind));
        awaitHome(task);
    }

    @Test
    void aTaskThatHangsMovesAtOnceAndDoesNotKeepTheDriverWaiting() throws InterruptedException {
        Work task = start("task", TaskKind.APPLY);
        task.turnMillis = 25;
        assertThat(task.work(1)).isEqualTo(home());
        CountDownLatch gate = new CountDownLatch(1);
        task.piece = () -> pass(gate);
        task.give(1);
        assertThat(start("driver", TaskKind.DRIVER).work(1)).isEqualTo(home());
        gate.countDown();
        assertThat(task.awaitTurn()).isEqualTo(away(TaskKind.APPLY));
    }

    @Test
    void onlyTheTurnThatIsAnnouncedAsLongRunsElsewhere() throws InterruptedException {
        Work task = start("task", TaskKind.APPLY);
        assertThat(task.work(1)).isEqualTo(home());
        task.mayTakeLong = true;
        task.piece = () -> task.mayTakeLong = false;
        assertThat(task.work(1)).isEqualTo(away(TaskKind.APPLY));
        assertThat(task.work(1)).isEqualTo(home());
    }

    @Test
    void timersGoOff() throws InterruptedException {
        Work driver = start("driver", TaskKind.DRIVER);
        driver.idleNanos = TimeUnit.MILLISECONDS.toNanos(2);
        driver.work(1);
        awaiting().until(() -> {
            nanoTime.addAndGet(TimeUnit.MILLISECONDS.toNanos(3));
            return driver.turns.get() > 10;
        });
    }

    @Test
    void aTaskThatMayWaitLetsBusyTasksGoFirst() throws InterruptedException {
        List<String> order = new CopyOnWriteArrayList<>();
        CountDownLatch gate = occupy(runner(), TaskKind.DRIVER);
        Work waiting = start("waiting", TaskKind.DRIVER, () -> order.add("waiting"));
        waiting.mayWait = true;
        waiting.give(1);
        start("busy", TaskKind.DRIVER, () -> order.add("busy")).give(3);
        gate.countDown();
        waiting.awaitTurn();
        assertThat(order).containsExactly("busy", "busy", "busy", "waiting");
    }

    @Test
    void aTaskThatMayWaitWaitsForALimitedTime() throws InterruptedException {
        Work busy = start("busy", TaskKind.DRIVER);
        busy.turnMillis = 1;
        busy.give(Integer.MAX_VALUE);
        Work waiting = start("waiting", TaskKind.DRIVER);
        waiting.mayWait = true;
        waiting.work(1);
    }

    @Test
    void aFailureEndsTheTaskOnceAndIsReported() throws InterruptedException {
        IllegalStateException failure = new IllegalStateException("broken");
        Work task = start("task", TaskKind.LOG, () -> {
            throw failure;
        });
        task.give(1);
        task.awaitEnd();
        task.slot.stop();
        task.slot.signal();
        assertThat(failures).containsExactly(failure);
    }

    @Test
    void aFailureWhileAFailureIsHandledLeavesTheOtherTasksAlone() throws InterruptedException {
        Work failing = new Work(runner().slot("failing"), () -> {
            throw new IllegalStateException("the task fails");
        });
        failing.slot.start(failing, failure -> {
            throw new IllegalStateException("its node can't halt");
        });
        failing.give(1);
        failing.awaitEnd();
        assertThat(start("other", TaskKind.DRIVER).work(1)).isEqualTo(home());
    }

    @Test
    void tasksEndOnEveryThread() throws InterruptedException {
        Work moved = start("task", TaskKind.APPLY);
        moved.mayTakeLong = true;
        assertThat(moved.work(1)).isEqualTo(away(TaskKind.APPLY));
        for (Work task : List.of(moved, start("driver", TaskKind.DRIVER))) {
            task.slot.stop();
            task.awaitEnd();
        }
    }

    @Test
    void joinOfATaskOnTheSameThreadReturnsFalseAtOnce() throws InterruptedException {
        List<Boolean> joined = new CopyOnWriteArrayList<>();
        Work other = start("other", TaskKind.DRIVER);
        Work asking = start("asking", TaskKind.DRIVER, () -> {
            other.slot.stop();
            joined.add(other.slot.join(TimeUnit.MINUTES.toMillis(10)));
        });
        asking.work(1);
        assertThat(joined).containsExactly(false);
    }

    @Test
    void onlyTheRunningTaskIsCurrent() throws InterruptedException {
        List<Boolean> current = new CopyOnWriteArrayList<>();
        Work other = start("other", TaskKind.DRIVER);
        Work task = start("task", TaskKind.DRIVER);
        task.piece = () -> current.addAll(List.of(task.slot.isCurrent(), other.slot.isCurrent()));
        task.work(1);
        assertThat(current).containsExactly(true, false);
        assertThat(task.slot.isCurrent()).isFalse();
    }
}
