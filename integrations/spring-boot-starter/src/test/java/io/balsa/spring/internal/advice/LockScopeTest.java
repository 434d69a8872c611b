package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.NotedTransactions;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.ThreadKinds;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.LockId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A method with {@link BalsaLock} keeps its lock while its work goes on after it has returned. */
@OnBothKindsOfThread
class LockScopeTest extends OneNodeTest {
    private static DistributedLock locks;

    private final LockedCalls calls = new LockedCalls(List.of());
    private final Work work = guarded(new Work());
    private final Caller caller = guarded(new Caller());

    static class Work {
        @BalsaLock("later")
        CompletableFuture<String> later(CompletableFuture<String> result) {
            return result;
        }

        @BalsaLock(value = "lost", ttl = "3s")
        CompletableFuture<String> beginWithoutLock(CompletableFuture<String> result) {
            LockLease lease = CurrentLock.lease();
            takeAway("lost");
            while (lease.isValid()) {
                Thread.onSpinWait();
            }
            return result;
        }

        @BalsaLock(value = "row", waitAtMost = "0s")
        LockLease write() {
            return CurrentLock.lease();
        }

        /** Returns when it is interrupted. */
        @BalsaLock("inner")
        void waitForInterrupt(CountDownLatch started) {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                // Returns.
            }
        }
    }

    static class Caller {
        @BalsaLock("later")
        void beginLater(Work work, CompletableFuture<String> result) {
            CompletableFuture<?> unused = work.later(result);
        }

        @BalsaLock(value = "outer", ttl = "3s")
        void waitTwice(Work work, CountDownLatch started) throws InterruptedException {
            work.waitForInterrupt(started);
            new CountDownLatch(1).await();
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

    @SuppressWarnings("unchecked")
    private <T> T guarded(T bean) {
        LockGuardedMethods methods = new LockGuardedMethods(new DefaultListableBeanFactory());
        GuardPostProcessor<LockGuard> processor = new GuardPostProcessor<>(
                "@BalsaLock",
                methods,
                new LockInterceptor(
                        methods,
                        () -> locks,
                        () -> calls,
                        new AdviceProperties(null, false, true, Duration.ofSeconds(10))),
                guard -> {},
                new AdviceProperties(null, false, true, Duration.ofSeconds(10)),
                0);
        processor.setBeanFactory(new DefaultListableBeanFactory());
        return (T) processor.postProcessAfterInitialization(bean, "bean");
    }

    /** Returns once the method has run, which it does on another thread. */
    private CompletableFuture<String> begun(CompletableFuture<String> result) {
        CompletableFuture<String> handed = work.later(result);
        Awaitility.await().until(() -> result.getNumberOfDependents() > 0);
        return handed;
    }

    private static void awaitFree(String key) {
        Awaitility.await().until(() -> !locks.isLocked(key));
    }

    @Test
    void aCallerThatStopsWaitingLeavesTheLockToTheWork() {
        CompletableFuture<String> result = new CompletableFuture<>();
        begun(result).cancel(true);
        assertThat(result).isNotDone();
        assertThat(locks.isLocked("later")).isTrue();
        result.complete("done");
        awaitFree("later");
    }

    @Test
    void aFutureOfACallWithinKeepsTheLockOfTheOuterCall() {
        CompletableFuture<String> result = new CompletableFuture<>();
        caller.beginLater(work, result);
        assertThat(locks.isLocked("later")).isTrue();
        result.complete("done");
        awaitFree("later");
    }

    @Test
    void theEndOfTheApplicationWaitsForFutures() throws InterruptedException {
        CompletableFuture<String> result = new CompletableFuture<>();
        CompletableFuture<String> handed = begun(result);
        Thread end = new Thread(calls::stop);
        end.start();
        Awaitility.await().until(() -> end.getState() == Thread.State.TIMED_WAITING);
        assertThat(locks.isLocked("later")).isTrue();
        result.complete("done");
        end.join();
        assertThat(handed).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("done");
        awaitFree("later");
    }

    @Test
    @Tag("slow")
    void theCallerOfAFutureHearsThatTheLockWasLost() {
        CompletableFuture<String> result = new CompletableFuture<>();
        CompletableFuture<String> handed = begun(result);
        takeAway("later");
        assertThat(handed)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
        Awaitility.await().until(result::isCancelled);
    }

    @Test
    void aFutureThatIsReturnedAfterTheLossIsCancelled() {
        CompletableFuture<String> result = new CompletableFuture<>();
        assertThat(work.beginWithoutLock(result))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
        Awaitility.await().until(result::isCancelled);
    }

    private static void takeAway(String key) {
        locks.describe(key).holders().forEach(holder -> observer.locks().release(LockId.parse(holder.id())));
    }

    /** The outer one would work on beside the next holder. */
    @Test
    void aCallWithinDoesNotKeepTheInterruptFromTheOuterCall() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Void> call = CompletableFuture.runAsync(
                () -> {
                    try {
                        caller.waitTwice(work, started);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException("the caller was to hear of the loss", e);
                    }
                },
                ThreadKinds.executor());
        started.await();
        takeAway("outer");
        assertThat(call)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
    }

    @Test
    void theTransactionOfTheCallerKeepsTheLockUntilItsCommit() {
        NotedTransactions transactions = new NotedTransactions(() -> locks.isLocked("row"));
        new TransactionTemplate(transactions).executeWithoutResult(status -> {
            LockLease first = work.write();
            assertThat(work.write().token()).as("goes on under the same lock").isEqualTo(first.token());
            TransactionTemplate within = new TransactionTemplate(transactions);
            within.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            assertThat(within.<Long>execute(other -> work.write().token())).isEqualTo(first.token());
        });
        assertThat(transactions.commits).containsExactly(true, true);
        // None of them waits.
        for (int i = 0; i < 200; i++) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> work.write());
        }
        awaitFree("row");
    }

    @Test
    void aTransactionIsNotCommittedWithoutTheLock() {
        NotedTransactions transactions = new NotedTransactions(() -> locks.isLocked("row"));
        assertThatThrownBy(() -> new TransactionTemplate(transactions).executeWithoutResult(status -> {
                    LockLease lease = work.write();
                    lease.release();
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(transactions.commits).isEmpty();
    }
}
