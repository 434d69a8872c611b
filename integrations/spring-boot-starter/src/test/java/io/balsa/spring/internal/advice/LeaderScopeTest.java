package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.internal.held.Elections;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The leadership ends while one method with {@link LeaderOnly} calls another. The work of both must end. */
@OnBothKindsOfThread
class LeaderScopeTest extends OneNodeTest {
    static class Jobs {
        @LeaderOnly("jobs")
        void step() {}

        /** Returns when it is interrupted. */
        @LeaderOnly("jobs")
        void waitForInterrupt(CountDownLatch started) {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                // Returns.
            }
        }
    }

    static class Plan {
        @LeaderOnly("jobs")
        void run(Jobs jobs, CountDownLatch started, CompletableFuture<Boolean> isInterrupted) {
            jobs.waitForInterrupt(started);
            isInterrupted.complete(Thread.currentThread().isInterrupted());
        }
    }

    private static Elections elections(Consumer<Object> listener) {
        return new Elections(observer, Duration.ofSeconds(10), listener::accept);
    }

    @SuppressWarnings("unchecked")
    private static <T> T guarded(T bean, Elections elections) {
        LeaderGuardedMethods methods = new LeaderGuardedMethods(new DefaultListableBeanFactory());
        GuardPostProcessor<LeaderGuard> processor = new GuardPostProcessor<>(
                "@LeaderOnly",
                methods,
                new LeaderInterceptor(methods, elections::join),
                guard -> elections.join(guard.election()),
                new AdviceProperties(null, false, true, Duration.ofSeconds(10)),
                0);
        processor.setBeanFactory(new DefaultListableBeanFactory());
        return (T) processor.postProcessAfterInitialization(bean, "bean");
    }

    @Test
    void aListenerThatDoesTheLeadersWorkInALoopEndsWithTheLeadership() {
        Jobs[] jobs = new Jobs[1];
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Object> end = new CompletableFuture<>();
        Elections elections = elections(event -> {
            if (event instanceof LeadershipGainedEvent) {
                try {
                    while (!end.isDone()) {
                        jobs[0].step();
                        started.countDown();
                    }
                } catch (LockLostException e) {
                    end.complete(e);
                }
            }
        });
        jobs[0] = guarded(new Jobs(), elections);
        elections.start();
        Awaitility.await().until(() -> started.getCount() == 0);

        elections.stop();

        // Ends the loop if the test has failed.
        end.complete("late");
        assertThat(end.join()).isInstanceOf(LockLostException.class);
    }

    @Test
    void aCallWithinDoesNotKeepTheInterruptFromTheOuterCall() throws InterruptedException {
        CountDownLatch isLeader = new CountDownLatch(1);
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        Elections elections = elections(event -> isLeader.countDown());
        Jobs jobs = guarded(new Jobs(), elections);
        Plan plan = guarded(new Plan(), elections);
        elections.start();
        isLeader.await();
        Thread call = new Thread(() -> plan.run(jobs, started, isInterrupted));
        call.start();
        started.await();

        elections.stop();

        call.join();
        assertThat(isInterrupted).isCompletedWithValue(true);
    }

    /** The next leader would not see what the last one wrote, or write beside it. */
    @Test
    void aTransactionIsNotCommittedForALeaderThatWasDeposed() {
        CompletableFuture<LockLease> leadership = new CompletableFuture<>();
        Elections elections = elections(event -> {
            if (event instanceof LeadershipGainedEvent gained) {
                leadership.complete(gained.lease());
            }
        });
        Jobs jobs = guarded(new Jobs(), elections);
        elections.start();
        LockLease lease = leadership.join();
        TransactionTemplate transactions = new TransactionTemplate(new PseudoTransactionManager());

        transactions.executeWithoutResult(status -> jobs.step());
        assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                    jobs.step();
                    lease.close();
                }))
                .isInstanceOf(LockLostException.class);

        elections.stop();
    }

    /** So that several elections do not add up when the application ends. */
    @Test
    void allLeadershipsEndSideBySide() throws InterruptedException {
        CountDownLatch gained = new CountDownLatch(2);
        CountDownLatch lost = new CountDownLatch(2);
        Queue<Boolean> together = new ConcurrentLinkedQueue<>();
        Elections elections = elections(event -> {
            if (event instanceof LeadershipGainedEvent) {
                gained.countDown();
                return;
            }
            lost.countDown();
            try {
                together.add(lost.await(8, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                together.add(false);
            }
        });
        elections.join("first");
        elections.join("second");
        elections.start();
        gained.await();

        elections.stop();

        assertThat(together).containsExactly(true, true);
    }
}
