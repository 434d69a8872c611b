package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.lock.LockLostException;
import io.balsa.lock.NativeLock;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** PostgreSQL finishes a statement even if an interrupt has closed the socket of the virtual thread that sent it. */
@OnBothKindsOfThread
@Tag("slow")
@Tag("full")
@Timeout(TestTimeouts.TEST_SECONDS)
class PostgresShutdownTest extends OneNodeTest {
    private static DatabaseServer postgres;
    private static JdbcTemplate sql;

    @EnableAsync
    @EnableTransactionManagement
    static class Orders {
        @Async
        @BalsaLock("orders")
        public void slowStatement(CompletableFuture<Thread> thread) {
            thread.complete(Thread.currentThread());
            sql.update("INSERT INTO orders SELECT 1 FROM pg_sleep(4)");
        }

        @BalsaLock(value = "orders", holdAtMost = "2s")
        @Transactional
        public void slowCommit() {
            sql.update("INSERT INTO orders VALUES (2)");
        }
    }

    @BeforeAll
    static void startDatabase(@TempDir Path directory) throws IOException {
        postgres = DatabaseServer.postgres(directory);
        sql = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
        sql.execute(
                """
                CREATE TABLE orders (id INT);
                CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(4); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER slow_commit AFTER INSERT ON orders INITIALLY DEFERRED
                    FOR EACH ROW WHEN (NEW.id = 2) EXECUTE FUNCTION slowly()""");
    }

    @AfterAll
    static void stopDatabase() throws IOException {
        postgres.close();
    }

    @BeforeEach
    void empty() {
        sql.update("TRUNCATE orders");
    }

    private static ApplicationContextRunner application() {
        return TestApplications.plain()
                .withConfiguration(AutoConfigurations.of(TaskExecutionAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=client",
                        "balsa.nodes=" + node.clientAddress(),
                        "spring.threads.virtual.enabled="
                                + Thread.currentThread().isVirtual())
                .withBean(
                        DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(sql.getDataSource()))
                .withUserConfiguration(Orders.class);
    }

    private static int count(String rows) {
        return sql.queryForObject("SELECT count(*) FROM " + rows, Integer.class);
    }

    @Test
    void theNextHolderWaitsForTheStatementAndSeesItsRow() {
        application().run(context -> {
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            context.getBean(Orders.class).slowStatement(thread);
            assertThat(thread.join().isVirtual())
                    .isEqualTo(Thread.currentThread().isVirtual());
            await().until(() -> count("pg_stat_activity WHERE wait_event = 'PgSleep'") == 1);
            CompletableFuture<Integer> seen = NativeLock.on(observer)
                    .withLockAsync(
                            "orders", Duration.ofHours(1), _ -> CompletableFuture.completedFuture(count("orders")));
            context.close();
            assertThat(seen.join()).isEqualTo(1);
        });
    }

    @Test
    void aCommitThatOutlastsTheMaximumHoldTimeIsReportedAsReturned() {
        application().run(context -> {
            LockLostException lost =
                    catchThrowableOfType(LockLostException.class, context.getBean(Orders.class)::slowCommit);
            assertThat(lost.outcome()).isEqualTo(LockLostException.Outcome.RETURNED);
            assertThat(count("orders")).isEqualTo(1);
        });
    }
}
