package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.NotedReactiveTransactions;
import io.balsa.spring.ReactiveCurrentLock;
import io.balsa.spring.TestApplications;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The subscriber of a method with {@link BalsaLock} cancels, as WebFlux does when its client has left. */
@Timeout(TestTimeouts.TEST_SECONDS)
class CancelledMonoTest {
    private static AnnotationConfigApplicationContext application;
    private static DistributedLock locks;
    private static Guarded guarded;

    private final CompletableFuture<LockLease> begun = new CompletableFuture<>();
    private final CompletableFuture<String> result = new CompletableFuture<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    private final Mono<String> work = ReactiveCurrentLock.lease().flatMap(lease -> Mono.fromFuture(result, true)
            .doOnCancel(() -> cancelled.complete(null))
            .doOnRequest(_ -> begun.complete(lease)));

    @EnableTransactionManagement
    static class Guarded {
        @BalsaLock(value = "a", ttl = "1h", waitAtMost = "1h")
        public <T> Mono<T> mono(Mono<T> work) {
            return work;
        }

        @BalsaLock(value = "a", ttl = "1h")
        @Transactional
        public <T> Mono<T> transactional(Mono<T> work) {
            return work;
        }

        @BalsaLock(value = "outer", ttl = "2s")
        public <T> Mono<T> brief(Mono<T> work) {
            return work;
        }

        @BalsaLock(value = "outer", ttl = "1h")
        public <T> Flux<T> flux(Mono<T> work) {
            return work.flux();
        }

        @LeaderOnly("jobs")
        public <T> Mono<T> leading(Mono<T> work) {
            return work;
        }
    }

    @BeforeAll
    static void start() {
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestApplications.of(1).properties(1)).applyTo(application);
        application.register(Guarded.class, BalsaAutoConfiguration.class);
        application.registerBean(
                NotedReactiveTransactions.class,
                () -> new NotedReactiveTransactions(() -> locks.metrics().held() == 1));
        application.refresh();
        locks = application.getBean(DistributedLock.class);
        guarded = application.getBean(Guarded.class);
        await().until(() -> application.getBean(Elections.class).join("jobs").term() != null);
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @AfterEach
    void nothingIsLeft() {
        await().until(() -> !locks.isLocked("a") && !locks.isLocked("outer"));
    }

    private void cancelOnceBegun(Flux<?> call) {
        Disposable subscription = call.subscribe();
        begun.join();
        subscription.dispose();
    }

    private static void lose(LockLease lease) {
        application.getBean(Session.class).locks().release(LockId.parse(lease.id()));
        assertThat(lease.renew(Duration.ofHours(1))).isFalse();
    }

    @Test
    void ofTwoDepositsNoneIsLost() {
        AtomicInteger balance = new AtomicInteger();
        Mono<Integer> deposit = Mono.fromCallable(() -> {
                    int read = balance.get();
                    if (begun.complete(null)) {
                        result.join();
                    }
                    balance.set(read + 1);
                    return read + 1;
                })
                .subscribeOn(Schedulers.boundedElastic());
        cancelOnceBegun(guarded.mono(deposit).flux());
        CompletableFuture<Integer> second = guarded.mono(deposit).toFuture();
        await().until(() -> second.isDone() || locks.describe("a").waiters().size() == 1);
        result.complete("written");
        assertThat(second.join()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"value", "empty", "failure", "inside a Flux"})
    void itGoesOnUnderItsLock(String kind) {
        cancelOnceBegun(
                kind.startsWith("inside")
                        ? guarded.flux(guarded.mono(work))
                        : guarded.mono(work).flux());
        assertThat(locks.isLocked("a")).isTrue();
        assertThat(cancelled).isNotDone();
        if (kind.equals("failure")) {
            result.completeExceptionally(new IOException("on purpose"));
        } else {
            result.complete(kind.equals("empty") ? null : "done");
        }
    }

    @Test
    void itsOwnTransactionCommitsUnderTheLock() {
        NotedReactiveTransactions transactions = application.getBean(NotedReactiveTransactions.class);
        cancelOnceBegun(guarded.transactional(work).flux());
        result.complete("done");
        await().until(() -> !locks.isLocked("a"));
        assertThat(transactions.commits).containsExactly(true);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterOneTtlItIsCancelledWithTheCallsInsideIt(boolean isNested) {
        cancelOnceBegun(guarded.brief(isNested ? guarded.mono(work) : work).flux());
        assertThat(cancelled).succeedsWithin(TestTimeouts.DEFAULT);
    }

    @Test
    void aLossStillCancelsIt() {
        cancelOnceBegun(guarded.mono(work).flux());
        lose(begun.join());
        assertThat(cancelled).succeedsWithin(TestTimeouts.DEFAULT);
    }

    @Test
    void soDoesTheLossOfItsCaller() {
        CompletableFuture<LockLease> outer = new CompletableFuture<>();
        CompletableFuture<String> call = guarded.flux(
                        ReactiveCurrentLock.lease().doOnNext(outer::complete).then(guarded.mono(work)))
                .single()
                .toFuture();
        begun.join();
        lose(outer.join());
        assertThat(cancelled).succeedsWithin(TestTimeouts.DEFAULT);
        assertThat(call).failsWithin(TestTimeouts.DEFAULT);
    }

    @Test
    void soDoesAShutdown() {
        LockedCalls calls = application.getBean(LockedCalls.class);
        cancelOnceBegun(guarded.mono(work).flux());
        calls.stop();
        calls.start();
        assertThat(cancelled).succeedsWithin(TestTimeouts.DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"caller's transaction", "Flux", "leader", "leader and lock"})
    void otherWorkIsCancelledAtOnce(String kind) {
        cancelOnceBegun(
                switch (kind) {
                    case "Flux" -> guarded.flux(work);
                    case "leader" -> guarded.leading(work).flux();
                    case "leader and lock" ->
                        guarded.leading(guarded.mono(work)).flux();
                    default ->
                        TransactionalOperator.create(new NotedReactiveTransactions(() -> true))
                                .transactional(guarded.mono(work).flux());
                });
        assertThat(cancelled).succeedsWithin(TestTimeouts.DEFAULT);
    }
}
