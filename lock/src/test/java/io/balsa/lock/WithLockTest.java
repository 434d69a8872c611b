package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The details of scoped calls. The contract tests run them on each backend. */
class WithLockTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final LockTimes TIMES = LockTimes.waitAtMost(WAIT);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);
    private final CompletableFuture<HeldLocks> started = new CompletableFuture<>();
    private final CompletableFuture<String> work = new CompletableFuture<>();

    private CompletableFuture<String> start(HeldLocks held) {
        started.complete(held);
        return work;
    }

    @Test
    void mistakesAreExplained() {
        assertThatThrownBy(() -> locks.withLock(List.of(), TIMES, held -> "")).hasMessageContaining("no key");
        assertThatThrownBy(() -> locks.withLock(List.of("a", "b"), TIMES, HeldLocks::token))
                .hasMessageContaining("lease(key).token()");
        assertThatThrownBy(() -> locks.withLock("a", WAIT, held -> held.lease("b")))
                .hasMessageContaining("[a]");
        assertThatThrownBy(() -> locks.withLockAsync("a", WAIT, held -> null).join())
                .hasMessageContaining("must return a future");
        assertThatThrownBy(() -> TIMES.holdAtMost(Duration.ZERO)).hasMessageContaining("must be positive");
        assertThat(locks.metrics().held()).isZero();
    }

    @Test
    void anErrorReleasesTheLock() {
        LockedWork<CompletableFuture<String>, Exception> broken = held -> {
            throw new StackOverflowError();
        };
        assertThatThrownBy(() -> locks.withLock("a", WAIT, broken)).isInstanceOf(StackOverflowError.class);
        assertThatThrownBy(() -> locks.withLockAsync("a", WAIT, broken).join())
                .hasCauseInstanceOf(StackOverflowError.class);
        assertThat(session.released).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReturnedFutureKeepsTheLockUntilItCompletes(boolean fails) {
        session.grantsRenewals();
        CompletableFuture<String> returned = locks.withLock("a", WAIT, this::start);
        assertThat(returned).isNotSameAs(work);
        for (int i = 0; i < 30; i++) {
            time.advanceMillis(1_000);
        }
        assertThat(started.join().isValid()).isTrue();
        assertThat(SelfWaits.certainWait(locks, "a"))
                .as("its thread may wait for it")
                .isEmpty();
        if (fails) {
            work.completeExceptionally(new IllegalStateException());
        } else {
            work.complete("done");
        }
        assertThat(session.released).hasSize(1);
        assertThat(returned.handle((value, failure) -> fails ? failure : value).join())
                .isSameAs(
                        work.handle((value, failure) -> fails ? failure : value).join());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallerThatStopsWaitingLeavesTheLockToTheWork(boolean cancels) {
        CompletableFuture<String> returned = locks.withLock("a", WAIT, this::start);
        if (cancels) {
            returned.cancel(true);
        } else {
            // This is what orTimeout does.
            returned.completeExceptionally(new TimeoutException());
        }
        assertThat(work).isNotDone();
        assertThat(started.join().isValid()).isTrue();
        work.complete("done");
        assertThat(session.released).hasSize(1);
    }

    @Test
    void aCloseFailsOnlyTheCopySoQueuedWorkStillRuns() {
        List<Runnable> queue = new ArrayList<>();
        CompletableFuture<String> returned =
                locks.withLock("a", WAIT, held -> CompletableFuture.supplyAsync(() -> "ran", queue::add));
        CompletableFuture<Void> closed = CompletableFuture.runAsync(
                locks::close, task -> DaemonThreads.create("closer", task).start());
        LockLostException lost = lossOf(returned);
        assertThat(lost.outcome()).isEqualTo(LockLostException.Outcome.RUNNING);
        closed.join();
        queue.forEach(Runnable::run);
        assertThat(lost.whenFinished().join().result()).contains("ran");
    }

    private static LockLostException lossOf(CompletableFuture<?> call) {
        return (LockLostException) call.handle((value, failure) -> failure).join();
    }

    @Test
    void aContinuationOfTheWorksOwnFutureFindsItsKeyFreeAndCausesNoLoss() {
        CompletableFuture<String> returned = locks.withLock("a", WAIT, this::start);
        CompletableFuture<Integer> releasedAtRequest = new CompletableFuture<>();
        session.onNextAcquisition(() -> releasedAtRequest.complete(session.released.size()));
        CompletableFuture<LockLease> next = work.thenApply(result -> locks.acquire("a", WAIT));
        work.complete("done");
        assertThat(releasedAtRequest).isCompletedWithValue(1);
        assertThat(next.join().isValid()).isTrue();
        assertThat(returned).isCompletedWithValue("done");
    }

    private static final class OwnFuture extends CompletableFuture<String> {}

    @Test
    void aFutureThatCantBeCopiedIsReturnedItself() {
        OwnFuture cancelled = locks.withLock("a", WAIT, held -> new OwnFuture());
        assertThat(locks.metrics().held()).isOne();
        cancelled.cancel(false);
        assertThat(locks.metrics().held()).isZero();

        OwnFuture failed = locks.withLock(List.of("a", "b"), TIMES, held -> new OwnFuture());
        // The fake session grants it again.
        locks.acquire("b", WAIT).close();
        assertThat(lossOf(failed).key()).isEqualTo("b");
        await().until(() -> locks.metrics().held() == 0);
    }

    @Test
    void theHandleOfATimerKeepsNoLock() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            // The busy thread keeps the periodic tasks due, so only their type tells that they are periodic.
            timer.execute(work::join);
            List<LockedWork<Future<?>, RuntimeException>> timers = List.of(
                    held -> timer.schedule(() -> {}, 1, TimeUnit.HOURS),
                    held -> timer.scheduleAtFixedRate(() -> {}, 0, 1, TimeUnit.HOURS),
                    held -> timer.scheduleWithFixedDelay(() -> {}, 0, 1, TimeUnit.HOURS));
            for (LockedWork<Future<?>, RuntimeException> each : timers) {
                assertThat(locks.withLock("a", WAIT, each)).isNotDone();
                assertThat(locks.metrics().held()).isZero();
            }
        } finally {
            work.complete("done");
            timer.shutdownNow();
        }
    }

    @Test
    void aWrappedPeriodicTaskKeepsItsLockOnlyForItsFirstRun() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            ScheduledFuture<?> task = timer.scheduleAtFixedRate(work::join, 0, 1, TimeUnit.HOURS);
            locks.withLock(
                    "a",
                    WAIT,
                    held -> Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ScheduledFuture.class},
                            (proxy, method, arguments) -> method.invoke(task, arguments)));
            assertThat(locks.metrics().held()).isOne();
            work.complete("done");
            await().until(() -> locks.metrics().held() == 0);
        } finally {
            work.complete("done");
            timer.shutdownNow();
        }
    }

    @Test
    void tasksThatASchedulerRunsAtOnceKeepTheirLocksWithoutAThreadEach() {
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try {
            int threadsBefore = Thread.activeCount();
            for (int i = 0; i < 100; i++) {
                assertThat(locks.<Future<String>, RuntimeException>withLock(
                                "key-" + i, WAIT, held -> scheduler.submit(work::join)))
                        .isNotDone();
            }
            assertThat(locks.metrics().held()).isEqualTo(100);
            assertThat(Thread.activeCount() - threadsBefore).isLessThan(50);
        } finally {
            work.complete("done");
            scheduler.shutdown();
        }
        await().until(() -> locks.metrics().held() == 0);
    }

    @Test
    void aLazyResultRunsAfterTheRelease() {
        Stream<Boolean> lazy = locks.withLock("a", WAIT, held -> Stream.of(held).map(HeldLocks::isValid));
        assertThat(lazy).containsExactly(false);
    }

    @Test
    void aMinimalStageAndAFutureWithoutCallbacksKeepTheirLocks() {
        FutureTask<String> task = new FutureTask<>(() -> "done");
        for (Object future : List.of(work.minimalCompletionStage(), task)) {
            locks.withLock(future.getClass().getName(), WAIT, held -> future);
        }
        assertThat(locks.metrics().held()).isEqualTo(2);
        work.complete("done");
        assertThat(locks.metrics().held()).isOne();
        task.run();
        await().until(() -> locks.metrics().held() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aContinuationOfAReturnedFutureFindsItsKeysFree(boolean isMinimal) {
        CompletionStage<String> returned =
                locks.withLock(List.of("a", "b"), TIMES, held -> isMinimal ? work.minimalCompletionStage() : work);
        CompletableFuture<Integer> releasedAtRequest = new CompletableFuture<>();
        session.onNextAcquisition(() -> releasedAtRequest.complete(session.released.size()));
        CompletionStage<LockLease> next = returned.thenApply(result -> locks.acquire("b", WAIT));
        work.complete("done");
        assertThat(releasedAtRequest).isCompletedWithValue(2);
        assertThat(next.toCompletableFuture().join().isValid()).isTrue();
    }

    @Test
    void aRequestReleasesNoLockOfRunningWork() {
        CompletableFuture<String> returned = locks.withLock("a", WAIT, this::start);
        session.holdsAcquisitionsBack();
        assertThat(locks.acquireAsync("a", WAIT, WAIT)).isNotDone();
        assertThat(session.released).isEmpty();
        assertThat(returned).isNotDone();
    }

    @Test
    void aCompleteFutureKeepsNoLock() {
        for (Object future :
                List.of(CompletableFuture.completedFuture(""), CompletableFuture.failedStage(new Error()))) {
            locks.withLock("a", WAIT, held -> future);
            assertThat(locks.metrics().held()).isZero();
        }
    }

    @Test
    void aLossFailsAReturnedFuture() {
        CompletableFuture<String> returned = locks.withLock(List.of("a", "b"), TIMES, this::start);
        // The fake session grants it again.
        locks.acquire("b", WAIT).close();
        assertThatThrownBy(returned::join)
                .hasCauseInstanceOf(LockLostException.class)
                .hasMessageContaining("'b'");
        assertThat(started.join().lease("a").isValid()).isTrue();
        assertThat(work.complete("done"))
                .as("the work's own future was left alone")
                .isTrue();
        await().until(() -> locks.metrics().held() == 0);
    }

    @Test
    void afterALossTheOtherKeysAreHeldUntilTheWorkHasFinished() {
        CompletableFuture<String> call = locks.withLockAsync(List.of("b", "a"), TIMES, this::start);
        HeldLocks held = started.join();
        assertThat(held.lease("a").token())
                .as("sorted")
                .isLessThan(held.lease("b").token());
        // The fake session grants it again.
        locks.acquire("b", WAIT).close();
        assertThatThrownBy(call::join)
                .hasCauseInstanceOf(LockLostException.class)
                .hasMessageContaining("'b'");
        assertThat(held.isValid()).isFalse();
        assertThat(held.lease("a").isValid()).isTrue();
        work.complete("done");
        await().until(() -> locks.metrics().held() == 0);
    }

    @Test
    void aNestedCallDoesNotSwallowTheInterruptOfTheOuterOne() {
        assertThatThrownBy(() -> locks.withLock("outer", WAIT, outer -> {
                    assertThatThrownBy(() -> locks.withLock("inner", WAIT, inner -> {
                                time.advanceMillis(10_000);
                                return null;
                            }))
                            .isInstanceOf(LockLostException.class);
                    assertThat(Thread.currentThread().isInterrupted()).isTrue();
                    return null;
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(session.releasedInBackground)
                .as("the cluster may still hold both")
                .hasSize(2);
    }

    @Test
    void workThatHangsLosesItsLockAfterTheMaximumHoldTime() {
        CompletableFuture<String> call =
                locks.withLockAsync(List.of("a"), TIMES.holdAtMost(Duration.ofMillis(100)), this::start);
        assertThatThrownBy(call::join).hasMessageContaining("maximum hold time");
        await().until(() -> locks.metrics().held() == 0);
        assertEnds(0, 1);
    }

    @Test
    void eachKeyOfWorkThatOutlastsTheMaximumHoldTimeCountsAsLost() {
        locks.withLock("a", WAIT, held -> "in time");
        assertThatThrownBy(() ->
                        locks.withLock(List.of("a", "b"), TIMES.holdAtMost(Duration.ofMillis(10)), held -> work.get()))
                .isInstanceOf(LockLostException.class);
        await().until(() -> locks.metrics().held() == 0);
        assertEnds(1, 2);
    }

    @Test
    void aCloseCountsTheLockOfRunningWorkAsLostAndAPlainLeaseAsReleased() {
        locks.acquire("plain", WAIT);
        assertThatThrownBy(() -> locks.withLock("a", WAIT, held -> {
                    locks.close();
                    return "late";
                }))
                .isInstanceOf(LockLostException.class);
        assertEnds(1, 1);
    }

    @Test
    void aLossThatOnlyTheWorkHasNoticedCounts() {
        assertThatThrownBy(() -> locks.withLock("a", WAIT, held -> {
                    session.remaining(Duration.ZERO);
                    return "late";
                }))
                .isInstanceOf(LockLostException.class);
        assertEnds(0, 1);
    }

    private void assertEnds(long released, long lost) {
        assertThat(locks.metrics().released()).as("released").isEqualTo(released);
        assertThat(locks.metrics().lost()).as("lost").isEqualTo(lost);
    }

    @Test
    void theLeasesOfAnotherImplementationAreRenewedToo() throws Exception {
        CompletableFuture<Boolean> renewed = new CompletableFuture<>();
        LockLease lease = locks.acquire("a", WAIT);
        Object foreign = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LockLease.class},
                (proxy, method, arguments) -> method.getName().equals("renewAsync")
                        ? CompletableFuture.completedFuture(renewed.complete(true))
                        : method.invoke(lease, arguments));
        DistributedLock other = (DistributedLock) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DistributedLock.class},
                (proxy, method, arguments) -> method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : Optional.of(foreign));
        other.withLock(
                List.of("a"),
                TIMES.withTtl(Duration.ofMillis(30)),
                held -> renewed.get(WAIT.toSeconds(), TimeUnit.SECONDS));
        assertThat(session.released).hasSize(1);
    }
}
