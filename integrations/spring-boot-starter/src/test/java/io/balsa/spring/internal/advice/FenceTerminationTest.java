package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.lock.fencing.JdbcFence;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.TestApplications;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** The fence of an annotation meets an idle former holder on PostgreSQL. */
@Tag("slow")
@Tag("full")
@Timeout(TestTimeouts.TEST_SECONDS)
class FenceTerminationTest {
    @EnableTransactionManagement
    static class Account {
        @BalsaLock(value = "account", fence = "balsa_fence")
        @Transactional
        public void deposit() {}
    }

    private static ApplicationContextRunner application(DatabaseServer postgres) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
                .withPropertyValues(TestApplications.of(1).properties(1))
                .withUserConfiguration(Account.class)
                .withBean(
                        DataSourceTransactionManager.class,
                        () -> new DataSourceTransactionManager(new DriverManagerDataSource(postgres.url())));
    }

    @Test
    void theHolderIsTerminatedUnlessThatIsTurnedOff(@TempDir Path directory) throws Exception {
        JdbcFence fence = JdbcFence.inTable("balsa_fence");
        try (DatabaseServer postgres = DatabaseServer.postgres(directory);
                Connection former = postgres.connect("")) {
            fence.createTable(former);
            former.setAutoCommit(false);

            fence.guard(former, "account", 0);
            application(postgres)
                    .withPropertyValues("balsa.advice.fence-termination=false", "balsa.advice.fence-wait=3s")
                    .run(context -> assertThatThrownBy(context.getBean(Account.class)::deposit)
                            .isInstanceOf(ConcurrencyFailureException.class)
                            .hasMessageContaining("locked for 3 s"));
            former.commit();

            fence.guard(former, "account", 0);
            application(postgres).run(context -> context.getBean(Account.class).deposit());
            assertThatThrownBy(former::commit).isInstanceOf(SQLException.class);
        }
    }
}
