package io.balsa.raft.internal.group.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testrules.TestTimeouts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
    private static final int THREADS = 3;

    private final WorkerPool callbacks = new WorkerPool("n1");

    @AfterEach
    void close() {
        callbacks.close();
    }

    @Test
    void tasksThatWaitForEachOtherHaveAThreadEach() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        int tasks = WorkerPool.THREADS + 12;
        // Unlike a barrier or a future, a latch does not notify the pool of its wait.
        CountDownLatch together = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            callbacks.execute(() -> {
                threads.add(Thread.currentThread());
                meet(together);
            });
        }
        assertThat(together.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
        assertThat(threads).hasSize(tasks).allMatch(thread -> thread.getName().startsWith("balsa-callbacks-n1-"));
    }

    @Test
    void runsAllTasksOfManyThreads() throws Exception {
        int each = 20_000;
        CountDownLatch left = new CountDownLatch(THREADS * each);
        for (int i = 0; i < THREADS; i++) {
            new Thread(() -> IntStream.range(0, each).forEach(task -> callbacks.execute(left::countDown))).start();
        }
        assertThat(left.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    /** In most rounds, a thread stands by when the task blocks. */
    @Test
    void aTaskThatBlocksAmidAStreamOfQuickOnesHoldsUpNoOther() throws Exception {
        for (int round = 0; round < 50; round++) {
            CountDownLatch together = new CountDownLatch(2);
            callbacks.execute(() -> {
                IntStream.range(0, 5_000).forEach(task -> callbacks.execute(Thread::onSpinWait));
                callbacks.execute(() -> meet(together));
                callbacks.execute(together::countDown);
            });
            assertThat(together.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void takesNothingAfterItsEnd() {
        callbacks.close();
        assertThatThrownBy(() -> callbacks.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    private static void meet(CountDownLatch latch) {
        latch.countDown();
        try {
            latch.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
