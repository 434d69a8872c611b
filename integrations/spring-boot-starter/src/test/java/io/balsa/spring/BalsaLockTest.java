package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@OnBothKindsOfThread
class BalsaLockTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private static ConfigurableApplicationContext context;
    private static Orders orders;
    private static DistributedLock locks;

    @Configuration(proxyBeanMethods = false)
    @Import(BalsaAutoConfiguration.class)
    @EnableTransactionManagement
    static class Application {
        @Bean
        PlatformTransactionManager transactions() {
            return new NotedTransactions(() -> HeldByThread.find("transaction").isPresent());
        }

        @Bean
        Invoices invoices() {
            return new Invoices();
        }

        @Bean
        Orders orders(Invoices invoices) {
            return new Orders(invoices);
        }
    }

    static class Orders {
        private final Invoices invoices;

        Orders(Invoices invoices) {
            this.invoices = invoices;
        }

        @BalsaLock("orders-#{#id}")
        LockLease charge(long id) {
            return CurrentLock.lease();
        }

        @BalsaLock("orders-#{#id}")
        String chargeWithInvoice(long id) {
            return invoices.write(id);
        }

        @BalsaLock(value = "orders-#{#p0}", waitAtMost = "0s")
        void chargeAtOnce(Long id) {}

        @BalsaLock(value = "orders-#{#id}", waitAtMost = "${orders.wait:0s}", ifHeld = BalsaLock.IfHeld.SKIP)
        Optional<String> chargeIfFree(long id) {
            return Optional.of("charged");
        }

        @BalsaLock(value = "slow", ttl = "10s")
        String wait(CompletableFuture<LockLease> started) throws InterruptedException {
            started.complete(CurrentLock.lease());
            new CountDownLatch(1).await();
            return "never";
        }

        /** Says whether its lock was held until it ended. */
        @BalsaLock("left")
        void waitForTheEnd(CountDownLatch started, CompletableFuture<Boolean> heldToTheEnd)
                throws InterruptedException {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                heldToTheEnd.complete(CurrentLock.lease().isValid());
            }
        }

        @BalsaLock("later")
        CompletableFuture<String> later(CompletableFuture<String> work) {
            return work;
        }

        @BalsaLock(value = "soon", ttl = "10s")
        CompletableFuture<String> soon(CompletableFuture<LockLease> started, CompletableFuture<String> work) {
            started.complete(CurrentLock.lease());
            return work;
        }

        @Transactional
        @BalsaLock("transaction")
        void inTransaction() {}

        @BalsaLock("failing")
        void fail() throws Exception {
            throw new IOException("no paper");
        }
    }

    static class Invoices {
        @BalsaLock(value = "orders-#{#id}", waitAtMost = "0s")
        String write(long id) {
            return CurrentLock.lease().key();
        }
    }

    @BeforeAll
    static void start() {
        SpringApplication application = new SpringApplication(Application.class);
        application.setRegisterShutdownHook(false);
        application.setWebApplicationType(WebApplicationType.NONE);
        context = application.run(Arrays.stream(TestApplications.of(1).properties(1))
                .map(property -> "--" + property)
                .toArray(String[]::new));
        orders = context.getBean(Orders.class);
        locks = context.getBean(DistributedLock.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @Test
    void holdsTheLockOfItsKeyWhileTheMethodRuns() {
        LockLease first = orders.charge(1);
        assertThat(first.key()).isEqualTo("orders-1");
        assertThat(first.isValid()).isFalse();
        assertThat(orders.charge(1).token()).isGreaterThan(first.token());
        assertThatThrownBy(CurrentLock::lease).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aCallWithinGoesOnUnderTheSameLock() {
        assertThat(orders.chargeWithInvoice(2)).isEqualTo("orders-2");
    }

    @Test
    void aTransactionBeginsAndEndsUnderTheLock() {
        context.getBean(NotedTransactions.class).begins.clear();
        context.getBean(NotedTransactions.class).commits.clear();
        orders.inTransaction();
        NotedTransactions transactions = context.getBean(NotedTransactions.class);
        assertThat(transactions.begins).containsExactly(true);
        assertThat(transactions.commits).containsExactly(true);
    }

    @Test
    void aLockThatIsHeldFailsTheCallOrSkipsIt() {
        try (LockLease held = locks.acquire("orders-3", TTL)) {
            assertThat(held.isValid()).isTrue();
            assertThatThrownBy(() -> orders.chargeAtOnce(3L)).isInstanceOf(LockNotAcquiredException.class);
            assertThat(orders.chargeIfFree(3)).isEmpty();
        }
        assertThat(orders.chargeIfFree(3)).contains("charged");
    }

    @Test
    void aKeyThatIsNullFailsTheCall() {
        assertThatThrownBy(() -> orders.chargeAtOnce(null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("#{#p0} is null");
    }

    @Test
    void theThreadIsInterruptedWhenTheLockIsLost() {
        CompletableFuture<LockLease> started = new CompletableFuture<>();
        CompletableFuture<String> call = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return orders.wait(started);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException("the caller was to hear of the loss", e);
                    }
                },
                ThreadKinds.executor());
        takeAway(started.join());
        assertThat(call)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
    }

    /** The holder learns of it from a renewal, so this one does not wait until that is due. */
    private static void takeAway(LockLease lease) {
        context.getBean(Session.class).locks().release(LockId.parse(lease.id()));
        assertThat(lease.renew(TTL)).isFalse();
    }

    /** The threads of each pool may all be blocked by the application. */
    @Test
    void theLossOfAFuturesLockIsToldOnAThreadOfItsOwn() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<Throwable> loss = new CompletableFuture<>();
        CompletableFuture<String> thread = new CompletableFuture<>();
        CompletableFuture<LockLease> started = new CompletableFuture<>();
        CompletableFuture<?> followed = orders.soon(started, work).whenComplete((value, failure) -> {
            thread.complete(Thread.currentThread().getName());
            loss.complete(failure);
        });
        Awaitility.await().until(() -> work.getNumberOfDependents() > 0);
        takeAway(started.join());
        assertThat(thread).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("balsa-lock-lost");
        assertThat(loss.join()).isInstanceOf(LockLostException.class);
        assertThat(work).isCancelled();
        assertThat(followed).failsWithin(Duration.ofSeconds(30));
    }

    /** Another instance would work beside it otherwise. */
    @Test
    void theEndOfTheApplicationInterruptsWhatRunsBeforeItsLockIsFree() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Boolean> heldToTheEnd = new CompletableFuture<>();
        Thread call = new Thread(() -> {
            try {
                orders.waitForTheEnd(started, heldToTheEnd);
            } catch (InterruptedException e) {
                // As it should be.
            }
        });
        call.start();
        started.await();

        LockedCalls calls = context.getBean(LockedCalls.class);
        calls.stop();

        assertThat(heldToTheEnd).isCompletedWithValue(true);
        Awaitility.await()
                .untilAsserted(() -> assertThat(locks.isLocked("left")).isFalse());
        call.join();
        calls.start();
    }

    @Test
    void aFutureKeepsTheLockUntilItIsCompleted() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = orders.later(work);
        Awaitility.await().until(() -> work.getNumberOfDependents() > 0);
        assertThat(locks.isLocked("later")).isTrue();
        work.complete("done");
        assertThat(result).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("done");
        Awaitility.await()
                .untilAsserted(() -> assertThat(locks.isLocked("later")).isFalse());
    }

    @Test
    void theMethodsOwnFailureReachesTheCaller() {
        assertThatThrownBy(orders::fail).isInstanceOf(IOException.class).hasMessage("no paper");
        assertThat(locks.isLocked("failing")).isFalse();
    }
}
