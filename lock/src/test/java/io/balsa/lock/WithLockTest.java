package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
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
        assertThat(returned).isSameAs(work);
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
    }

    @Test
    void soDoAMinimalStageAndAFutureWithoutCallbacks() {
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
