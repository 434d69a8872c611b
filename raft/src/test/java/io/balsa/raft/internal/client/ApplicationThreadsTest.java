package io.balsa.raft.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestTimeouts;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ApplicationThreadsTest {
    @AutoClose
    private final ApplicationThreads threads = new ApplicationThreads("application-threads-test", 1);

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void tasksRunOneAtATimeAgainWhenTheBlockedOneGoesOn() {
        CountDownLatch second = new CountDownLatch(1);
        CountDownLatch firstEnds = new CountDownLatch(1);
        threads.execute(() -> {
            await(second);
            firstEnds.countDown();
        });
        threads.execute(second::countDown);
        await(firstEnds);

        int tasks = 20_000;
        CountDownLatch done = new CountDownLatch(tasks);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger together = new AtomicInteger();
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                if (running.incrementAndGet() > 1) {
                    together.incrementAndGet();
                }
                running.decrementAndGet();
                done.countDown();
            });
        }
        await(done);
        assertThat(together).hasValue(0);
    }
}
