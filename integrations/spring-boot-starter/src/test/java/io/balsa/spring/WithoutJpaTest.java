package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.TransactionTemplate;

/** Only a process of its own can lack the classes that the check of a commit uses if they are there. */
@Tag("slow")
class WithoutJpaTest {
    @ImportAutoConfiguration(BalsaAutoConfiguration.class)
    static class Application {
        static void main() {
            try (ConfigurableApplicationContext context = SpringApplication.run(Application.class)) {
                NotedTransactions manager = context.getBean(NotedTransactions.class);
                context.getBean(DistributedLock.class).withLock("a", TestTimeouts.DEFAULT, _ -> {
                    CurrentLock.savePosition(() -> new TransactionTemplate(manager).executeWithoutResult(_ -> {}));
                    return null;
                });
                IO.println("> commits: " + manager.commits.size());
            }
        }

        @Bean
        NotedTransactions transactions() {
            return new NotedTransactions(() -> true);
        }
    }

    @Test
    void aTransactionCommitsUnderALock(@TempDir Path logs) throws Exception {
        try (ApplicationProcess run = new ApplicationProcess(
                Application.class,
                logs.resolve("log"),
                List.of(TestApplications.of(1).properties(1)),
                "spring-orm",
                "jakarta.persistence-api",
                "hibernate-core")) {
            assertThat(run.awaitExit()).as(run.output()).isZero();
            assertThat(run.output()).contains("> commits: 1");
        }
    }
}
