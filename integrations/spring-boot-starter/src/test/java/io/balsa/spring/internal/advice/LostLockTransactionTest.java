package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.fencing.JdbcFence;
import io.balsa.lock.fencing.StaleTokenException;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.TestApplications;
import io.balsa.spring.internal.held.Election;
import io.balsa.spring.internal.held.Elections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A holder reads a balance of 100, and loses its lock. The next holder adds 10. The first one must not write 101. */
@Timeout(60)
@OnBothKindsOfThread
class LostLockTransactionTest {
    private static EmbeddedDatabase database;
    private static JdbcTemplate sql;
    private static AnnotationConfigApplicationContext application;
    private static Account account;

    @EnableTransactionManagement
    static class Account {
        private final CompletableFuture<Void> elected = new CompletableFuture<>();
        private final CompletableFuture<Void> fencedElected = new CompletableFuture<>();

        @BalsaLock("account")
        @Transactional
        public void locked(Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        @Transactional
        public CompletableFuture<Void> later(Runnable body) {
            body.run();
            return CompletableFuture.completedFuture(null);
        }

        @BalsaLock("outer")
        public <T> T withoutTransaction(Supplier<T> body) {
            return body.get();
        }

        @BalsaLock(value = "fenced", fence = "${fence.table:balsa_fence}")
        @Transactional
        public void fenced(Runnable body) {
            body.run();
        }

        @BalsaLock(value = "fenced", fence = "balsa_fence")
        public void fencedWithoutTransaction() {}

        @BalsaLock(
                keys = {"to", "from"},
                fence = "balsa_fence")
        @Transactional
        public void transfer(Runnable body) {
            body.run();
        }

        @LeaderOnly("jobs")
        @Transactional
        public void asLeader(Runnable body) {
            body.run();
        }

        @LeaderOnly(value = "fenced-jobs", fence = "balsa_fence")
        @Transactional
        public void asFencedLeader(Runnable body) {
            body.run();
        }

        @EventListener
        public void onElected(LeadershipGainedEvent event) {
            (event.lease().key().equals("jobs") ? elected : fencedElected).complete(null);
        }

        public void awaitElections() {
            CompletableFuture.allOf(elected, fencedElected).join();
        }
    }

    @BeforeAll
    static void start() throws SQLException {
        database = new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .build();
        sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE account AS SELECT 100 AS balance");
        try (Connection connection = database.getConnection()) {
            JdbcFence.inTable("balsa_fence").createTable(connection);
        }
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestApplications.of(1).properties(1)).applyTo(application);
        application.register(Account.class, BalsaAutoConfiguration.class);
        application.registerBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database));
        application.refresh();
        account = application.getBean(Account.class);
        account.awaitElections();
    }

    @AfterAll
    static void stop() {
        application.close();
        database.shutdown();
    }

    @BeforeEach
    void reset() {
        sql.update("UPDATE account SET balance = 100");
        sql.update("DELETE FROM balsa_fence");
    }

    private static int balance() {
        return sql.queryForObject("SELECT balance FROM account", Integer.class);
    }

    private static void addOneWhileOvertaken() {
        int read = balance();
        CurrentLock.lease().release();
        CompletableFuture.runAsync(() -> sql.update("UPDATE account SET balance = balance + 10"))
                .join();
        sql.update("UPDATE account SET balance = ?", read + 1);
    }

    private static void addOne() {
        sql.update("UPDATE account SET balance = balance + 1");
    }

    @Test
    void theMethodsOwnTransactionIsRolledBack() {
        assertThatThrownBy(() -> account.locked(LostLockTransactionTest::addOneWhileOvertaken))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(110);
        account.locked(LostLockTransactionTest::addOne);
        assertThat(balance()).isEqualTo(111);
    }

    @Test
    void soIsThatOfAMethodThatReturnsAFuture() {
        assertThatThrownBy(account.later(LostLockTransactionTest::addOneWhileOvertaken)::join)
                .hasCauseInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(110);
    }

    @Test
    void soIsOneThatTheMethodBeginsItself() {
        TransactionTemplate transaction =
                new TransactionTemplate(application.getBean(PlatformTransactionManager.class));
        assertThatThrownBy(() -> account.withoutTransaction(() -> transaction.execute(status -> {
                    addOneWhileOvertaken();
                    return null;
                })))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(110);
    }

    @Test
    void aDeposedLeaderRollsBackAndSaysSo() {
        // The run on the other kind of thread may have resigned.
        Election election = application.getBean(Elections.class).join("jobs");
        await().until(election::term, term -> term != null && !term.isOver());
        assertThatThrownBy(() -> account.asLeader(LostLockTransactionTest::addOneWhileOvertaken))
                .isInstanceOf(LockLostException.class);
        assertThat(balance()).isEqualTo(110);
    }

    @Test
    void aCallThatOutlivesTheLockOfItsCallerCommits() {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        CompletableFuture<Void> call = account.withoutTransaction(() -> account.later(() -> {
            returned.join();
            addOne();
        }));
        returned.complete(null);
        assertThat(call).succeedsWithin(Duration.ofSeconds(30));
        assertThat(balance()).isEqualTo(101);
    }

    @Test
    void theFenceHasTheTokenBeforeTheMethodReads() {
        Runnable check = () -> {
            LockLease lease = CurrentLock.lease();
            assertThat(sql.queryForObject(
                            "SELECT newest_token FROM balsa_fence WHERE resource_name = ?", Long.class, lease.key()))
                    .isEqualTo(lease.token());
            addOne();
        };
        account.fenced(check);
        account.asFencedLeader(check);
        assertThat(balance()).isEqualTo(102);
    }

    /** The lease still looks valid, as in a virtual machine that was frozen with its clocks. */
    @Test
    void theFenceRejectsAHolderThatDoesNotKnowOfItsLoss() {
        sql.update("INSERT INTO balsa_fence VALUES ('fenced', ?1), ('fenced-jobs', ?1)", Long.MAX_VALUE);
        assertThatThrownBy(() -> account.fenced(LostLockTransactionTest::addOne))
                .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> account.asFencedLeader(LostLockTransactionTest::addOne))
                .isInstanceOf(StaleTokenException.class);
        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void theFenceGuardsEachKeyWithItsOwnToken() {
        account.transfer(() -> assertThat(
                        sql.queryForList("SELECT newest_token FROM balsa_fence ORDER BY resource_name", Long.class))
                .containsExactly(
                        CurrentLock.lease("from").token(),
                        CurrentLock.lease("to").token()));
        sql.update("UPDATE balsa_fence SET newest_token = ? WHERE resource_name = 'to'", Long.MAX_VALUE);
        assertThatThrownBy(() -> account.transfer(LostLockTransactionTest::addOne))
                .isInstanceOf(StaleTokenException.class);
        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void aFenceWithoutATransactionIsAnError() {
        assertThatThrownBy(account::fencedWithoutTransaction)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Account.fencedWithoutTransaction")
                .hasMessageContaining("@Transactional");
    }

    @Test
    void theExceptionDistinguishesACommitFromARollback() {
        assertThatThrownBy(() -> account.withoutTransaction(() -> {
                    account.locked(LostLockTransactionTest::addOne);
                    CurrentLock.lease().release();
                    return "receipt";
                }))
                .isInstanceOfSatisfying(LockLostException.class, lost -> assertThat(lost.result())
                        .contains("receipt"));
        assertRolledBack(LostLockTransactionTest::addOneWhileOvertaken);
        // The nested call returns, but its caller fails.
        assertRolledBack(() -> account.locked(LostLockTransactionTest::addOneWhileOvertaken));
        assertThat(balance()).isEqualTo(121);
    }

    private static void assertRolledBack(Runnable body) {
        assertThatThrownBy(() -> account.locked(body))
                .isInstanceOfSatisfying(LockLostException.class, lost -> assertThat(lost.outcome())
                        .isEqualTo(LockLostException.Outcome.FAILED));
    }
}
