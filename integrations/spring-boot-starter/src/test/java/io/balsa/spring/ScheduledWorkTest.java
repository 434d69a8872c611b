package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.raft.client.RequestException;
import io.balsa.spring.integration.BalsaIntegrationAutoConfiguration;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Scheduled methods that need locks, in an application without its cluster, and in one that ends while they run. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class ScheduledWorkTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final LockConfiguration REPORT =
            new LockConfiguration(ClockProvider.now(), "report", Duration.ofHours(1), Duration.ZERO);

    /** Counts its runs. */
    @EnableScheduling
    static class Frequent {
        private final DefaultLockingTaskExecutor shedLock;
        private final AtomicInteger asked = new AtomicInteger();
        private final AtomicInteger ran = new AtomicInteger();

        Frequent(LockProvider provider) {
            shedLock = new DefaultLockingTaskExecutor(provider);
        }

        // The application gets a proxy of this object, which has no fields.
        int asked() {
            return asked.get();
        }

        int ran() {
            return ran.get();
        }

        @Scheduled(fixedDelay = 1)
        void report() {
            shedLock.executeWithLock((Runnable) ran::incrementAndGet, REPORT);
            asked.incrementAndGet();
        }

        @Scheduled(fixedDelay = 1)
        @BalsaLock(value = "refresh", waitAtMost = "0s")
        public void refresh() {
            ran.incrementAndGet();
        }
    }

    /** Spring subscribes to its publisher for each run. */
    @EnableScheduling
    static class Reactive {
        @Scheduled(fixedDelay = 1)
        @BalsaLock(value = "poll", waitAtMost = "0s")
        public Mono<Void> poll() {
            return Mono.empty();
        }
    }

    /** Calls a scheduled method from another one. */
    static class Caller {
        private final Frequent tasks;
        private final CountDownLatch failed = new CountDownLatch(1);

        Caller(Frequent tasks) {
            this.tasks = tasks;
        }

        @Scheduled(fixedDelay = 1)
        void call() {
            try {
                tasks.refresh();
            } catch (RequestException e) {
                failed.countDown();
            }
        }
    }

    /** Its methods run until they are interrupted. */
    @EnableScheduling
    static class Endless {
        private final DefaultLockingTaskExecutor shedLock;
        private final Lock ofRegistry;
        private final CountDownLatch begun = new CountDownLatch(3);

        Endless(LockProvider provider, LockRegistry<?> registry) {
            shedLock = new DefaultLockingTaskExecutor(provider);
            ofRegistry = registry.obtain("orders");
        }

        void awaitBegun() throws InterruptedException {
            begun.await();
        }

        private void work() {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Scheduled(fixedDelay = 1)
        void report() {
            shedLock.executeWithLock((Runnable) this::work, REPORT);
        }

        @Scheduled(fixedDelay = 1)
        @BalsaLock(value = "refresh", ttl = "1h")
        public void refresh() {
            work();
        }

        @Scheduled(fixedDelay = 1)
        void order() {
            ofRegistry.lock();
            try {
                work();
            } finally {
                ofRegistry.unlock();
            }
        }
    }

    private static ApplicationContextRunner withSchedulers(ApplicationContextRunner application) {
        return application
                .withConfiguration(AutoConfigurations.of(
                        BalsaShedLockAutoConfiguration.class,
                        BalsaIntegrationAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class,
                        LifecycleAutoConfiguration.class))
                .withPropertyValues("spring.task.scheduling.pool.size=3");
    }

    @Test
    void withoutTheClusterRunsAreLeftOutWithOneWarning(CapturedOutput output) {
        withSchedulers(TestApplications.of(2).runner(1))
                .withPropertyValues("balsa.session.request-timeout=50ms")
                .withBean(Frequent.class)
                .withBean(Caller.class)
                .run(alone -> {
                    Frequent tasks = alone.getBean(Frequent.class);
                    Awaitility.await().atMost(PATIENCE).until(() -> tasks.asked() >= 3);
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .until(() -> alone.getBean(DistributedLock.class)
                                            .metrics()
                                            .failed()
                                    >= 3);
                    assertThat(tasks.ran()).isZero();
                    assertThatThrownBy(tasks::refresh)
                            .as("a caller that is no scheduler")
                            .isInstanceOf(RequestException.class);
                    alone.getBean(Caller.class).failed.await();
                });
        assertThat(output.getAll().lines().filter(line -> line.contains(" is left out")))
                .hasSize(2)
                .anyMatch(line -> line.contains("WARN") && line.contains("task 'report' is left out"))
                .anyMatch(line -> line.contains("WARN") && line.contains("Frequent.refresh"));
        assertThat(output).doesNotContain("ERROR");
    }

    @Test
    void reactiveRunsAreLeftOutToo(CapturedOutput output) {
        withSchedulers(TestApplications.of(2).runner(1))
                .withPropertyValues("balsa.session.request-timeout=50ms")
                .withBean(Reactive.class)
                .run(alone -> {
                    DistributedLock locks = alone.getBean(DistributedLock.class);
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .until(() -> locks.metrics().failed() >= 3);
                    assertThatThrownBy(alone.getBean(Reactive.class).poll()::block)
                            .as("a subscriber that is no scheduler")
                            .isInstanceOf(RequestException.class);
                });
        assertThat(output.getAll().lines().filter(line -> line.contains("Reactive.poll is left out")))
                .hasSize(1);
        assertThat(output).doesNotContain("ERROR");
    }

    @Test
    void anApplicationThatEndsDuringItsTasksLeavesNoLock(CapturedOutput output) {
        try (CoordinationNode server = OneNode.start();
                Session observer = server.openSession()) {
            withSchedulers(TestApplications.plain())
                    .withPropertyValues(
                            "balsa.mode=client",
                            "balsa.nodes=" + server.clientAddress(),
                            "spring.lifecycle.timeout-per-shutdown-phase=100ms")
                    .withBean(Endless.class)
                    .run(application -> {
                        application.getBean(Endless.class).awaitBegun();
                        assertThat(observer.locks().list(""))
                                .extracting(LockInfo::name)
                                .containsExactly("integration/orders", "refresh", "shedlock/report");
                    });
            assertThat(observer.locks().list("")).isEmpty();
            assertThat(output)
                    .as("each task has ended under its lock")
                    .doesNotContain("ERROR", "still runs", "was lost");
        }
    }
}
