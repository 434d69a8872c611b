package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.testrules.TestTimeouts;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Code of an application that blocks the threads of its locks. */
class LeaseThreadsTest {
    private static final int BLOCKING = 40;

    private final LeaseThreads threads =
            new LeaseThreads("test", ClientMachine.here(), UnaryOperator.identity(), () -> {});
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void endAll() {
        end.countDown();
        threads.close();
    }

    private void assertRunsWhileOthersBlock(Executor executor) throws InterruptedException {
        for (int i = 0; i < BLOCKING; i++) {
            executor.execute(() -> {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
        CountDownLatch told = new CountDownLatch(1);
        executor.execute(told::countDown);
        assertThat(told.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aLossIsToldWhileListenersOfOtherLeasesBlock() throws InterruptedException {
        assertRunsWhileOthersBlock(threads.listeners());
    }

    @Test
    void aFutureIsCompletedWhileContinuationsBlock() throws InterruptedException {
        assertRunsWhileOthersBlock(threads.callers());
    }
}
