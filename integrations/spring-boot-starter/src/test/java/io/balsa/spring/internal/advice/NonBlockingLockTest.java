package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.NotedTransactions;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.ReactiveCurrentLock;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.LockId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Subscription;
import org.slf4j.MDC;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** {@link BalsaLock} on methods that return futures and publishers. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@OnBothKindsOfThread
class NonBlockingLockTest extends OneNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final ThreadLocal<String> USER = new ThreadLocal<>();
    private static final TaskDecorator PASS_USER = task -> {
        String user = USER.get();
        return () -> {
            USER.set(user);
            try {
                task.run();
            } finally {
                USER.remove();
            }
        };
    };

    private static DistributedLock locks;

    private final LockedCalls calls = new LockedCalls(List.of(PASS_USER));
    private final Work work = guarded(new Work(), new AdviceProperties(null, false, true, Duration.ofSeconds(10)));

    /** Each method runs the code that the test gives it. */
    static class Work {
        @BalsaLock(value = "a", waitAtMost = "1h", ttl = "1h")
        <T> CompletableFuture<T> future(Supplier<CompletableFuture<T>> body) {
            return body.get();
        }

        @BalsaLock(value = "a", waitAtMost = "1h", ttl = "1h")
        <T> Mono<T> mono(Supplier<Mono<T>> body) {
            return body.get();
        }

        @BalsaLock(value = "a", waitAtMost = "1h", ttl = "1h")
        <T> Flux<T> flux(Supplier<Flux<T>> body) {
            return body.get();
        }

        @BalsaLock(value = "a", waitAtMost = "0s")
        Mono<Long> token() {
            return ReactiveCurrentLock.lease().map(LockLease::token);
        }

        @BalsaLock(value = "a", waitAtMost = "0s")
        CompletableFuture<Long> futureToken() {
            return CompletableFuture.completedFuture(CurrentLock.lease().token());
        }

        @BalsaLock(value = "b", waitAtMost = "1h")
        <T> CompletableFuture<T> other(Supplier<CompletableFuture<T>> body) {
            return body.get();
        }

        @BalsaLock(value = "a", waitAtMost = "0s", ifHeld = BalsaLock.IfHeld.SKIP)
        Mono<String> monoIfFree() {
            return Mono.just("ran");
        }

        @BalsaLock(value = "a", waitAtMost = "0s", ifHeld = BalsaLock.IfHeld.SKIP)
        CompletableFuture<Optional<String>> futureIfFree() {
            return CompletableFuture.completedFuture(Optional.of("ran"));
        }

        @BalsaLock("a")
        Flow.Publisher<String> ofAnotherLibrary() {
            return JdkFlowAdapter.publisherToFlowPublisher(
                    Mono.just(CurrentLock.lease().key()));
        }

        @BalsaLock(value = "a", ttl = "1s")
        Flux<Integer> endless() {
            return Flux.range(0, Integer.MAX_VALUE);
        }

        @Async
        @BalsaLock("a")
        CompletableFuture<Thread> onExecutor() {
            return CompletableFuture.completedFuture(Thread.currentThread());
        }
    }

    @BeforeAll
    static void start() {
        locks = NativeLock.on(observer, LockOptions.renewing());
    }

    @AfterAll
    static void stop() {
        locks.close();
    }

    @AfterEach
    void nothingIsLeft() throws InterruptedException {
        assertThat(calls.works().awaitEnd(PATIENCE.toNanos())).isTrue();
        await().until(() -> !locks.isLocked("a"));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE);
    }

    @SuppressWarnings("unchecked")
    private <T> T guarded(T bean, AdviceProperties properties) {
        LockGuardedMethods methods = new LockGuardedMethods(new DefaultListableBeanFactory());
        GuardPostProcessor<LockGuard> processor = new GuardPostProcessor<>(
                "@BalsaLock",
                methods,
                new LockInterceptor(methods, () -> locks, () -> calls, properties),
                guard -> {},
                properties,
                0);
        processor.setBeanFactory(new DefaultListableBeanFactory());
        return (T) processor.postProcessAfterInitialization(bean, "bean");
    }

    private static LockLease holdElsewhere() {
        return locks.acquire("a", Duration.ofHours(1), PATIENCE);
    }

    private static void awaitWaiters(int count) {
        await().until(() -> locks.describe("a").waiters().size() == count);
    }

    /** The renewal lets the holder notice it at once. */
    private static void takeAway(LockLease lease) {
        observer.locks().release(LockId.parse(lease.id()));
        assertThat(lease.renew(Duration.ofHours(1))).isFalse();
    }

    private static void assertFails(CompletableFuture<?> result, Class<? extends Throwable> type) {
        assertThat(result.handle((value, failure) -> failure))
                .succeedsWithin(PATIENCE)
                .isInstanceOf(type);
    }

    @Test
    void callersDoNotWaitForTheLockAndRunOneAtATime() {
        AtomicInteger inside = new AtomicInteger();
        Supplier<Mono<Integer>> body = () -> {
            int count = inside.incrementAndGet();
            return Mono.fromCallable(() -> Math.max(count, inside.getAndDecrement()))
                    .subscribeOn(Schedulers.parallel());
        };
        LockLease held = holdElsewhere();
        List<CompletableFuture<Integer>> results = IntStream.range(0, 30)
                .mapToObj(i -> switch (i % 3) {
                    case 0 -> work.future(() -> body.get().toFuture());
                    case 1 -> work.mono(body).toFuture();
                    default -> work.flux(() -> body.get().flux()).single().toFuture();
                })
                .toList();
        awaitWaiters(30);
        assertThat(results).noneMatch(CompletableFuture::isDone);
        held.close();
        assertThat(results).extracting(CompletableFuture::join).containsOnly(1);
    }

    @Test
    void eachSubscriptionHasItsOwnLockWhichIsFreeBeforeTheResult() {
        Mono<Long> token = work.token();
        assertThat(locks.isLocked("a")).as("before a subscription").isFalse();
        assertThat(token.repeat(19).collectList().block())
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSize(20);
        assertThat(work.futureToken().thenCompose(first -> work.futureToken().thenApply(second -> second > first)))
                .succeedsWithin(PATIENCE)
                .isEqualTo(true);
    }

    @Test
    void theLeaseIsInTheContextOnAnyThreadButNotDownstream() {
        assertThat(work.mono(() -> ReactiveCurrentLock.lease()
                                .map(lease -> lease.isValid() && lease.key().equals("a"))
                                .subscribeOn(Schedulers.parallel()))
                        .block())
                .isTrue();
        assertFails(work.token().then(ReactiveCurrentLock.lease()).toFuture(), IllegalStateException.class);
    }

    @Test
    void nestedCallsReenterTheLock() {
        assertThat(work.mono(() -> Mono.zip(
                                        ReactiveCurrentLock.lease(),
                                        work.token(),
                                        (lease, nested) -> lease.token() == nested)
                                .subscribeOn(Schedulers.parallel()))
                        .block())
                .isTrue();
        assertThat(work.future(() -> {
                    long token = CurrentLock.lease().token();
                    return work.other(work::futureToken).thenApply(nested -> nested == token);
                }))
                .succeedsWithin(PATIENCE)
                .isEqualTo(true);
    }

    @Test
    void aHeldLockFailsOrSkipsTheCall() {
        LockLease held = holdElsewhere();
        assertFails(work.token().toFuture(), LockNotAcquiredException.class);
        assertFails(work.futureToken(), LockNotAcquiredException.class);
        assertThat(work.monoIfFree().blockOptional()).isEmpty();
        assertThat(work.futureIfFree().join()).isEmpty();
        held.close();
        assertThat(work.monoIfFree().block()).isEqualTo("ran");
        assertThat(work.futureIfFree().join()).contains("ran");
    }

    @Test
    void failuresReachTheCallerAndReleaseTheLock() {
        assertFails(work.mono(() -> Mono.error(new IOException())).toFuture(), IOException.class);
        assertFails(work.future(() -> CompletableFuture.failedFuture(new IOException())), IOException.class);
        assertFails(
                work.mono(() -> Optional.<Mono<Object>>empty().orElseThrow()).toFuture(), NoSuchElementException.class);
        assertFails(
                work.future(() -> Optional.<CompletableFuture<Object>>empty().orElseThrow()),
                NoSuchElementException.class);
        assertThat(locks.isLocked("a")).isFalse();
    }

    @Test
    void aCallThatIsCancelledWhileItWaitsLeavesTheQueueAndNeverRuns() {
        AtomicInteger runs = new AtomicInteger();
        LockLease held = holdElsewhere();
        Disposable subscription =
                work.mono(() -> Mono.just(runs.incrementAndGet())).subscribe();
        CompletableFuture<Integer> future =
                work.future(() -> CompletableFuture.completedFuture(runs.incrementAndGet()));
        awaitWaiters(2);
        subscription.dispose();
        future.cancel(true);
        awaitWaiters(0);
        held.close();
        assertThat(runs).hasValue(0);
    }

    @Test
    void cancellationStopsTheWorkAndThenReleasesTheLock() {
        CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
        assertThat(work.flux(() -> {
                            LockLease lease = CurrentLock.lease();
                            return Flux.range(1, Integer.MAX_VALUE).doOnCancel(() -> wasHeld.complete(lease.isValid()));
                        })
                        .take(3, false)
                        .collectList()
                        .block())
                .containsExactly(1, 2, 3);
        assertThat(wasHeld).succeedsWithin(PATIENCE).isEqualTo(true);
    }

    /** Whichever step a cancellation meets, {@link #nothingIsLeft} finds the lock free. */
    @Test
    void aCancellationThatRacesWithTheGrantLeaksNoLock() {
        for (int i = 0; i < 100; i++) {
            LockLease held = holdElsewhere();
            Disposable subscription = work.flux(Flux::never).subscribe();
            CompletableFuture<Object> goesOn = new CompletableFuture<>();
            Disposable single = work.mono(() -> Mono.fromFuture(goesOn)).subscribe();
            CompletableFuture<Object> future = work.future(() -> CompletableFuture.completedFuture(null));
            held.close();
            subscription.dispose();
            single.dispose();
            future.cancel(true);
            goesOn.complete(null);
        }
    }

    @Test
    void codeThatCancellationCanNotStopKeepsTheLock() {
        CompletableFuture<LockLease> running = new CompletableFuture<>();
        CompletableFuture<String> blocker = new CompletableFuture<>();
        Disposable subscription = work.mono(() -> {
                    LockLease lease = CurrentLock.lease();
                    return Mono.fromCallable(() -> running.complete(lease) + blocker.join());
                })
                .subscribe();
        LockLease lease = running.join();
        subscription.dispose();
        assertThat(lease.isValid()).isTrue();
        blocker.complete("done");
    }

    @Test
    void aLostLockCancelsTheWork() {
        CompletableFuture<LockLease> running = new CompletableFuture<>();
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        CompletableFuture<Object> result = work.mono(() -> ReactiveCurrentLock.lease()
                        .doOnNext(running::complete)
                        .then(Mono.never())
                        .doOnCancel(() -> cancelled.complete(true)))
                .toFuture();
        takeAway(running.join());
        assertFails(result, LockLostException.class);
        assertThat(cancelled).succeedsWithin(PATIENCE);
    }

    @Test
    void shutdownCancelsSubscriptionsAndWaitingCalls() {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        CompletableFuture<Object> endless = work.mono(() -> Mono.never().doOnSubscribe(any -> running.complete(true)))
                .toFuture();
        running.join();
        LockLease other = locks.acquire("b", Duration.ofHours(1), PATIENCE);
        CompletableFuture<Object> waiting = work.other(CompletableFuture::new);
        calls.stop();
        other.close();
        assertFails(endless, CancellationException.class);
        assertFails(waiting, NotAppliedException.class);
    }

    @Test
    void otherReactiveTypesAreAdapted() {
        assertThat(JdkFlowAdapter.flowPublisherToFlux(work.ofAnotherLibrary()).blockLast())
                .isEqualTo("a");
    }

    @Test
    void taskDecoratorsCarryTheCallersContext() {
        USER.set("operator");
        CompletableFuture<String> user = work.future(() -> CompletableFuture.completedFuture(USER.get()));
        USER.remove();
        assertThat(user).succeedsWithin(PATIENCE).isEqualTo("operator");
    }

    /** A decorator clears the context when its task ends, so it must not run on the thread that has the context. */
    @Test
    void aNestedCallLeavesTheCallersContextAlone() {
        USER.set("operator");
        CompletableFuture<String> user = work.future(() -> work.futureToken().thenApply(token -> USER.get()));
        USER.remove();
        assertThat(user).succeedsWithin(PATIENCE).isEqualTo("operator");
    }

    @Test
    void aMethodStaysOnItsExecutorAndInTheTransactionOfItsCaller() {
        assertThat(work.onExecutor().join()).isSameAs(Thread.currentThread());
        CompletableFuture<Boolean> joined = new TransactionTemplate(new NotedTransactions(() -> true))
                .execute(
                        status -> work.future(() -> CompletableFuture.completedFuture(HeldByThread.isInTransaction())));
        assertThat(joined).succeedsWithin(PATIENCE).isEqualTo(true);
    }

    @Test
    void theReactiveTransactionOfTheSubscriberKeepsTheLockUntilItsCommit() {
        Commits commits = new Commits();
        TransactionalOperator transaction = TransactionalOperator.create(commits);
        List<Long> tokens =
                transaction.transactional(work.token().repeat(1)).collectList().block();
        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
        assertThat(commits.underLock).hasValue(1);

        Mono<LockLease> lost = work.mono(ReactiveCurrentLock::lease).doOnNext(NonBlockingLockTest::takeAway);
        assertFails(transaction.transactional(lost).toFuture(), LockLostException.class);
        assertThat(commits.all).hasValue(1);
    }

    @Test
    void aReactiveTransactionReleasesItsLockBeforeItsAfterCommitListeners() {
        List<Boolean> isLocked = new ArrayList<>();
        TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public Mono<Void> afterCommit() {
                return Mono.fromRunnable(() -> isLocked.add(locks.isLocked("a")));
            }

            /** Spring calls the listeners from here. */
            @Override
            public Mono<Void> afterCompletion(int status) {
                return afterCommit();
            }
        };
        TransactionalOperator.create(new Commits())
                .transactional(TransactionSynchronizationManager.forCurrentTransaction()
                        .doOnNext(transaction -> transaction.registerSynchronization(listener))
                        .then(work.token()))
                .block();
        assertThat(isLocked).containsExactly(true, false);
    }

    @Test
    void theMethodsOwnReactiveTransactionIsNotCommittedWithoutTheLock() {
        Commits commits = new Commits();
        ProxyFactory proxies = new ProxyFactory(new Work());
        proxies.addAdvice(new TransactionInterceptor(commits, new MatchAlwaysTransactionAttributeSource()));
        Work transactional =
                guarded((Work) proxies.getProxy(), new AdviceProperties(null, false, true, Duration.ofSeconds(10)));
        assertThat(transactional.mono(() -> Mono.just("done")).block()).isEqualTo("done");
        assertThat(commits.underLock).hasValue(1);

        // A release calls no listener, so nothing cancels the work, as right after a pause.
        Mono<Boolean> lost =
                transactional.mono(() -> ReactiveCurrentLock.lease().map(LockLease::release));
        assertFails(lost.toFuture(), LockLostException.class);
        assertThat(commits.all).hasValue(1);
    }

    @Test
    @Tag("slow")
    void aSubscriberThatNeitherRequestsNorCancelsLosesTheLock() {
        CompletableFuture<Object> result = new CompletableFuture<>();
        work.endless().subscribe(new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }

            @Override
            protected void hookOnError(Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        assertFails(result, LockLostException.class);
    }

    @Test
    void aFutureHasTheCallersMdcAndLocale() {
        MDC.put("request", "17");
        LocaleContextHolder.setLocale(Locale.KOREA);
        CompletableFuture<String> seen = work.future(
                () -> CompletableFuture.completedFuture(MDC.get("request") + " " + LocaleContextHolder.getLocale()));
        MDC.clear();
        LocaleContextHolder.resetLocaleContext();
        assertThat(seen).succeedsWithin(PATIENCE).isEqualTo("17 ko_KR");
    }

    @Test
    void aSettingKeepsFuturesOnTheCallingThread() {
        Work blocking = guarded(new Work(), new AdviceProperties(null, true, true, Duration.ofSeconds(10)));
        assertThat(blocking.future(() -> CompletableFuture.completedFuture(Thread.currentThread())))
                .succeedsWithin(PATIENCE)
                .isSameAs(Thread.currentThread());
    }

    @Test
    void theOrderDecidesWhichAdviceRunsUnderTheLock() {
        List<String> seen = new ArrayList<>();
        for (Integer order : Arrays.asList(null, 15, 25)) {
            ProxyFactory proxies = new ProxyFactory(new Work());
            for (int other : List.of(10, 20)) {
                DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor((MethodInterceptor) call -> {
                    seen.add(other + (HeldByThread.all().isEmpty() ? " outside" : " inside"));
                    return call.proceed();
                });
                advisor.setOrder(other);
                proxies.addAdvisor(advisor);
            }
            guarded((Work) proxies.getProxy(), new AdviceProperties(order, false, true, Duration.ofSeconds(10)))
                    .futureToken()
                    .join();
        }
        assertThat(seen)
                .containsExactly("10 inside", "20 inside", "10 outside", "20 inside", "10 outside", "20 outside");
    }

    private static final class Commits extends AbstractReactiveTransactionManager {
        private static final long serialVersionUID = 1L;

        private final AtomicInteger all = new AtomicInteger();
        private final AtomicInteger underLock = new AtomicInteger();

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> {
                all.incrementAndGet();
                underLock.addAndGet(locks.isLocked("a") ? 1 : 0);
            });
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @Test
    void workThatCompletesWithoutItsLockLeavesItsResultInTheException() {
        assertLostWithResult(work.future(
                () -> CompletableFuture.completedFuture(CurrentLock.lease().release())));
        assertLostWithResult(work.mono(() -> ReactiveCurrentLock.lease().map(LockLease::release))
                .toFuture());
    }

    private static void assertLostWithResult(CompletableFuture<Boolean> call) {
        assertThat(call.handle((value, failure) ->
                        ((LockLostException) failure).result().orElseThrow()))
                .succeedsWithin(PATIENCE)
                .isEqualTo(true);
    }
}
