package io.balsa.raft.internal.client.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.internal.client.ThreadTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoopTest {
    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final List<String> order = new ArrayList<>();
    private final FakeTimer time = new FakeTimer();
    private final Loop loop = loopOn(turns::add);

    private Loop loopOn(Executor thread) {
        return new Loop(new Turns(thread, thread, time, () -> {}), time::schedule);
    }

    @Test
    void whatIsQueuedRunsInOneTurnAndAFailureIsRepairedBeforeTheNextTask() {
        loop.onFailure(failure -> order.add("repair " + failure.getMessage()));
        loop.run(() -> {
            loop.execute(() -> order.add("last"));
            loop.run(() -> order.add("at once"));
            throw new IllegalStateException("on purpose");
        });
        loop.run(() -> order.add("second"));

        assertThat(turns).hasSize(1);
        turns.remove().run();
        assertThat(order).containsExactly("at once", "repair on purpose", "second", "last");
        assertThat(loop.inLoop()).isFalse();
    }

    @Test
    void aRepairThatRunsOutOfMemoryStartsOver() {
        loop.onFailure(failure -> {
            order.add("repair");
            if (order.size() == 1) {
                throw new OutOfMemoryError("again");
            }
        });
        turns.remove().run();
        loop.follow(CompletableFuture.completedFuture(1), (value, failure) -> {
            throw new OutOfMemoryError("in a continuation on another thread");
        });
        turns.remove().run();

        assertThat(order).containsExactly("repair", "repair");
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
        time.advance(1);
        turns.remove().run();

        assertThat(order).isEmpty();
    }

    @Test
    void tasksRunAfterTheThreadHasExitedHoweverManyFollow() {
        Loop orphan = loopOn(turn -> {
            throw new RejectedExecutionException();
        });
        Set<Long> depths = new HashSet<>();
        orphan.execute(() -> IntStream.range(0, 5_000)
                .forEach(i -> orphan.execute(() -> {
                    order.add("task");
                    depths.add(StackWalker.getInstance().walk(Stream::count));
                })));

        assertThat(order).hasSize(5_000);
        assertThat(depths).as("the stack does not grow").hasSize(1);
    }

    @Test
    void otherThreadsRunTheTasksUntilAThreadThatHangsIsBack() {
        loop.execute(() -> order.add("by the timer"));
        time.advance(50);
        loop.execute(() -> order.add("by its caller"));
        assertThat(order).containsExactly("by the timer", "by its caller");
        assertThat(turns).as("no turns pile up").hasSize(1);

        turns.remove().run();
        loop.execute(() -> order.add("by the thread"));
        assertThat(order).hasSize(2);
        turns.remove().run();
        assertThat(order).endsWith("by the thread");
    }

    @Test
    void tasksOfManyThreadsRunOneAtATimeAndNoneIsLost() throws InterruptedException {
        int[] count = {0};
        try (ThreadTimer timer = new ThreadTimer("test")) {
            Loop shared = new Loop(new Turns(Runnable::run, Runnable::run, timer, () -> {}), timer::schedule);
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

            assertThat(shared.call(() -> CompletableFuture.completedFuture(count[0]))
                            .join())
                    .isEqualTo(200_000);
        }
    }
}
