package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.compatibility.Program.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With any version of a library, each kind of node and client works, or its start names the dependency to declare. */
@Tag("case-110")
class LibrariesIT {
    /** The minimums of the manual. Protobuf and Netty have one in each of two lines. */
    private static final String OLDEST = "netty-all-4.1.68.Final protobuf-java-3.25.0 agrona-1.15.1 slf4j-api-2.0.0";

    private static final String OLDEST_OF_NEW_LINES = "netty-*-4.2.0.Final protobuf-java-4.27.4";
    private static final String OLDEST_JUNIT = "junit-jupiter-api-5.12.0 junit-platform-commons-1.12.0";

    /** That of Spring Boot 3.5, whose applications may use the libraries without the starter. */
    private static final String OLDEST_MICROMETER = "micrometer-core-1.15.12";

    /** Older than the manual's minimums, but the checks let a group start with them. */
    private static final String TOLERATED = "netty-all-4.1.34.Final protobuf-java-3.24.0 agrona-0.9.35 slf4j-api-1.7.5";

    private static final List<String> MODULES = List.of(
            "raft",
            "typed",
            "statemachine",
            "backends",
            "lock",
            "discovery",
            "cap",
            "transaction",
            "verification/testing");

    /** What {@code Starts} tries, each with the needs by which the tests name it. */
    private static final Map<String, List<String>> KINDS = Map.ofEntries(
            Map.entry("node", List.of("network", "node", "service")),
            Map.entry("session", List.of("network", "service")),
            Map.entry("state client", List.of("network", "service")),
            Map.entry("own session", List.of("service")),
            Map.entry("cap client", List.of("network")),
            Map.entry("group", List.of("network", "node")),
            Map.entry("group client", List.of("network")),
            Map.entry("host", List.of("network", "node")),
            Map.entry("own node", List.of("tables")),
            Map.entry("TLS node", List.of("network", "node", "service", "tls")),
            Map.entry("TLS session", List.of("network", "service", "tls")));

    private static final int PORTS = 10;

    /** The classes of optional dependencies, which are not on the class path of these tests. */
    private static final Pattern OF_ANOTHER_LIBRARY =
            Pattern.compile(": no class (?!io.balsa|io.netty|com.google.protobuf|org.agrona|org.slf4j|org.junit)");

    @TempDir
    private static Path starts;

    @TempDir
    private Path directory;

    @BeforeAll
    static void compile() throws IOException {
        Javac.compile(
                Application.ROOT.resolve("verification/compatibility/src/test/applications/starts"),
                starts,
                classPath(OLDEST));
    }

    @Test
    void theManualStatesTheMinimumsThatAreTested() throws IOException {
        assertThat(Files.readString(Application.ROOT.resolve("docs/reference/embedding-reference.md")))
                .contains(
                        "| Netty | 4.1 from 4.1.68, and 4.2.",
                        "| protobuf-java | 3.25, and 4 from 4.27.4 |",
                        "| Agrona | 1.15.1 or later",
                        "| SLF4J | 2 |",
                        "| JUnit | 5.12 or later");
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDEST, OLDEST_OF_NEW_LINES})
    void allModulesLinkAgainstTheOldestSupportedVersions(String versions) throws IOException {
        for (String module : MODULES) {
            assertThat(linkageErrors(module, versions + " " + OLDEST_JUNIT + " " + OLDEST_MICROMETER))
                    .as("references of %s that fail; use an API that all supported versions have", module)
                    .isEmpty();
        }
    }

    /** If this fails, use an older API, or let the check at the start use the new one too. */
    @Test
    void whatTheChecksLetStartLinks() throws IOException {
        assertThat(linkageErrors("raft", TOLERATED))
                .filteredOn(error -> !error.endsWith("no class io.netty.handler.ssl.SslClosedEngineException"))
                .isEmpty();
        assertThat(linkageErrors("cap", TOLERATED)).isEmpty();
    }

    @Test
    void everythingWorksWithTheOldestSupportedVersions() throws Exception {
        expectRejected(OLDEST, "", "");
    }

    @Test
    void aVersionIsRejectedOnlyByWhatNeedsMore() throws Exception {
        expectRejected("protobuf-java-3.24.4", "service", "protobuf-java-3.24.4.jar com.google.protobuf:protobuf-java");
    }

    @ParameterizedTest
    @CsvSource({
        OLDEST_OF_NEW_LINES + ", '', ''",
        "protobuf-java-3.23.4, network service, protobuf-java-3.23.4.jar com.google.protobuf:protobuf-java",
        "protobuf-java-3.24.0, service, protobuf-java-3.24.0.jar com.google.protobuf:protobuf-java",
        "protobuf-java-4.26.1, network service, protobuf-java-4.26.1.jar com.google.protobuf:protobuf-java",
        "protobuf-java-4.27.3, network service, protobuf-java-4.27.3.jar com.google.protobuf:protobuf-java",
        "agrona-0.9.12, node tables, agrona-0.9.12.jar org.agrona:agrona",
        "agrona-0.9.35 slf4j-api-1.7.5, '', ''",
        "netty-all-4.0.56.Final, network, 4.0.56.Final io.netty:netty-bom",
        "netty-all-4.1.0.Final, node tls, 4.1.0.Final io.netty:netty-bom",
        "netty-all-4.1.34.Final, tls, 4.1.34.Final io.netty:netty-bom",
        // Mixed jars of Netty: only the close of a TLS connection fails; the event loop dies; writes fail.
        "netty-transport-4.2.0.Final, tls, 4.2.0.Final beside io.netty:netty-bom",
        "netty-common-4.2.0.Final netty-buffer-4.2.0.Final, network, 4.2.0.Final beside io.netty:netty-bom",
        "netty-[bc]*-4.1.68.Final netty-transport-4.1.135.Final, network, 4.1.135.Final beside io.netty:netty-bom"
    })
    @Tag("full")
    void otherVersions(String versions, String lacking, String named) throws Exception {
        expectRejected(versions, lacking, named);
    }

    /**
     * @param lacking the needs that these versions don't meet. The kinds without any of them must work
     * @param named the words that each rejection must contain
     */
    private void expectRejected(String versions, String lacking, String named) throws Exception {
        List<Path> path = new ArrayList<>(classPath(versions));
        path.add(starts);
        Ended ended = Program.run(Jdk.ofThisTest(), List.of("-cp", Program.joined(path), "Starts"), directory, PORTS);
        KINDS.forEach((kind, needs) -> {
            var verdict = assertThat(ended.output())
                    .as("%s%n%s", ended.output(), ended.errors())
                    .filteredOn(line -> line.startsWith("> " + kind + ": "))
                    .singleElement()
                    .asString();
            if (Stream.of(lacking.split(" ", -1)).anyMatch(needs::contains)) {
                verdict.contains(": rejected: ").contains(named.split(" ", -1));
            } else {
                verdict.endsWith(": works");
            }
        });
    }

    private static List<String> linkageErrors(String module, String versions) throws IOException {
        return LinkCheck.errorsOf(classesOf(module), classPath(versions)).stream()
                .filter(error -> !OF_ANOTHER_LIBRARY.matcher(error).find())
                .filter(error -> !isOptional(error, versions))
                .toList();
    }

    /** {@code Sockets} does without its own event loop on Netty 4.1, and without epoll if that jar is absent. */
    private static boolean isOptional(String error, String versions) {
        return versions.contains("netty-all-4.1")
                ? error.contains(".CallbackLoop")
                        || error.endsWith("Sockets: no class io.netty.channel.SingleThreadIoEventLoop")
                : error.contains(": no class io.netty.channel.epoll.");
    }

    private static List<Path> classPath(String versions) throws IOException {
        return Stream.concat(
                        MODULES.stream().map(LibrariesIT::classesOf),
                        Libraries.ownBut(versions).stream()
                                .filter(jar -> !jar.getFileName().toString().startsWith("balsa-")))
                .toList();
    }

    private static Path classesOf(String module) {
        return Application.ROOT.resolve(module).resolve("target/classes");
    }
}
