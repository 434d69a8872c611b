package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a project that has a module descriptor and the POM of testing.md. Surefire puts the libraries that the
 * descriptor requires on the module path, and the others on the class path, with the test kits.
 */
class TestKitsInModulesIT {
    private static final String PROJECT = "verification/compatibility/src/test/applications/kits";
    private static final List<String> TESTS = List.of("Cluster", "Group", "State", "Simulator", "Proxy", "Typed");

    @TempDir
    private Path repository;

    @TempDir
    private Path directory;

    @Test
    void allLibrariesAreModules() throws Exception {
        passesTestsIfItRequires("io.balsa.lock");
    }

    @Test
    @Tag("full")
    void onlyTheRaftLibraryIsAModule() throws Exception {
        passesTestsIfItRequires("io.balsa.raft");
    }

    private void passesTestsIfItRequires(String module) throws Exception {
        Application.installBalsa(repository);
        String pom = Application.fromDocument("docs/reference/testing.md", "balsa-testing");
        Files.writeString(directory.resolve("pom.xml"), pom.strip());
        String kit = pom.replaceAll("(?s).*(<dependency>.*?balsa-testing.*?</dependency>).*", "$1");
        String otherKits =
                kit.replace("balsa-testing", "balsa-simulation") + kit.replace("balsa-testing", "balsa-contracts");
        String typed = kit.replace("balsa-testing", "balsa-typed").replace("<scope>test</scope>", "");

        // Each test class gets a JVM of its own, in which no other kit has asked for the exports.
        new Application(directory, repository)
                .copyOf(PROJECT, Map.of("</dependencies>", otherKits + typed + "</dependencies>"))
                .replace("src/main/java/module-info.java", Map.of("io.balsa.lock", module))
                .runMaven("test", "-DreuseForks=false", "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

        assertThat(TESTS)
                .allSatisfy(test -> assertThat(directory.resolve("target/surefire-reports/shop." + test + "Test.txt"))
                        .content()
                        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"));
    }
}
