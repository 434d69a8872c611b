package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.NativeLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.NotedTransactions;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.ReactiveCurrentLock;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.LockInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** The attributes {@code keys} and {@code holdAtMost}, and keys that probably don't mean what they say. */
@OnBothKindsOfThread
class SeveralKeysTest extends OneNodeTest {
    private final DistributedLock locks = NativeLock.on(observer);
    private final LockedCalls calls = new LockedCalls(List.of());
    private final Accounts accounts = guarded(new Accounts());

    static class Accounts {
        @BalsaLock(keys = "account-#{#ids}", waitAtMost = "0s", ttl = "1h")
        <T> T each(Object ids, Supplier<T> body) {
            return body.get();
        }

        @BalsaLock(
                keys = {"account-#{#from}", "account-#{#to}"},
                waitAtMost = "0s",
                ttl = "1h")
        <T> Mono<T> transfer(int from, int to, Mono<T> body) {
            return body;
        }

        @BalsaLock(value = "slow", holdAtMost = "50ms", ttl = "1h")
        void hang() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @BalsaLock(value = "slow", holdAtMost = "50ms", ttl = "1h")
        Mono<String> never() {
            return Mono.never();
        }
    }

    @SuppressWarnings("unchecked")
    private <T> T guarded(T bean) {
        ProxyFactory proxies = new ProxyFactory(bean);
        proxies.addAdvice(new LockInterceptor(
                new LockGuardedMethods(new DefaultListableBeanFactory()),
                () -> locks,
                () -> calls,
                new AdviceProperties(null, false, true, Duration.ofSeconds(10))));
        return (T) proxies.getProxy();
    }

    private static List<String> locked() {
        return observer.locks().list("").stream().map(LockInfo::name).toList();
    }

    @AfterEach
    void nothingIsLeft() {
        await().until(() -> locked().isEmpty());
        locks.close();
    }

    @Test
    void eachElementIsAKey() {
        for (Object ids : List.of(List.of(2, 1, 2), Set.of(1, 2), new long[] {2, 1})) {
            assertThat(accounts.each(ids, SeveralKeysTest::locked)).containsExactly("account-1", "account-2");
        }
        assertThat(accounts.transfer(2, 1, ReactiveCurrentLock.lease("account-2"))
                        .block()
                        .key())
                .isEqualTo("account-2");
        assertThatThrownBy(() -> accounts.each(List.of(), () -> "")).hasMessageContaining("collection is empty");
    }

    @Test
    void aNestedCallAcquiresOnlyTheKeysThatItsCallerLacks() {
        accounts.each(List.of(1, 2), () -> {
            assertThat(accounts.<LockLease>each(2, CurrentLock::lease)).isSameAs(CurrentLock.lease("account-2"));
            assertThat(accounts.each(List.of(2, 3), SeveralKeysTest::locked)).hasSize(3);
            assertThat(accounts.transfer(2, 3, Mono.fromSupplier(SeveralKeysTest::locked))
                            .block())
                    .hasSize(3);
            try (LockLease taken = locks.acquire("account-3", Duration.ofHours(1))) {
                assertThatThrownBy(() -> accounts.each(List.of(2, 3), () -> "")).hasMessageContaining(taken.key());
                assertThatThrownBy(accounts.transfer(2, 3, Mono.empty())::block).hasMessageContaining(taken.key());
            }
            assertThat(locked()).containsExactly("account-1", "account-2");
            return null;
        });
    }

    /** The JPA checks ask that lease whether an update was made under a lock that has been released since. */
    @Test
    void theLeaseThatStandsForANestedCallIsReleasedWithIt() {
        accounts.each(1, () -> {
            Held nested = accounts.each(List.of(1, 2), () -> {
                assertThat(CurrentLock.lease().key()).isEqualTo("account-1");
                return HeldByThread.all().get(0);
            });
            assertThat(nested.lease().isValid()).isFalse();
            return null;
        });
    }

    @Test
    void aTransactionKeepsAllKeysAndFailsIfAnyIsLost() {
        TransactionTemplate transaction = new TransactionTemplate(new NotedTransactions(() -> true));
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    accounts.each(List.of(1, 2), () -> "");
                    LockLease last = accounts.each(List.of(2, 3), () -> CurrentLock.lease("account-3"));
                    assertThat(locked()).hasSize(3);
                    observer.locks().release(last.lockId());
                    assertThat(last.renew(Duration.ofHours(1))).isFalse();
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("account-3");
    }

    @Test
    void theMaximumHoldTimeStopsTheWork() {
        assertThatThrownBy(accounts::hang).isInstanceOf(LockLostException.class);
        assertThatThrownBy(accounts.never()::block).isInstanceOf(LockLostException.class);
    }
}
