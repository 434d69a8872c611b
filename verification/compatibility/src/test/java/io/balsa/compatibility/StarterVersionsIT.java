package io.balsa.compatibility;

import static io.balsa.compatibility.SpringStack.STARTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.compatibility.Program.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** The starter is compiled once, against Spring Boot 3.5. These tests use those classes with the other supported versions. */
class StarterVersionsIT {
    /** What the sources of the starter's tests must say differently with Boot 4. */
    private static final Map<String, String> CHANGED_IN_BOOT_4 = Map.of(
            "import org.springframework.boot.actuate.health.",
            "import org.springframework.boot.health.contributor.",
            "import org.springframework.boot.actuate.autoconfigure.health.",
            "import org.springframework.boot.health.autoconfigure.actuate.endpoint.",
            "of(HealthEndpointAutoConfiguration.class",
            "of(HealthEndpointAutoConfiguration.class,"
                    + " org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration.class",
            "BalsaHealthBoot3AutoConfiguration.class",
            "io.balsa.spring.actuator.BalsaHealthBoot4AutoConfiguration.class",
            "createEvaluationContext(Supplier<Authentication>",
            "createEvaluationContext(Supplier<? extends Authentication>");

    @TempDir
    private Path directory;

    @Test
    void itLinksAgainstTheOldestVersions() throws Exception {
        assertLinks(SpringStack.OLDEST, "BalsaHealthBoot4AutoConfiguration");
    }

    @Test
    void itLinksAgainstTheNewestVersions() throws Exception {
        assertLinks(SpringStack.NEWEST, "BalsaHealthBoot3AutoConfiguration");
    }

    @Test
    @Tag("full")
    void itLinksAgainstTheFirstBoot4() throws Exception {
        assertLinks(SpringStack.FIRST_BOOT_4, "BalsaHealthBoot3AutoConfiguration");
    }

    /** @param inactive the auto-configuration for the other major version, which Boot does not load */
    private void assertLinks(SpringStack stack, String inactive) throws Exception {
        List<Path> libraries = stack.classPath(directory, "optional", "discovery", "cap", "transaction");
        String expected = "io.balsa.spring.actuator." + inactive + ": no class ";
        assertThat(LinkCheck.errorsOf(STARTER.resolve("target/classes"), libraries))
                .as("references that fail with the stack %s; use an API that all supported versions have", stack)
                .anyMatch(error -> error.startsWith(expected))
                .filteredOn(error -> !error.startsWith(expected))
                .isEmpty();
    }

    @Test
    void aJpaApplicationRunsOnTheNewestBootWithPostgres(@TempDir Path database) throws Exception {
        try (DatabaseServer postgres = DatabaseServer.postgres(database)) {
            List<Path> path = Javac.compile(
                    Application.ROOT.resolve("verification/compatibility/src/test/applications/jpa"),
                    directory.resolve("classes"),
                    SpringStack.NEWEST.classPath(directory, "jpa"));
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

    /** Compiles the tests again, as an application would be, but not the starter. */
    @Test
    @Tag("full")
    void itsOwnTestsPassOnTheNewestBoot() throws Exception {
        List<Path> libraries = new ArrayList<>(SpringStack.NEWEST.classPath(
                directory,
                "optional,tests",
                "discovery",
                "cap",
                "transaction",
                "verification/testing",
                "verification/test-rules"));
        libraries.add(Path.of(DatabaseServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI()));
        // The starter recognizes the resources of tests by this name.
        Path classes = directory.resolve("test-classes");
        FileSystemUtils.copyRecursively(STARTER.resolve("src/test/resources"), classes);
        List<Path> path = Javac.compile(testsForBoot4(), classes, libraries);

        Path log = Application.ROOT.resolve("verification/compatibility/target/starter-on-boot-4.log");
        Process tests = new ProcessBuilder(
                        Jdk.ofThisTest().java(),
                        "-ea",
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dbalsa.log.direct=true",
                        "-Djunit.jupiter.extensions.autodetection.enabled=true",
                        "-cp",
                        Program.joined(path),
                        "org.junit.platform.console.ConsoleLauncher",
                        "execute",
                        "--scan-class-path=" + classes,
                        "--include-classname=.*\\." + System.getProperty("balsa.starter.tests", "\\w+Test"),
                        "--fail-if-no-tests",
                        "--details=summary")
                .directory(STARTER.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(tests.waitFor(1, TimeUnit.HOURS))
                    .as("the tests finish; see %s", log)
                    .isTrue();
        } finally {
            tests.destroyForcibly();
        }
        String output = Files.readString(log);
        assertThat(tests.exitValue())
                .as("%s ends with:%n%s", log, output.substring(Math.max(0, output.lastIndexOf("Failures ("))))
                .isZero();
    }

    private Path testsForBoot4() throws IOException {
        Path sources = STARTER.resolve("src/test/java");
        Path copies = directory.resolve("sources");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                for (Map.Entry<String, String> change : CHANGED_IN_BOOT_4.entrySet()) {
                    source = source.replace(change.getKey(), change.getValue());
                }
                Path copy = copies.resolve(sources.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, source);
            }
        }
        return copies;
    }
}
