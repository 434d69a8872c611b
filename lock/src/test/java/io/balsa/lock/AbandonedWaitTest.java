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
        CAMPAIGN;

        CompletableFuture<?> waiting(FakeSession session, LeasingLock locks, LeaseTimer time) {
            session.holdsAcquisitionsBack();
            return switch (this) {
                case ACQUIRE -> locks.acquireAsync("orders", TTL, TTL);
                case TRY_ACQUIRE -> locks.tryAcquireAsync("orders", TTL, TTL);
                case CAMPAIGN -> new LeaderElection(session, "orders", "one", TTL, Optional.of(time)).campaign();
            };
        }
    }

    private CompletableFuture<?> waiting(Source source) {
        return source.waiting(session, locks, time);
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

    /** A campaign lasts until it is cancelled. */
    private static Stream<Arguments> bareGet(String name, Consumer<CompletableFuture<?>> use) {
        return Stream.of(Source.values()).map(source -> Arguments.of(name, source, source != Source.CAMPAIGN, use));
    }

    static Stream<Arguments> uses() {
        return Stream.of(
                        use("orTimeout", true, future -> work(future)
                                .orTimeout(1, TimeUnit.MILLISECONDS)
                                .exceptionally(failure -> "")
                                .join()),
                        use("cancelled chain", true, future -> work(future).cancel(true)),
                        use("cancelled long chain", false, future -> work(work(future))
                                .whenComplete((value, failure) -> {})
                                .cancel(true)),
                        use("cancelled copy", true, future -> future.copy().cancel(true)),
                        use("fallback value", true, future -> work(future).complete("")),
                        bareGet("get", AbandonedWaitTest::timeOut),
                        bareGet("get of a copy", future -> timeOut(future.copy())),
                        bareGet("get with a fallback", future -> timeOut(future.exceptionally(failure -> null))),
                        use("get of a chain", false, future -> timeOut(work(future))),
                        use(
                                "get of a long chain",
                                false,
                                future -> timeOut(work(future.copy()).copy())),
                        use("get of thenRun", false, future -> timeOut(future.thenRun(() -> {}))),
                        bareGet("interrupted get", future -> {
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
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CAMPAIGN")
    void aCallerThatReturnsGetsANewGrant(Source source) {
        CompletableFuture<?> future = waiting(source);
        timeOut(future);
        session.grantHeldBack();
        assertThat(future).succeedsWithin(TestTimeouts.DEFAULT);
        assertThat(session.acquisitions()).isEqualTo(2);
        assertThat(session.released).hasSize(1);
    }

    @Test
    void aCampaignWinsAfterAGetHasTimedOut() {
        CompletableFuture<?> future = waiting(Source.CAMPAIGN);
        timeOut(future);
        session.grantHeldBack();
        assertThat(((LockLease) future.getNow(null)).isValid()).isTrue();
        assertThat(session.acquisitions()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void aCallerThatPollsWithGetNowGetsItsGrant(Source source) {
        CompletableFuture<?> future = waiting(source);
        timeOut(future);
        assertThat(future.getNow(null)).isNull();
        session.grantHeldBack();
        await().pollDelay(Duration.ZERO).until(() -> future.getNow(null) != null);
        assertThat(session.released).hasSize(session.acquisitions() - 1);
    }

    @Test
    void aCallerThatPollsWithIsDoneHasAGracePeriod() {
        LeaseFuture<String> future = new LeaseFuture<>();
        timeOut(future);
        assertThat(future.isDone()).isFalse();
        CompletableFuture<Thread> releaser = new CompletableFuture<>();
        future.offer("orders", () -> {}, () -> releaser.complete(Thread.currentThread()), () -> {});
        assertThat(releaser)
                .succeedsWithin(TestTimeouts.DEFAULT)
                .as("released by the timer, not at once")
                .isNotSameAs(Thread.currentThread());
    }

    @Test
    void workThatNeedsTwoLocksRunsAfterAGetHasTimedOut() {
        session.holdsAcquisitionsBack();
        List<Boolean> validity = new ArrayList<>();
        timeOut(locks.acquireAsync("a", TTL, TTL).thenCombine(locks.acquireAsync("b", TTL, TTL), (a, b) -> {
            try (a;
                    b) {
                return validity.add(a.isValid() && b.isValid());
            }
        }));
        session.grantHeldBack();
        assertThat(validity).containsExactly(true);
        assertThat(session.released).hasSize(2);
    }

    @Test
    void aCallerThatPollsGetsALeaseThatItCanRelease() {
        CompletableFuture<?> future = waiting(Source.ACQUIRE);
        timeOut(future);
        session.grantHeldBack();
        await().pollInSameThread().until(future::isDone);
        assertThat(((LockLease) future.join()).isValid()).isTrue();
        assertThat(((LockLease) future.join()).release()).isTrue();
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
