package io.balsa.compatibility;

import static io.balsa.compatibility.SpringStack.STARTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.compatibility.Program.Ended;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The starter is compiled against the latest Spring Boot. These tests use it with the libraries of applications. */
class StarterVersionsIT {
    @TempDir
    private Path directory;

    @Test
    void itLinksAgainstTheFirstBoot4() throws Exception {
        List<Path> libraries = SpringStack.OLDEST.classPath(directory, "optional", "discovery", "cap", "transaction");
        assertThat(LinkCheck.errorsOf(STARTER.resolve("target/classes"), libraries))
                .as("references that fail with Spring Boot 4.0; use an API that all supported versions have")
                .isEmpty();
    }

    @Test
    void aJpaApplicationRunsOnTheNewestBootWithPostgres(@TempDir Path database) throws Exception {
        assertJpaApplicationRuns(SpringStack.NEWEST, database);
    }

    @Test
    @Tag("full")
    void aJpaApplicationRunsOnTheFirstBoot4WithPostgres(@TempDir Path database) throws Exception {
        assertJpaApplicationRuns(SpringStack.OLDEST, database);
    }

    private void assertJpaApplicationRuns(SpringStack stack, Path database) throws Exception {
        try (DatabaseServer postgres = DatabaseServer.postgres(database)) {
            List<Path> path = Javac.compile(
                    Application.ROOT.resolve("verification/compatibility/src/test/applications/jpa"),
                    directory.resolve("classes"),
                    stack.classPath(directory, "jpa"));
            Ended ended = Program.run(
                    Jdk.ofThisTest(), List.of("-cp", Program.joined(path), "bank.Bank"), directory, postgres.url());
            assertThat(ended.output().stream().filter(line -> line.startsWith("> ")))
                    .as("%s%n%s", ended.output(), ended.errors())
                    .containsExactly(
                            "> bulk update without a lock: 100",
                            "> bulk update with a version: 1",
                            "> bulk update under the lock: 100",
                            "> deposit after an own bulk update: 101",
                            "> deposit after another writer: 101",
                            "> stale detached entity: rejected, 100",
                            "> concurrent deposits: 40");
        }
    }
}
