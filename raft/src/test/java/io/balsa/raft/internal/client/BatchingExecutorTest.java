package io.balsa.raft.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.internal.port.TaskLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchingExecutorTest {
    private final Deque<Runnable> handedOn = new ArrayDeque<>();
    private final Deque<Runnable> early = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private final ManualLoop loop = new ManualLoop();
    private final FakeTimer timer = new FakeTimer();
    private final BatchingExecutor executor =
            new BatchingExecutor(loop, early::add, handedOn::add, timer, Runnable::run);

    /** A loop whose tasks the test runs. */
    private static final class ManualLoop implements TaskLoop {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean isCurrent = true;
        private boolean hasEnded;

        @Override
        public void execute(Runnable task) {
            if (hasEnded) {
                throw new RejectedExecutionException("it has ended");
            }
            tasks.add(task);
        }

        @Override
        public void beforeNextLook(Runnable task) {
            throw new UnsupportedOperationException("not used by this test");
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            throw new UnsupportedOperationException("not used by this test");
        }

        @Override
        public boolean isCurrent() {
            return isCurrent;
        }

        int runAll() {
            int count = 0;
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
                count++;
            }
            return count;
        }
    }

    private void add(String... names) {
        for (String name : names) {
            executor.execute(() -> ran.add(name));
        }
    }

    /** Does what the other executor would do, and returns the number of its tasks. */
    private int runHandedOn() {
        int count = 0;
        for (Runnable task = handedOn.poll(); task != null; task = handedOn.poll()) {
            task.run();
            count++;
        }
        return count;
    }

    @Test
    void aListOfTasksIsOneBatchThatIsSplitIfItWaits() {
        executor.executeAll(List.of());
        assertThat(handedOn).isEmpty();

        executor.executeAll(List.of(() -> ran.add("first"), () -> ran.add("second")));
        assertThat(handedOn).hasSize(1);

        timer.advance(10);
        assertThat(runHandedOn()).isEqualTo(3);
        assertThat(ran).containsExactly("first", "second");
    }

    @Test
    void theTasksOfANetworkReadArePassedOnAfterItAsOne() {
        add("first", "second");
        assertThat(handedOn).isEmpty();
        assertThat(loop.runAll()).isEqualTo(1);
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("first", "second");

        add("third");
        assertThat(loop.runAll()).isEqualTo(1);
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("first", "second", "third");

        timer.advance(10);
        assertThat(handedOn).as("a batch that is done is not split").isEmpty();
        assertThat(timer.scheduled()).as("an idle executor needs no timer").isZero();
    }

    @Test
    void aBatchThatIsEndedEarlyIsPassedOnOnce() {
        add("first", "second");
        early.remove().run();
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("first", "second");
        loop.runAll();
        assertThat(handedOn).isEmpty();
    }

    @Test
    void tasksOfOtherThreadsArePassedOnAtOnce() {
        loop.isCurrent = false;
        add("first");
        assertThat(loop.runAll()).isZero();
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("first");
    }

    @Test
    void theTasksBehindABlockedOneArePassedOnOneByOne() {
        executor.execute(() -> {
            timer.advance(10);
            ran.add(runHandedOn() + " ran meanwhile");
        });
        add("second", "third");
        loop.runAll();
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("second", "third", "2 ran meanwhile");
    }

    @Test
    void aBatchThatBeganAfterTheLastLookIsSplitToo() {
        add("first", "second");
        loop.runAll();
        runHandedOn();
        timer.advance(4);
        executor.execute(() -> {
            timer.advance(10);
            ran.add(runHandedOn() + " ran meanwhile");
        });
        add("fourth");
        loop.runAll();
        runHandedOn();
        assertThat(ran).containsExactly("first", "second", "fourth", "1 ran meanwhile");
    }

    @Test
    void aBatchOfSlowTasksSplitsItselfBeforeTheTimerDoes() {
        executor.execute(() -> timer.advance(1));
        IntStream.range(1, 20).forEach(number -> add("task " + number));
        loop.runAll();
        handedOn.remove().run();
        assertThat(ran).hasSize(7);
        assertThat(runHandedOn()).isEqualTo(12);
        assertThat(ran).hasSize(19);
    }

    /** The other executor gets the rest of the first batch after the second batch. */
    @Test
    void aSplitKeepsTheOrderOnOneThread() {
        executor.execute(() -> {
            add("fourth", "fifth");
            loop.runAll();
            timer.advance(5);
            ran.add("first");
        });
        add("second", "third");
        loop.runAll();
        runHandedOn();
        assertThat(ran).containsExactly("first", "second", "third", "fourth", "fifth");
    }

    @Test
    void aTaskThatFailsOrInterruptsItsThreadDoesNotHarmTheNextOne() {
        executor.execute(() -> {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("on purpose");
        });
        executor.execute(() -> ran.add("interrupted: " + Thread.interrupted()));
        loop.runAll();
        runHandedOn();
        assertThat(ran).containsExactly("interrupted: false");
    }

    @Test
    void aRejectedTaskDoesNotStopTheOthers() {
        RuntimeException full = new RejectedExecutionException("full, on purpose");
        // For the batch, and then for its three tasks. A full heap passes, so the third is offered again.
        Queue<Throwable> failures = new ArrayDeque<>(
                List.of(full, full, new AssertionError("on purpose"), new OutOfMemoryError("on purpose")));
        Executor rejecting = task -> {
            Throwable failure = failures.poll();
            if (failure instanceof Error error) {
                throw error;
            } else if (failure instanceof RuntimeException defect) {
                throw defect;
            }
            handedOn.add(task);
        };
        BatchingExecutor refused = new BatchingExecutor(loop, early::add, rejecting, timer, Runnable::run);
        refused.execute(() -> ran.add("rejected"));
        refused.execute(() -> ran.add("failed"));
        refused.execute(() -> ran.add("third"));
        assertThat(loop.runAll()).isEqualTo(1);
        refused.execute(() -> ran.add("fourth"));
        assertThat(loop.runAll()).as("the next is handed on, too").isEqualTo(1);
        runHandedOn();
        assertThat(ran).containsExactly("third", "fourth");
    }

    @Test
    void aRejectedTaskOfAnotherThreadFailsThere() {
        loop.isCurrent = false;
        BatchingExecutor refused = new BatchingExecutor(loop, task -> {
            throw new RejectedExecutionException("full, on purpose");
        });
        assertThatThrownBy(() -> refused.execute(() -> ran.add("rejected")))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void aTargetGetsTheRestOfABatchBeforeItIsClosed() {
        executor.execute(() -> {
            executor.split();
            ran.add(handedOn.size() + " are queued");
        });
        add("second", "third");
        loop.runAll();
        runHandedOn();
        assertThat(ran).containsExactly("2 are queued", "second", "third");
    }

    @Test
    void theTimerRunsNoTaskOfATargetThatWasClosed() {
        BatchingExecutor closed = new BatchingExecutor(loop, early::add, Runnable::run, timer, handedOn::add);
        closed.execute(() -> {
            timer.advance(10);
            ran.add("first");
        });
        closed.execute(() -> ran.add("second"));
        loop.runAll();
        assertThat(ran).containsExactly("first");
        assertThat(runHandedOn()).isEqualTo(1);
        assertThat(ran).containsExactly("first", "second");
    }

    @Test
    void aLoopThatHasEndedPassesAllTasksOn() {
        loop.hasEnded = true;
        add("first", "second");
        assertThat(runHandedOn()).isEqualTo(2);
        assertThat(ran).containsExactly("first", "second");
    }
}
