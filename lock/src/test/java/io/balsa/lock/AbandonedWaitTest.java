package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A grant is released if no code will receive it, and only then. */
@SuppressWarnings("FutureReturnValueIgnored")
class AbandonedWaitTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.renewing(), time);

    enum Source {
        ACQUIRE,
        TRY_ACQUIRE,
        CAMPAIGN,
        MUTEX
    }

    private CompletableFuture<?> waiting(Source source) {
        session.holdsAcquisitionsBack();
        return switch (source) {
            case ACQUIRE -> locks.acquireAsync("orders", TTL, TTL);
            case TRY_ACQUIRE -> locks.tryAcquireAsync("orders", TTL, TTL);
            case CAMPAIGN -> new LeaderElection(session, "orders", "one", TTL, Optional.of(time)).campaign();
            case MUTEX -> new ReentrantMutex(locks, "orders").tryAcquireAsync(TTL, TTL);
        };
    }

    private static void timeOut(CompletableFuture<?> future) {
        assertThatThrownBy(() -> future.get(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    private static CompletableFuture<Object> work(CompletableFuture<?> future) {
        return future.thenCompose(CompletableFuture::completedFuture);
    }

    private static Stream<Arguments> use(String name, boolean isReleased, Consumer<CompletableFuture<?>> use) {
        return Stream.of(Source.values()).map(source -> Arguments.of(name, source, isReleased, use));
    }

    static Stream<Arguments> uses() {
        return Stream.of(
                        use("orTimeout", true, future -> work(future)
                                .orTimeout(1, TimeUnit.MILLISECONDS)
                                .exceptionally(failure -> "")
                                .join()),
                        use("cancelled chain", true, future -> work(future).cancel(true)),
                        use("cancelled long chain", true, future -> work(work(future))
                                .whenComplete((value, failure) -> {})
                                .cancel(true)),
                        use("cancelled copy", true, future -> future.copy().cancel(true)),
                        use("fallback value", true, future -> work(future).complete("")),
                        use("get", true, AbandonedWaitTest::timeOut),
                        use("get of a copy", true, future -> timeOut(future.copy())),
                        use("get with a fallback", true, future -> timeOut(future.exceptionally(failure -> null))),
                        use("get of a chain", false, future -> timeOut(work(future))),
                        use(
                                "get of a long chain",
                                false,
                                future -> timeOut(work(future.copy()).copy())),
                        use("get of thenRun", false, future -> timeOut(future.thenRun(() -> {}))),
                        use("interrupted get", true, future -> {
                            Thread.currentThread().interrupt();
                            assertThatThrownBy(future::get).isInstanceOf(InterruptedException.class);
                        }),
                        use("untouched", false, future -> {}),
                        use("polled", false, future -> assertThat(future.isDone())
                                .isFalse()),
                        use("chain", false, AbandonedWaitTest::work),
                        use("one of two chains cancelled", false, future -> {
                            work(future);
                            work(future).cancel(true);
                        }),
                        use("chain after get", false, future -> {
                            timeOut(future);
                            work(future);
                        }),
                        use("allOf after get", false, future -> {
                            timeOut(future);
                            CompletableFuture.allOf(future);
                        }))
                .flatMap(Function.identity());
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("uses")
    void onlyAnUnwantedGrantIsReleased(
            String name, Source source, boolean isReleased, Consumer<CompletableFuture<?>> use) {
        use.accept(waiting(source));
        session.grantHeldBack();
        assertThat(session.released).as(name).hasSize(isReleased ? 1 : 0);
    }

    @ParameterizedTest
    @EnumSource
    void aCallerThatReturnsGetsANewGrant(Source source) {
        CompletableFuture<?> future = waiting(source);
        timeOut(future);
        session.grantHeldBack();
        assertThat(future).succeedsWithin(TestTimeouts.DEFAULT);
        assertThat(session.acquisitions()).isEqualTo(2);
        assertThat(session.released).hasSize(1);
    }

    @Test
    @SuppressWarnings("deprecation")
    void aCallerThatPollsGetsALeaseThatItCanReleaseByKey() {
        CompletableFuture<?> future = waiting(Source.ACQUIRE);
        timeOut(future);
        session.grantHeldBack();
        await().pollInSameThread().until(future::isDone);
        assertThat(((LockLease) future.join()).isValid()).isTrue();
        assertThat(locks.release("orders")).isTrue();
    }

    @Test
    void aTimeoutDuringTheDeliveryDoesNotSkipTheReceiver() {
        List<Runnable> queued = new ArrayList<>();
        List<Object> received = new ArrayList<>();
        CompletableFuture<?> future = waiting(Source.ACQUIRE);
        future.thenAccept(lease -> received.add("cancelled in time")).cancel(true);
        CompletableFuture<Void> chain = future.thenAcceptAsync(received::add, queued::add);
        session.grantHeldBack();
        chain.cancel(true);
        queued.forEach(Runnable::run);
        assertThat(received).singleElement().isInstanceOf(LockLease.class);
    }
}
