package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testrules.TestTimeouts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbacksTest {
    private static final int THREADS = 3;

    private final Callbacks callbacks = new Callbacks("n1");

    @AfterEach
    void close() {
        callbacks.close();
    }

    @Test
    void tasksThatWaitForEachOtherHaveAThreadEach() throws Exception {
        Set<String> names = ConcurrentHashMap.newKeySet();
        CyclicBarrier together = new CyclicBarrier(THREADS + 1);
        for (int i = 0; i < THREADS; i++) {
            callbacks.execute(() -> {
                names.add(Thread.currentThread().getName());
                meet(together);
            });
        }
        together.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        assertThat(names).hasSize(THREADS).allMatch(name -> name.startsWith("balsa-callbacks-n1-"));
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

    @Test
    void takesNothingAfterItsEnd() {
        callbacks.close();
        assertThatThrownBy(() -> callbacks.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
