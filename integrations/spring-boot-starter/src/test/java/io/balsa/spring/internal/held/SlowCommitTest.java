package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockLostException.Outcome;
import io.balsa.lock.LockTimes;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** The interrupt for a thread that has passed the check before its commit arrives after that commit. */
@OnBothKindsOfThread
@Timeout(TestTimeouts.TEST_SECONDS)
class SlowCommitTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static AnnotationConfigApplicationContext application;
    private static DistributedLock locks;

    private final Commits commits = application.getBean(Commits.class);
    private final TransactionTemplate transaction = new TransactionTemplate(commits);
    private final List<String> seen = new ArrayList<>();

    static final class Commits extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1L;

        private transient volatile Runnable commit;

        @Override
        protected Object doGetTransaction() {
            return "";
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            commit.run();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @EnableTransactionManagement
    static class Guarded {
        @BalsaLock(value = "a", ttl = "1h")
        public void locked(Consumer<LockLease> work) {
            work.accept(CurrentLock.lease());
        }

        @Order(Ordered.HIGHEST_PRECEDENCE)
        @TransactionalEventListener
        public void afterCommit(Runnable event) {
            event.run();
        }
    }

    @BeforeAll
    static void start() {
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestApplications.of(1).properties(1)).applyTo(application);
        application.register(Guarded.class, Commits.class, BalsaAutoConfiguration.class);
        application.refresh();
        locks = application.getBean(DistributedLock.class);
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private LockLostException under(boolean isAnnotated, Consumer<LockLease> work) {
        LockLostException lost = catchThrowableOfType(LockLostException.class, () -> {
            if (isAnnotated) {
                application.getBean(Guarded.class).locked(work);
            } else {
                locks.withLock("a", HOUR, held -> {
                    work.accept(held.lease("a"));
                    return null;
                });
            }
        });
        assertThat(Thread.interrupted()).as("after the call").isFalse();
        return lost;
    }

    /** Returns when a listener has heard of the loss, and the next holder has had the lock. */
    private static void lose(LockLease lease) {
        CompletableFuture<Void> notified = new CompletableFuture<>();
        lease.onLost(() -> notified.complete(null));
        application
                .getBean(Session.class)
                .locks()
                .releaseAsync(LockId.parse(lease.id()))
                .join();
        assertThat(lease.renewAsync(HOUR).join()).isFalse();
        notified.join();
        awaitNextHolder();
    }

    private static void awaitNextHolder() {
        locks.acquireAsync("a", HOUR, HOUR).thenCompose(LockLease::releaseAsync).join();
    }

    private void note(String when) {
        seen.add(when + (Thread.currentThread().isInterrupted() ? " interrupted" : ""));
    }

    private void commitWithListener() {
        Runnable listener = () -> note("listener");
        transaction.executeWithoutResult(_ -> application.publishEvent(listener));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLossDuringTheCommitInterruptsBeforeTheListeners(boolean isAnnotated) {
        LockLostException lost = under(isAnnotated, lease -> {
            commits.commit = () -> {
                lose(lease);
                note("commit");
            };
            commitWithListener();
        });
        assertThat(seen).containsExactly("commit", "listener interrupted");
        assertThat(lost.outcome()).isEqualTo(Outcome.RETURNED);
    }

    @Test
    @Tag("slow")
    void theReleaseAfterTheMaximumHoldTimeIsNotDelayed() {
        commits.commit = () -> {
            awaitNextHolder();
            note("commit");
        };
        LockTimes times = LockTimes.waitAtMost(HOUR).holdAtMost(Duration.ofSeconds(1));
        LockLostException lost = catchThrowableOfType(
                LockLostException.class,
                () -> locks.withLock(List.of("a"), times, _ -> {
                    commitWithListener();
                    return null;
                }));
        assertThat(seen).containsExactly("commit", "listener interrupted");
        assertThat(lost.outcome()).isEqualTo(Outcome.RETURNED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitThatFailsDropsNoInterrupt(boolean isOfDatabase) {
        LockLostException lost = under(false, lease -> {
            commits.commit = () -> {
                lose(lease);
                note("commit");
                throw isOfDatabase ? new TransactionSystemException("failed") : new IllegalStateException("failed");
            };
            try {
                commitWithListener();
            } finally {
                note("work");
            }
        });
        assertThat(seen).containsExactly("commit", "work interrupted");
        assertThat(lost.outcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void withoutSynchronizationTheInterruptStillArrives() {
        commits.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
        try {
            under(false, lease -> {
                commits.commit = () -> {
                    lose(lease);
                    note("commit");
                };
                transaction.executeWithoutResult(_ -> {});
                note("work");
            });
        } finally {
            commits.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS);
        }
        assertThat(seen).containsExactly("commit", "work interrupted");
    }

    @Test
    void aLossAfterTheCommitInterruptsAtOnce() {
        commits.commit = () -> note("commit");
        under(true, lease -> {
            commitWithListener();
            lose(lease);
            note("work");
        });
        assertThat(seen).containsExactly("commit", "listener", "work interrupted");
    }
}
