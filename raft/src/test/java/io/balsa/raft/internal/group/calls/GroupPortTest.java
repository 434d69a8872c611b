package io.balsa.raft.internal.group.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.loop.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GroupPortTest {
    private static Loop.Alarms batchAlarms(Executor answers, Timer timer) {
        return new GroupPort(
                        "n1:7101", null, null, null, null, null, null, answers, true, timer, null, null, null, null)
                .batchAlarms()
                .orElseThrow();
    }

    @Test
    void theAlarmOfABatchGoesToThePortsOwnExecutor() {
        FakeTimer timer = new FakeTimer();
        List<Runnable> tasks = new ArrayList<>();
        Runnable task = () -> {};
        Runnable cancel = batchAlarms(tasks::add, timer).schedule(TimeUnit.HOURS.toNanos(1), task);

        timer.advance(TimeUnit.HOURS.toMillis(1));
        cancel.run();
        assertThat(tasks).containsExactly(task);
    }

    @Test
    void theAlarmOfABatchOutlivesThePortsTimer() {
        FakeTimer timer = new FakeTimer();
        CompletableFuture<Void> hasRun = new CompletableFuture<>();
        timer.close();

        batchAlarms(Runnable::run, timer).schedule(1, () -> hasRun.complete(null));
        assertThat(hasRun).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aCheckRunsEachSecondEvenAfterItHasFailed() {
        FakeTimer timer = new FakeTimer();
        AtomicInteger runs = new AtomicInteger();
        new GroupPort("n1:7101", null, null, null, null, null, null, null, false, timer, null, null, null, null)
                .eachSecond(() -> {
                    if (runs.incrementAndGet() == 1) {
                        throw new OutOfMemoryError("simulated");
                    }
                });
        timer.advance(3_000);
        assertThat(runs).hasValue(3);
    }
}
