package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tasks of many nodes on a few threads for each kind. */
class SharedTaskRunnerTest extends TaskRunnerContract {
    private final SharedTaskRunner shared = new SharedTaskRunner("test", 1, 1, nanoTime::get);
    private final TaskRunner ofNode = shared.forOneNode();

    @Override
    TaskRunner runner() {
        return ofNode;
    }

    @Override
    String home() {
        return "balsa-test-driver-1";
    }

    @Override
    String away(TaskKind kind) {
        return "balsa-test-" + kind.name().toLowerCase(Locale.ROOT) + "-1";
    }

    @Override
    void endThreads() {
        shared.close();
    }

    @ParameterizedTest
    @EnumSource
    void noKindOfTaskWaitsForAnother(TaskKind slow) throws InterruptedException {
        CountDownLatch gate = occupy(shared, slow);
        for (TaskKind kind : TaskKind.values()) {
            if (kind != slow) {
                assertThat(start(shared, "other", kind, () -> {}).work(1)).isEqualTo(away(kind));
            }
        }
        gate.countDown();
    }

    /** A log begins away from home, since many logs that begin together are slow. */
    @Test
    void theDriversOfTwoNodesHaveTwoThreadsAndTheirLogsBeginOnAnother() throws InterruptedException {
        try (SharedTaskRunner two = new SharedTaskRunner("two", 2, 1, nanoTime::get)) {
            for (String home : List.of("balsa-two-driver-1", "balsa-two-driver-2")) {
                TaskRunner node = two.forOneNode();
                assertThat(start(node, "driver", TaskKind.DRIVER, () -> {}).work(1))
                        .isEqualTo(home);
                assertThat(start(node, "applier", TaskKind.APPLY, () -> {}).work(50))
                        .isEqualTo(home);
                assertThat(start(node, "log", TaskKind.LOG, () -> {}).work(50)).isEqualTo("balsa-two-log-1");
            }
        }
    }

    @Test
    void aTaskThatIsAwayEndsWithTheRunner() throws InterruptedException {
        Work log = start("task", TaskKind.LOG);
        assertThat(log.work(1)).isEqualTo(away(TaskKind.LOG));
        shared.close();
        log.awaitEnd();
    }

    @Test
    void aDelayedActionRunsOnceAfterTheTurnsOfAllDrivers() throws InterruptedException {
        List<String> order = new CopyOnWriteArrayList<>();
        Runnable putOff = () -> order.add("put off");
        // Blocks the thread until all tasks are there, so that they have their turns in one pass.
        CountDownLatch gate = occupy(shared, TaskKind.DRIVER);
        List<Work> drivers = new ArrayList<>();
        for (String name : List.of("first", "second")) {
            Work driver = start(name, TaskKind.DRIVER, () -> {
                order.add(name);
                assertThat(shared.afterTurns(putOff)).isTrue();
                assertThat(shared.afterTurns(putOff)).isTrue();
            });
            driver.give(1);
            drivers.add(driver);
        }
        gate.countDown();
        for (Work driver : drivers) {
            driver.awaitTurn();
        }
        start("in the next pass", TaskKind.DRIVER).work(1);
        assertThat(order).containsExactly("first", "second", "put off");
    }

    /** The messages of a driver must leave before other tasks on its thread block. */
    @Test
    void aDelayedActionRunsBeforeTheTurnsOfOtherKinds() throws InterruptedException {
        List<String> order = new CopyOnWriteArrayList<>();
        Work applier = start("applier", TaskKind.APPLY, () -> order.add("applied"));
        start("driver", TaskKind.DRIVER, () -> {
                    shared.afterTurns(() -> order.add("sent"));
                    applier.give(1);
                })
                .give(1);
        applier.awaitTurn();
        assertThat(order).containsExactly("sent", "applied");
    }

    @Test
    void anActionIsNotDelayedOnOtherThreads() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        assertThat(shared.afterTurns(runs::incrementAndGet)).isFalse();
        start("task", TaskKind.BULK, () -> assertThat(shared.afterTurns(runs::incrementAndGet))
                        .isFalse())
                .work(1);
        shared.close();
        assertThat(runs).hasValue(0);
    }
}
