package io.balsa.statemachine.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.ManualTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoopTest {
    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final List<String> order = new ArrayList<>();
    private final ManualTimer time = runtime(turns::add);
    private final Loop loop = new Loop(time);

    private static ManualTimer runtime(Executor thread) {
        return new ManualTimer() {
            @Override
            public Executor loop() {
                return thread;
            }
        };
    }

    @Test
    void whatIsQueuedRunsInOneTurnAndAFailureStopsNothing() {
        loop.run(() -> {
            loop.execute(() -> order.add("last"));
            loop.run(() -> order.add("at once"));
            throw new IllegalStateException("on purpose");
        });
        loop.run(() -> order.add("second"));
        assertThat(turns).hasSize(1);
        turns.remove().run();
        assertThat(order).containsExactly("at once", "second", "last");
        assertThat(loop.inLoop()).isFalse();
    }

    @Test
    void aLongQueueLetsTheThreadDoOtherWork() {
        for (int i = 0; i < 1_025; i++) {
            loop.execute(() -> order.add("task"));
        }
        turns.remove().run();
        assertThat(order).hasSize(1_024);
        turns.remove().run();
        assertThat(order).hasSize(1_025);
    }

    @Test
    void aTimerThatIsDueCanStillBeCancelledByAnEarlierTask() {
        loop.execute(loop.schedule(1, () -> order.add("timer")));
        time.advance(1, TimeUnit.NANOSECONDS);
        turns.remove().run();
        assertThat(order).isEmpty();
    }

    @Test
    void tasksRunAfterTheThreadHasExited() {
        new Loop(runtime(turn -> {
                    throw new RejectedExecutionException();
                }))
                .execute(() -> order.add("task"));
        assertThat(order).containsExactly("task");
    }

    @Test
    void tasksOfManyThreadsRunOneAtATimeAndNoneIsLost() throws InterruptedException {
        Loop shared = new Loop(runtime(Runnable::run));
        int[] count = {0};
        List<Thread> threads = Stream.generate(() -> new Thread(() -> {
                    for (int i = 0; i < 50_000; i++) {
                        shared.execute(() -> count[0]++);
                    }
                }))
                .limit(4)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(count[0]).isEqualTo(200_000);
    }
}
