package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.LockTimes;
import io.balsa.lock.NativeLock;
import io.balsa.lock.NativeReadWriteLock;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction keeps the locks of the {@code withLock} calls inside it. */
@Timeout(60)
class WithLockTransactionsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final LockTimes NO_WAIT = LockTimes.waitAtMost(Duration.ZERO).withTtl(LONG);

    private static EmbeddedDatabase database;
    private static JdbcTemplate sql;
    private static AnnotationConfigApplicationContext application;
    private static DistributedLock locks;

    private final TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(database));

    static class Annotated {
        @BalsaLock(value = "a", waitAtMost = "0", ttl = "1m")
        public long token() {
            return CurrentLock.lease().token();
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
        application.register(Annotated.class, BalsaAutoConfiguration.class);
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

    @Test
    void aLossBeforeTheCommitRollsBack() {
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
                public void afterCompletion(int status) {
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
