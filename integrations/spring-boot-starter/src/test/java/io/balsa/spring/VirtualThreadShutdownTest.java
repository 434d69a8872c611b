package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.spring.integration.BalsaIntegrationAutoConfiguration;
import io.balsa.spring.integration.BalsaLockRegistry;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.Term;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;

/** At a shutdown, a virtual thread has time to finish under its lock before it is interrupted. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class VirtualThreadShutdownTest extends OneNodeTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CountDownLatch finish = new CountDownLatch(1);
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    static class Guarded {
        @BalsaLock(value = "job", waitAtMost = "1h")
        public void locked(Runnable job) {
            job.run();
        }

        @LeaderOnly("job-leader")
        public void leading(Runnable job) {
            job.run();
        }

        @LeaderOnly("job-leader")
        public CompletableFuture<Void> leadingFuture(Runnable job) {
            job.run();
            return CompletableFuture.completedFuture(null);
        }
    }

    private static ApplicationContextRunner application() {
        return TestApplications.plain()
                .withConfiguration(AutoConfigurations.of(
                        BalsaShedLockAutoConfiguration.class, BalsaIntegrationAutoConfiguration.class))
                .withPropertyValues("balsa.mode=client", "balsa.nodes=" + node.clientAddress())
                .withBean(Guarded.class);
    }

    private static String keyOf(String guard) {
        return switch (guard) {
            case "leader", "leader's future" -> "job-leader";
            case "shedlock" -> "shedlock/job";
            case "registry" -> "integration/job";
            default -> "job";
        };
    }

    private void job(String guard) {
        started.complete(null);
        String end = "finished";
        try {
            finish.await();
        } catch (InterruptedException _) {
            end = "interrupted";
        }
        boolean isHeld = observer.locks().showAsync(keyOf(guard)).join().isHeld();
        outcome.complete(end + (isHeld ? " under its lock" : " without its lock"));
    }

    private static void run(ApplicationContext context, String guard, Runnable job) {
        Guarded guarded = context.getBean(Guarded.class);
        switch (guard) {
            case "lock" -> guarded.locked(job);
            case "leader" -> guarded.leading(job);
            case "leader's future" -> guarded.leadingFuture(job).join();
            case "withLock" ->
                context.getBean(DistributedLock.class).withLock("job", HOUR, _ -> {
                    job.run();
                    return null;
                });
            case "registry" -> {
                Lock lock = context.getBean(BalsaLockRegistry.class).obtain("job");
                lock.lock();
                try {
                    job.run();
                } finally {
                    lock.unlock();
                }
            }
            default ->
                new DefaultLockingTaskExecutor(context.getBean(LockProvider.class))
                        .executeWithLock(job, new LockConfiguration(ClockProvider.now(), "job", HOUR, Duration.ZERO));
        }
    }

    /** The tests check the outcome of the job, not the exception of its call. */
    private static void startVirtual(Runnable call) {
        var _ = CompletableFuture.runAsync(call, Thread::startVirtualThread);
    }

    private void startJob(ApplicationContext context, String guard) {
        await().until(() -> context.getBean(Elections.class).join("job-leader").term() != null);
        startVirtual(() -> run(context, guard, () -> job(guard)));
        started.join();
    }

    /** Returns the closing thread, once it waits for the job. */
    private Thread beginClose(ConfigurableApplicationContext context, String guard) {
        Thread closing = Thread.ofPlatform().start(context::close);
        String waiter =
                switch (guard) {
                    case "lock" -> "LockedCalls";
                    case "leader", "leader's future" -> "LeaderElection";
                    case "withLock" -> "LeasingLock";
                    default -> "LockingThreads";
                };
        await().until(() -> outcome.isDone()
                || (closing.getState() == Thread.State.TIMED_WAITING
                        && Stream.of(closing.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().endsWith(waiter))));
        return closing;
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "withLock", "leader", "leader's future", "shedlock", "registry"})
    void aJobFinishesWithoutAnInterrupt(String guard) {
        application().run(context -> {
            startJob(context, guard);
            Thread closing = beginClose(context, guard);
            finish.countDown();
            closing.join();
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
        assertThat(observer.locks().list("")).isEmpty();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"lock", "leader", "shedlock"})
    void aJobThatOnlyWaitsIsInterruptedInTheEnd(String guard) {
        application().run(context -> {
            startJob(context, guard);
            beginClose(context, guard).join();
        });
        assertThat(outcome).isCompletedWithValue("interrupted under its lock");
    }

    @Test
    void aWorkerThatWasNotInterruptedGetsNoFurtherLockOfTheRegistry() {
        application().run(context -> {
            BalsaLockRegistry registry = context.getBean(BalsaLockRegistry.class);
            CompletableFuture<Throwable> nextRound = CompletableFuture.supplyAsync(
                    () -> {
                        run(context, "registry", () -> {
                            job("registry");
                            // The shutdown still waits for this thread, so nested locks are safe.
                            Stream.of("first", "second").map(registry::obtain).forEach(nested -> {
                                assertThat(nested.tryLock()).isTrue();
                                nested.unlock();
                            });
                        });
                        return catchThrowable(registry.obtain("job")::lock);
                    },
                    Thread::startVirtualThread);
            started.join();
            Thread closing = Thread.ofPlatform().start(registry::stop);
            await().until(() -> !registry.isRunning());
            finish.countDown();
            closing.join();
            assertThat(nextRound.join())
                    .isInstanceOf(CannotAcquireLockException.class)
                    .hasMessageContaining("shutting down");
            // A destroy method may still need a lock.
            run(context, "registry", () -> {});
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
    }

    @Tag("full")
    @Test
    void aJobThatBeginsWhileTheShutdownWaitsForAnotherHasItsOwnGracePeriod() {
        application().run(context -> {
            CompletableFuture<Void> begun = new CompletableFuture<>();
            CompletableFuture<Throwable> interrupt = new CompletableFuture<>();
            startVirtual(() -> run(context, "lock", () -> {
                begun.complete(null);
                interrupt.complete(catchThrowable(new CountDownLatch(1)::await));
                started.join();
            }));
            begun.join();
            BalsaLockRegistry registry = context.getBean(BalsaLockRegistry.class);
            Lock lock = registry.obtain("job");
            Thread closing = beginClose(context, "lock");
            interrupt.join();
            assertThat(registry.isRunning()).isTrue();
            startVirtual(() -> {
                lock.lock();
                try {
                    job("registry");
                } finally {
                    lock.unlock();
                }
            });
            await().until(() -> !registry.isRunning());
            finish.countDown();
            closing.join();
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
    }

    @Test
    void theGracePeriodsOfALockAndALeadershipOverlap() {
        application().run(context -> {
            startJob(context, "lock");
            Term term = context.getBean(Elections.class).join("job-leader").term();
            Thread closing = beginClose(context, "lock");
            assertThat(term.isOver()).isTrue();
            finish.countDown();
            closing.join();
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
    }

    /** Starts work that lasts until the job has an outcome. */
    private HeldLocks startWithLock(DistributedLock locks, String key, Executor caller) {
        CompletableFuture<HeldLocks> begun = new CompletableFuture<>();
        Runnable call = () -> locks.withLock(key, HOUR, held -> {
            begun.complete(held);
            return outcome.join();
        });
        var _ = CompletableFuture.runAsync(call, caller);
        return begun.join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "leader", "shedlock", "registry"})
    void theGracePeriodOfWithLockBeginsWithThatOfOtherWork(String guard) {
        application().run(context -> {
            DistributedLock locks = context.getBean(DistributedLock.class);
            DistributedLock ofSession = NativeLock.on(context.getBean(Session.class));
            Executor virtual = Thread::startVirtualThread;
            startJob(context, guard);
            List<HeldLocks> stopped =
                    List.of(startWithLock(locks, "bean", virtual), startWithLock(ofSession, "session", virtual));
            List<HeldLocks> spared = List.of(
                    startWithLock(locks, "platform", Thread.ofPlatform()::start),
                    startWithLock(NativeLock.on(observer), "foreign", virtual),
                    startWithLock(locks, "nested", work -> startVirtual(() -> run(context, "leader", work))));

            Thread closing = Thread.ofPlatform().start(context::close);
            await().until(() -> Stream.of(closing.getStackTrace())
                            .noneMatch(frame -> frame.getClassName().endsWith("AwaitedJobs"))
                    && stopped.stream().noneMatch(HeldLocks::isValid));
            try {
                assertThat(spared).allMatch(HeldLocks::isValid);
                assertThat(observer.locks().show("bean").isHeld()).isTrue();
                assertThat(locks.withLock("destroy method", HOUR, HeldLocks::isValid))
                        .isTrue();
            } finally {
                finish.countDown();
                closing.join();
            }
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
        await().until(() -> observer.locks().list("").isEmpty());
    }

    @Tag("full")
    @Test
    void withLockIsInterruptedWhileTheShutdownStillWaitsForOtherWork() {
        application().run(context -> {
            DistributedLock locks = context.getBean(DistributedLock.class);
            CompletableFuture<Void> begun = new CompletableFuture<>();
            CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
            startJob(context, "withLock");
            startVirtual(() -> run(context, "registry", () -> {
                begun.complete(null);
                outcome.join();
                // This would fail if the locks were closed already.
                wasHeld.complete(locks.isLockedAsync(keyOf("registry")).join());
            }));
            begun.join();
            context.close();
            assertThat(wasHeld).isCompletedWithValue(true);
        });
        assertThat(outcome).isCompletedWithValue("interrupted under its lock");
    }

    @Test
    void aLossDuringTheGracePeriodInterruptsAtOnce() {
        application().run(context -> {
            CompletableFuture<LockLease> lease = new CompletableFuture<>();
            startVirtual(() -> run(context, "lock", () -> {
                lease.complete(CurrentLock.lease());
                job("lock");
            }));
            // This holder's grace period is the same, so it shows whether the other one has waited for its end.
            CompletableFuture<Void> begun = new CompletableFuture<>();
            CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
            await().until(() ->
                    context.getBean(Elections.class).join("job-leader").term() != null);
            Thread.startVirtualThread(() -> run(context, "leader", () -> {
                begun.complete(null);
                outcome.join();
                wasInterrupted.complete(Thread.currentThread().isInterrupted());
            }));
            CompletableFuture.allOf(started, begun).join();
            Thread closing = beginClose(context, "lock");
            observer.locks().release(LockId.parse(lease.join().id()));
            assertThat(lease.join().renew(HOUR)).isFalse();
            closing.join();
            assertThat(wasInterrupted).isCompletedWithValue(false);
        });
        assertThat(outcome).isCompletedWithValue("interrupted without its lock");
    }

    @Test
    void aCallThatStillWaitsForItsLockFailsWhileTheHolderFinishes() {
        application().run(context -> {
            CompletableFuture<Throwable> waiting = started.thenApplyAsync(
                    _ -> catchThrowable(() -> run(context, "lock", () -> {})), Thread::startVirtualThread);
            startJob(context, "lock");
            await().until(() -> observer.locks().show("job").waiterCount() == 1);
            Thread closing = beginClose(context, "lock");
            assertThat(waiting.join()).isInstanceOf(NotAppliedException.class);
            finish.countDown();
            closing.join();
        });
        assertThat(outcome).isCompletedWithValue("finished under its lock");
    }
}
