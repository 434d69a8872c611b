package io.balsa.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.LockLostException;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.testrules.AtThreadLimit;
import io.balsa.testrules.TestTimeouts;
import io.balsa.testrules.ThreadLimit;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.springframework.context.event.EventListener;

/** The annotations in an application that has used up its threads. */
class StarterAtThreadLimitTest {
    private static final CompletableFuture<Void> LEADS = new CompletableFuture<>();
    private static final CompletableFuture<Void> LEADER_INTERRUPTED = new CompletableFuture<>();
    private static final CompletableFuture<Void> DEPOSED = new CompletableFuture<>();

    static class Jobs {
        @BalsaLock(value = "blocking", ttl = "3s")
        void block(Callable<?> first) throws Exception {
            first.call();
            new CountDownLatch(1).await();
        }

        @BalsaLock(value = "asynchronous", ttl = "3s")
        CompletableFuture<Void> never(CompletableFuture<Void> begun) {
            begun.complete(null);
            return new CompletableFuture<>();
        }
    }

    @LeaderOnly
    static class Reports {
        @EventListener
        void on(LeadershipGainedEvent event) {
            LEADS.complete(null);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                LEADER_INTERRUPTED.complete(null);
            }
        }

        @EventListener
        void on(LeadershipLostEvent event) {
            DEPOSED.complete(null);
        }
    }

    @AtThreadLimit
    void methodsAreInterruptedDuringTheShortageAndEventsFollowIt(ThreadLimit limit) {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            TestApplications.plain()
                    .withPropertyValues(
                            "spring.application.name=shop",
                            "balsa.mode=client",
                            "balsa.nodes=" + cluster.clientAddresses(),
                            "balsa.session.ttl=3s",
                            "balsa.session.request-timeout=2s")
                    .withBean(Jobs.class)
                    .withBean(Reports.class)
                    .run(context -> {
                        Jobs jobs = context.getBean(Jobs.class);
                        CompletableFuture<Void> begun = new CompletableFuture<>();
                        CompletableFuture<Void> asynchronous = jobs.never(begun);
                        get(CompletableFuture.allOf(begun, LEADS));
                        assertThatThrownBy(() -> jobs.block(() -> {
                                    limit.reach("balsa-lock-lost");
                                    cluster.stop(cluster.ids().get(0));
                                    return null;
                                }))
                                .isInstanceOf(LockLostException.class);
                        get(LEADER_INTERRUPTED);

                        limit.lift();
                        get(DEPOSED);
                        assertThatThrownBy(() -> get(asynchronous)).hasCauseInstanceOf(LockLostException.class);
                    });
        }
    }

    private static void get(Future<?> future) throws Exception {
        future.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
    }
}
