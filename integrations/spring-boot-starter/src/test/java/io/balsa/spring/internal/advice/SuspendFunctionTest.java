package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.ReactiveCurrentLock;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kotlin.Metadata;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.reactor.MonoKt;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import reactor.core.Disposable;

/** Kotlin's suspend functions, with the signatures that its compiler gives them. */
class SuspendFunctionTest extends OneNodeTest {
    private final LockGuardedMethods methods = new LockGuardedMethods(new DefaultListableBeanFactory());

    @Metadata
    interface Orders {
        /** {@code suspend fun charge(id: Long): String} */
        @BalsaLock("orders-#{#id}")
        Object charge(long id, Continuation<? super String> continuation);
    }

    static class Shop implements Orders {
        @Override
        public Object charge(long id, Continuation<? super String> continuation) {
            return "without a lock";
        }
    }

    static class Jobs {
        @BalsaLock(value = "a", ifHeld = BalsaLock.IfHeld.SKIP)
        Object returnsUnit(Continuation<? super Unit> continuation) {
            return Unit.INSTANCE;
        }

        @BalsaLock(value = "a", ifHeld = BalsaLock.IfHeld.SKIP)
        Object returnsFlow(Continuation<? super Flow<String>> continuation) {
            return null;
        }
    }

    static class SkipsAValue {
        @BalsaLock(value = "a", ifHeld = BalsaLock.IfHeld.SKIP)
        Object run(Continuation<? super String> continuation) {
            return "";
        }
    }

    @Test
    void onlyFunctionsWithoutASingleValueCanBeSkipped() {
        assertThat(methods.of(Jobs.class).values())
                .extracting(LockGuard::kind)
                .containsExactly(ResultKind.REACTIVE, ResultKind.REACTIVE);
        assertThatThrownBy(() -> methods.of(SkipsAValue.class)).hasMessageContaining("can be skipped only if");
    }

    @Test
    void aCancelledCallKeepsItsLockUntilItsBlockingCodeHasReturned() {
        try (DistributedLock locks = NativeLock.on(observer, LockOptions.renewing())) {
            LockedCalls calls = new LockedCalls(List.of());
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            CompletableFuture<String> blocker = new CompletableFuture<>();
            ProxyFactory proxies = new ProxyFactory(new Shop());
            proxies.addAdvice(new LockInterceptor(
                    methods,
                    () -> locks,
                    () -> calls,
                    new AdviceProperties(null, false, true, Duration.ofSeconds(10))));
            proxies.addAdvice((MethodInterceptor) call -> MonoKt.<String>mono(
                    ((Continuation<?>) call.getArguments()[1]).getContext().minusKey(Job.Key),
                    (scope, continuation) -> BuildersKt.<String>withContext(
                            Dispatchers.getIO(),
                            (inner, resumed) -> started.complete(true) + blocker.join(),
                            continuation)));
            Orders orders = (Orders) proxies.getProxy();

            Disposable call = MonoKt.<String>mono(
                            Dispatchers.getUnconfined(), (scope, continuation) -> orders.charge(8, continuation))
                    .subscribe();
            started.join();
            call.dispose();
            assertThat(locks.tryAcquire("orders-8", Duration.ofHours(1), Duration.ofMillis(100)))
                    .isEmpty();
            blocker.complete("done");
            locks.acquire("orders-8", Duration.ofHours(1), TestTimeouts.DEFAULT).close();
        }
    }

    @Test
    void aCallSuspendsUntilItHasItsLock() {
        try (DistributedLock locks = NativeLock.on(observer, LockOptions.renewing())) {
            LockedCalls calls = new LockedCalls(List.of());
            ProxyFactory proxies = new ProxyFactory(new Shop());
            proxies.addAdvice(new LockInterceptor(
                    methods,
                    () -> locks,
                    () -> calls,
                    new AdviceProperties(null, false, true, Duration.ofSeconds(10))));
            // In the place of Spring's call of the function as a Mono, which needs the metadata of Kotlin's compiler.
            proxies.addAdvice(
                    (MethodInterceptor) call -> ReactiveCurrentLock.lease().map(LockLease::key));
            Orders orders = (Orders) proxies.getProxy();

            LockLease held = locks.acquire("orders-7", Duration.ofHours(1));
            CompletableFuture<String> result = MonoKt.<String>mono(
                            Dispatchers.getUnconfined(), (scope, continuation) -> orders.charge(7, continuation))
                    .toFuture();
            assertThat(result).isNotDone();
            held.close();
            assertThat(result).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("orders-7");
        }
    }
}
