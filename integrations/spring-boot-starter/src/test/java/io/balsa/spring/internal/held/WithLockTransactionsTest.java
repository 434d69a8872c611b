package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.LockTimes;
import io.balsa.lock.LockedWork;
import io.balsa.lock.NativeLock;
import io.balsa.lock.NativeReadWriteLock;
import io.balsa.lock.NativeSemaphore;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A transaction keeps the locks of the {@code withLock} calls inside it. */
@Timeout(60)
@OnBothKindsOfThread
class WithLockTransactionsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final LockTimes NO_WAIT = LockTimes.waitAtMost(Duration.ZERO).withTtl(LONG);

    private static EmbeddedDatabase database;
    private static JdbcTemplate sql;
    private static AnnotationConfigApplicationContext application;
    private static DistributedLock locks;

    private final TransactionTemplate transaction =
            new TransactionTemplate(application.getBean(PlatformTransactionManager.class));

    static class Annotated {
        @BalsaLock(value = "a", waitAtMost = "0", ttl = "1m")
        public long token() {
            return CurrentLock.lease().token();
        }

        @BalsaLock(value = "a", waitAtMost = "0", ttl = "1m")
        public void run(Runnable body) {
            body.run();
        }
    }

    record BeforeCommit(Runnable action) {}

    record AfterCommit(Runnable action) {}

    @EnableTransactionManagement
    static class Listeners {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void before(BeforeCommit event) {
            event.action().run();
        }

        /** No listener can come earlier. */
        @Order(Ordered.HIGHEST_PRECEDENCE)
        @TransactionalEventListener
        public void after(AfterCommit event) {
            event.action().run();
        }
    }

    @BeforeAll
    static void start() {
        database = new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .build();
        sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE account AS SELECT 100 AS balance");
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestApplications.of(1).properties(1)).applyTo(application);
        application.register(Annotated.class, Listeners.class, BalsaAutoConfiguration.class);
        application.registerBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database));
        application.refresh();
        locks = application.getBean(DistributedLock.class);
    }

    @AfterAll
    static void stop() {
        application.close();
        database.shutdown();
    }

    @BeforeEach
    void reset() {
        sql.update("UPDATE account SET balance = 100");
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        await().until(() -> locks.metrics().held() == 0);
    }

    private static int balance() {
        return sql.queryForObject("SELECT balance FROM account", Integer.class);
    }

    private static int deposit(HeldLocks unused) {
        return sql.update("UPDATE account SET balance = ?", balance() + 1);
    }

    private static long token(DistributedLock source) {
        return source.withLock(List.of("a"), NO_WAIT, HeldLocks::token);
    }

    private void inTransaction(Runnable body) {
        transaction.executeWithoutResult(status -> body.run());
    }

    @Test
    void ofTwoDepositsNoneIsLost() {
        CompletableFuture<Void> second = transaction.execute(status -> {
            locks.withLock("a", LONG, WithLockTransactionsTest::deposit);
            CompletableFuture<Void> other = CompletableFuture.runAsync(
                    () -> inTransaction(() -> locks.withLock("a", LONG, WithLockTransactionsTest::deposit)));
            await().until(() -> locks.metrics().waiting() == 1);
            assertThat(locks.isLocked("a")).isTrue();
            return other;
        });
        second.join();
        assertThat(balance()).isEqualTo(102);
        assertThat(locks.isLocked("a")).isFalse();
    }

    @Test
    void workThatThrowsKeepsItsLockUntilTheRollback() {
        transaction.executeWithoutResult(status -> {
            assertThatThrownBy(() -> locks.withLock("a", LONG, held -> held.lease("unknown")))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(locks.isLocked("a")).isTrue();
            status.setRollbackOnly();
        });
        assertThat(locks.isLocked("a")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLossBeforeTheCommitRollsBack(boolean isManagerABean) {
        if (!isManagerABean) {
            transaction.setTransactionManager(new DataSourceTransactionManager(database));
        }
        assertThatThrownBy(() -> inTransaction(() -> {
                    LockLease lease = locks.withLock("a", LONG, held -> {
                        deposit(held);
                        return held.lease("a");
                    });
                    lease.release();
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(100);
    }

    /** Reads 100, and loses the lock. The next holder adds 10. Then this one writes 101. */
    private static int depositWhileOvertaken(HeldLocks held) {
        int read = balance();
        held.lease("a").release();
        CompletableFuture.runAsync(() ->
                        locks.withLock("a", LONG, next -> sql.update("UPDATE account SET balance = balance + 10")))
                .join();
        return sql.update("UPDATE account SET balance = ?", read + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"withLock", "withLockReleasedBeforeCommit", "withLockAsync"})
    void aTransactionInsideTheWorkIsRolledBackAfterALoss(String call) {
        LockedWork<Integer, RuntimeException> work = held -> transaction.execute(status -> depositWhileOvertaken(held));
        Throwable failure =
                switch (call) {
                    case "withLock" -> catchThrowable(() -> locks.withLock("a", LONG, work));
                    case "withLockReleasedBeforeCommit" ->
                        catchThrowable(() -> locks.withLockReleasedBeforeCommit(List.of("a"), NO_WAIT, work));
                    default ->
                        locks.withLockAsync("a", LONG, held -> CompletableFuture.completedFuture(work.run(held)))
                                .handle((value, thrown) -> thrown)
                                .join();
                };
        assertThat(failure)
                .hasRootCauseInstanceOf(RejectedCommit.class)
                .isInstanceOfSatisfying(LockLostException.class, lost -> assertThat(lost.outcome())
                        .isEqualTo(LockLostException.Outcome.FAILED));
        assertThat(balance()).isEqualTo(110);
    }

    @Test
    void aLossDoesNotOutlastItsCall() {
        assertThatThrownBy(
                        () -> locks.withLock("a", LONG, held -> held.lease("a").release()))
                .isInstanceOf(LockLostException.class);
        inTransaction(() -> sql.update("UPDATE account SET balance = 101"));
        assertThat(balance()).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLockOfABeforeCommitListenerIsKeptAndChecked(boolean isAnnotated) {
        Supplier<LockLease> deposit = () -> {
            sql.update("UPDATE account SET balance = balance + 1");
            CompletableFuture<LockLease> lease = new CompletableFuture<>();
            if (isAnnotated) {
                application.getBean(Annotated.class).run(() -> lease.complete(CurrentLock.lease()));
            } else {
                locks.withLock("a", LONG, held -> lease.complete(held.lease("a")));
            }
            return lease.join();
        };
        inTransaction(() -> application.publishEvent(
                new BeforeCommit(() -> assertThat(deposit.get().isValid()).isTrue())));
        assertThatThrownBy(() -> inTransaction(() -> application.publishEvent(
                        new BeforeCommit(() -> deposit.get().release()))))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAfterCommitListenerFindsTheLockFree(boolean isAnnotated) {
        List<Boolean> isFree = new ArrayList<>();
        try (Session other = application.getBean(CoordinationNode.class).openSession();
                DistributedLock foreign = NativeLock.on(other)) {
            Runnable acquire = () -> {
                for (DistributedLock source : List.of(foreign, locks)) {
                    isFree.add(
                            source.tryAcquire("a", LONG).map(LockLease::release).isPresent());
                }
            };
            inTransaction(() -> {
                application.publishEvent(new AfterCommit(acquire));
                application.publishEvent(new BeforeCommit(acquire));
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        acquire.run();
                    }
                });
                assertThat(isAnnotated ? application.getBean(Annotated.class).token() : token(locks))
                        .isPositive();
            });
        }
        assertThat(isFree).containsExactly(false, false, false, false, true, true);
    }

    @Test
    void aListenerRunsUnderTheLockWhileItsOwnMethodOrWorkHasNotReturned() {
        Annotated bean = application.getBean(Annotated.class);
        List<Long> tokens = new ArrayList<>();
        bean.run(() -> inTransaction(() -> {
            tokens.add(bean.token());
            bean.run(() -> application.publishEvent(new AfterCommit(() -> tokens.add(bean.token()))));
        }));
        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));

        List<Boolean> isValid = new ArrayList<>();
        locks.withLock("a", LONG, held -> {
            inTransaction(() -> application.publishEvent(new AfterCommit(() -> isValid.add(held.isValid()))));
            return null;
        });
        assertThat(isValid).containsExactly(true);
    }

    @Test
    void aTransactionInAnAfterCommitListenerKeepsItsOwnLock() {
        TransactionTemplate nested = new TransactionTemplate(transaction.getTransactionManager());
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        List<Long> tokens = new ArrayList<>();
        inTransaction(() -> {
            tokens.add(token(locks));
            application.publishEvent(new AfterCommit(() -> nested.executeWithoutResult(status -> {
                long token = token(locks);
                assertThat(locks.isLocked("a")).isTrue();
                tokens.add(token);
            })));
        });
        assertThat(tokens).hasSize(2).doesNotHaveDuplicates();
        assertThat(locks.isLocked("a")).isFalse();
    }

    @Test
    void aNestedTransactionKeepsOnlyItsOwnKeys() {
        TransactionTemplate nested = new TransactionTemplate(transaction.getTransactionManager());
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        inTransaction(() -> {
            token(locks);
            nested.executeWithoutResult(status -> locks.withLock("b", LONG, HeldLocks::token));
            assertThat(locks.isLocked("b")).isFalse();
            locks.withLock("c", LONG, HeldLocks::token);
            assertThat(locks.metrics().held()).isEqualTo(2);
        });
        assertThat(locks.metrics().held()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void locksThatAreClosedInsideTheTransactionLastUntilItsCommit(boolean returnsAFuture) {
        DistributedLock own = NativeLock.on(application.getBean(Session.class));
        inTransaction(() -> {
            try (own) {
                if (returnsAFuture) {
                    FutureTask<Integer> task = own.withLock("a", LONG, held -> new FutureTask<>(() -> deposit(held)));
                    task.run();
                } else {
                    own.withLock("a", LONG, WithLockTransactionsTest::deposit);
                }
                own.acquire("plain", LONG);
            }
            assertThat(locks.isLocked("plain")).isFalse();
            assertThat(locks.isLocked("a")).isTrue();
            assertThatThrownBy(() -> token(own)).hasMessageContaining("was closed");
        });
        assertThat(balance()).isEqualTo(101);
        assertThat(locks.isLocked("a")).isFalse();
    }

    @Test
    void aTransactionIsRolledBackIfTheSessionOfItsLockIsClosed() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    try (Session own =
                            application.getBean(CoordinationNode.class).openSession()) {
                        NativeLock.on(own).withLock("a", LONG, WithLockTransactionsTest::deposit);
                    }
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void permitsAreKeptOnlyIfTheyAreTheWholeCapacity() {
        try (NativeSemaphore semaphore = NativeSemaphore.on(application.getBean(Session.class), 4)) {
            inTransaction(() -> {
                for (int permits = 1; permits <= 3; permits++) {
                    token(semaphore.permits(permits));
                    assertThat(semaphore.available("a")).isEqualTo(4);
                }
                long whole = token(semaphore.permits(4));
                assertThat(token(semaphore.permits(1))).isEqualTo(whole);
                assertThat(semaphore.available("a")).isZero();
            });
            assertThat(semaphore.available("a")).isEqualTo(4);
        }
    }

    @Test
    void theCopyOfAFutureDoesNotWaitForTheCommit() {
        inTransaction(() -> {
            CompletableFuture<String> work = new CompletableFuture<>();
            CompletableFuture<String> copy = locks.withLock("a", LONG, held -> work);
            work.complete("done");
            assertThat(copy).isCompletedWithValue("done");
            assertThat(locks.isLocked("a")).isTrue();
        });
    }

    /** This is the form that the Javadoc of {@code withLock} and the manual show. */
    @Test
    void aPublisherRunsUnderTheLockOfWithLockAsync() {
        Mono<Boolean> isHeld = Mono.fromFuture(() -> locks.withLockAsync(
                "a", LONG, held -> Mono.fromSupplier(held::isValid).toFuture()));
        assertThat(isHeld.block()).isTrue();
        assertThat(locks.withLock("a", LONG, held -> Mono.fromSupplier(held::isValid))
                        .block())
                .isFalse();
    }

    @Test
    void aReadOnlyTransactionKeepsNoLock() {
        transaction.setReadOnly(true);
        inTransaction(() -> {
            token(locks);
            assertThat(locks.isLocked("a")).isFalse();
        });
    }

    @Test
    void aTransactionInsideTheWorkCommitsUnderTheLock() {
        locks.withLock("a", LONG, held -> {
            inTransaction(() -> deposit(held));
            return assertThat(locks.isLocked("a")).isTrue();
        });
        assertThat(balance()).isEqualTo(101);
        assertThat(locks.isLocked("a")).isFalse();
    }

    @Test
    void anEarlyReleaseIsAskedForByName() {
        inTransaction(() -> {
            long first = token(locks);
            long again = locks.withLockReleasedBeforeCommit(
                    List.of("a", "b"), NO_WAIT, held -> held.lease("a").token());
            assertThat(again).isEqualTo(first);
            assertThat(locks.isLocked("a")).isTrue();
            assertThat(locks.isLocked("b")).isFalse();
        });
    }

    @Test
    void aCallThatCantReenterNamesTheTransaction() {
        inTransaction(() -> {
            token(locks);
            assertThatThrownBy(() -> locks.acquire("a", LONG, Duration.ZERO))
                    .hasMessageContaining("its transaction keeps the lock 'a'")
                    .hasMessageContaining("withLockReleasedBeforeCommit");
        });
    }

    @Test
    void aLoopTakesOneKeyTwice() {
        inTransaction(() -> {
            long first = locks.withLock("c", LONG, HeldLocks::token);
            for (String other : List.of("a", "b", "d", "a")) {
                long again = locks.withLock(
                        List.of(other, "c", "e", "a1", "a2"), LockTimes.waitAtMost(LONG), held -> held.lease("c")
                                .token());
                assertThat(again).isEqualTo(first);
            }
            assertThat(locks.metrics().held()).isEqualTo(7);
        });
        assertThat(locks.metrics().held()).isZero();
    }

    @Test
    void nestedTransactionsAndCallbacksReenter() {
        TransactionTemplate nested = new TransactionTemplate(transaction.getTransactionManager());
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        List<Long> tokens = new CopyOnWriteArrayList<>();
        inTransaction(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    tokens.add(token(locks));
                }

                @Override
                public void beforeCommit(boolean readOnly) {
                    tokens.add(token(locks));
                }
            });
            tokens.add(token(locks));
            tokens.add(nested.execute(status -> token(locks)));
            assertThat(locks.isLocked("a")).isTrue();
        });
        assertThat(tokens).hasSize(4).containsOnly(tokens.get(0));
    }

    @Test
    void theAnnotationAndWithLockReenterEachOther() {
        Annotated bean = application.getBean(Annotated.class);
        inTransaction(() -> assertThat(token(locks)).isEqualTo(bean.token()).isEqualTo(bean.token()));
        await().until(() -> !locks.isLocked("a"));
        inTransaction(() -> assertThat(bean.token()).isEqualTo(token(locks)));
    }

    @Test
    void onlyTheSameLockIsReentered() {
        try (DistributedLock same = NativeLock.on(application.getBean(Session.class));
                Session other = application.getBean(CoordinationNode.class).openSession();
                DistributedLock foreign = NativeLock.on(other)) {
            inTransaction(() -> assertThat(token(same)).isEqualTo(token(locks)));
            inTransaction(() -> {
                token(foreign);
                assertThatThrownBy(() -> token(locks)).isInstanceOf(LockNotAcquiredException.class);
                assertThatThrownBy(application.getBean(Annotated.class)::token)
                        .isInstanceOf(LockNotAcquiredException.class);
            });
        }
    }

    @Test
    void aKeptWriteLockCoversTheReadLockButNotTheReverse() {
        try (NativeReadWriteLock both = NativeReadWriteLock.on(application.getBean(Session.class))) {
            inTransaction(() -> assertThat(token(both.writeLock())).isEqualTo(token(both.readLock())));
            inTransaction(() -> {
                token(both.readLock());
                assertThatThrownBy(() -> token(both.writeLock())).isInstanceOf(LockNotAcquiredException.class);
            });
        }
    }

    @Test
    void aReturnedFutureExcludesTheNextCallAndOutlastsTheCommit() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        inTransaction(() -> {
            locks.<Object, RuntimeException>withLock("a", LONG, held -> first);
            assertThatThrownBy(() -> token(locks))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("still works under it");
            first.complete(null);
            locks.<Object, RuntimeException>withLock("a", LONG, held -> second);
        });
        assertThat(locks.isLocked("a")).isTrue();
        second.complete(null);
    }
}
