package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.CustomizableThreadCreator;

/** A job that Spring would let finish at shutdown finishes under its lock. */
@Tag("slow")
@OnBothKindsOfThread
class AwaitedJobsTest extends OneNodeTest {
    private static final long LONG_MILLIS = TestTimeouts.DEFAULT.toMillis();

    static class Guarded {
        @BalsaLock(value = "job", ttl = "1h")
        public void locked(Runnable job) {
            job.run();
        }

        @LeaderOnly("jobs")
        public void leading(Runnable job) {
            job.run();
        }
    }

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CountDownLatch finish = new CountDownLatch(1);
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    private void job() {
        started.complete(null);
        try {
            finish.await();
            outcome.complete(Thread.interrupted() ? "interrupted" : "finished");
        } catch (InterruptedException e) {
            outcome.complete("interrupted");
        }
    }

    private static Executor executor(String kind, long awaitMillis) {
        if (kind.startsWith("simple")) {
            SimpleAsyncTaskExecutor simple =
                    kind.endsWith("scheduler") ? new SimpleAsyncTaskScheduler() : new SimpleAsyncTaskExecutor();
            simple.setVirtualThreads(Thread.currentThread().isVirtual());
            simple.setTaskTerminationTimeout(awaitMillis);
            return simple;
        }
        var pool = kind.endsWith("scheduler") ? new ThreadPoolTaskScheduler() : new ThreadPoolTaskExecutor();
        pool.setVirtualThreads(Thread.currentThread().isVirtual());
        pool.setWaitForTasksToCompleteOnShutdown(true);
        pool.setAwaitTerminationMillis(awaitMillis);
        if (kind.startsWith("proxied")) {
            ProxyFactory proxies = new ProxyFactory(pool);
            proxies.setProxyTargetClass(true);
            return (Executor) proxies.getProxy();
        }
        return pool;
    }

    private static ApplicationContextRunner application(Executor executor) {
        return TestApplications.plain()
                .withConfiguration(AutoConfigurations.of(BalsaShedLockAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=client",
                        "balsa.nodes=" + node.clientAddress(),
                        "balsa.session.request-timeout=1m",
                        "spring.lifecycle.timeout-per-shutdown-phase=1h")
                .withBean("jobs", Executor.class, () -> executor)
                .withBean("unreadable", CustomizableThreadCreator.class, () -> new CustomizableThreadCreator() {
                    @Override
                    public String getThreadNamePrefix() {
                        throw new UnsupportedOperationException();
                    }
                })
                .withBean(Guarded.class);
    }

    private void start(ApplicationContext context, Executor executor, String guard) {
        await().until(() -> context.getBean(Elections.class).join("jobs").term() != null);
        Guarded guarded = context.getBean(Guarded.class);
        executor.execute(() -> {
            switch (guard) {
                case "lock" -> guarded.locked(this::job);
                case "leader" -> guarded.leading(this::job);
                default ->
                    new DefaultLockingTaskExecutor(context.getBean(LockProvider.class))
                            .executeWithLock(
                                    (Runnable) this::job,
                                    new LockConfiguration(
                                            ClockProvider.now(), "job", Duration.ofHours(1), Duration.ZERO));
            }
        });
        assertThat(started).succeedsWithin(TestTimeouts.DEFAULT);
    }

    private static boolean waitsIn(Thread thread, String method) {
        return thread.getState() == Thread.State.TIMED_WAITING
                && Stream.of(thread.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    @ParameterizedTest
    @CsvSource({
        "pool scheduler, true, lock",
        "pool scheduler, true, leader",
        "pool scheduler, false, shedlock",
        "pool executor, true, lock",
        "proxied executor, true, lock",
        "simple scheduler, false, leader",
        "simple executor, true, lock"
    })
    void aJobFinishes(String kind, boolean hasPeriod, String guard) {
        Executor executor = executor(kind, hasPeriod ? LONG_MILLIS : 0);
        application(executor).run(context -> {
            start(context, executor, guard);
            Thread closing = new Thread(context::close);
            closing.start();
            await().until(() -> outcome.isDone() || waitsIn(closing, "awaitJobs"));
            finish.countDown();
            closing.join();
        });
        assertThat(outcome).isCompletedWithValue("finished");
        assertThat(observer.locks().list("")).isEmpty();
    }

    @Test
    void aJobThatTakesItsLockLateStillGetsIt() {
        Executor executor = executor("pool executor", LONG_MILLIS);
        Thread closing = Thread.currentThread();
        finish.countDown();
        application(executor).run(context -> {
            Guarded guarded = context.getBean(Guarded.class);
            executor.execute(() -> {
                await().until(() -> waitsIn(closing, "awaitTerminationIfNecessary"));
                guarded.locked(this::job);
            });
        });
        assertThat(outcome).isCompletedWithValue("finished");
    }

    @Test
    void aJobIsInterruptedAfterThePeriod() {
        ThreadPoolTaskScheduler executor = (ThreadPoolTaskScheduler) executor("pool scheduler", 50);
        // A virtual thread would have another 10 s, which VirtualThreadShutdownTest waits for.
        executor.setVirtualThreads(false);
        application(executor).run(context -> start(context, executor, "lock"));
        assertThat(outcome).isCompletedWithValue("interrupted");
    }

    @Test
    void otherThreadsAreNotAwaited() {
        application(executor("pool scheduler", 0))
                .run(context -> start(context, task -> new Thread(task).start(), "leader"));
        assertThat(outcome).isCompletedWithValue("interrupted");
    }
}
