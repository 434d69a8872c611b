package io.balsa.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code demo} to its end, and stops it with Ctrl-C. */
@Tag("processes")
class DemoIT {
    private static final int EXIT_CODE_OF_SIGINT = 130;

    @TempDir
    private Path directory;

    private Path temporary;

    @BeforeEach
    void makeTemporaryDirectory() throws IOException {
        temporary = Files.createDirectory(directory.resolve("tmp"));
    }

    @Test
    void everyCheckHoldsAndNothingIsLeftBehind() throws IOException {
        try (JarProcess demo = demo("--seconds", "15", "--workers", "4")) {
            Cli.Result result = demo.awaitEnd();

            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            assertThat(result.out())
                    .containsPattern("lost updates +0 +ok")
                    .containsPattern("tokens strictly growing +yes +ok")
                    .containsPattern("(?s)failover after kill -9 of n\\d .*failover after kill -9 of n\\d ")
                    .doesNotContain("FAILED");
            assertNothingIsLeft();
        }
    }

    @Test
    void ofAPartitionEveryCheckHoldsAndNothingIsLeftBehind() throws IOException {
        try (JarProcess demo = demo("cap")) {
            Cli.Result result = demo.awaitEnd();

            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            assertThat(result.out())
                    .containsPattern("degraded +\\| NoQuorum +NoQuorum +\\d+ +\\| ok +\\d+")
                    .containsPattern("normal +\\| ok +\\d+ +\\d+ +\\| ok +\\d+")
                    .containsPattern("cp: orders that were acknowledged and lost +0 of \\d+ +ok")
                    .containsPattern("ap: visits that were acknowledged and lost +0 of \\d+ +ok")
                    .doesNotContain("FAILED");
            assertThat(result.out().lines()).allMatch(line -> line.length() <= 80);
            assertNothingIsLeft();
        }
    }

    @Test
    void leavesNothingBehindOnCtrlC() throws IOException {
        try (JarProcess demo = demo("--seconds", "60")) {
            demo.awaitLine(line -> line.contains("take turns at one lock"));
            assertThat(nodeProcesses()).hasSize(3);

            demo.signal("INT");

            assertThat(demo.awaitEnd().exitCode()).isEqualTo(EXIT_CODE_OF_SIGINT);
            assertNothingIsLeft();
        }
    }

    @Test
    void ofAPartitionLeavesNothingBehindOnCtrlC() throws IOException {
        try (JarProcess demo = demo("cap")) {
            demo.awaitLine(line -> line.startsWith("Five nodes serve."));
            assertThat(nodeProcesses()).hasSize(5);

            demo.signal("INT");

            assertThat(demo.awaitEnd().exitCode()).isEqualTo(EXIT_CODE_OF_SIGINT);
            assertNothingIsLeft();
        }
    }

    private JarProcess demo(String... arguments) {
        return JarProcess.start(
                directory,
                Map.of("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + temporary),
                Stream.concat(Stream.of("demo"), Stream.of(arguments)).toList());
    }

    private void assertNothingIsLeft() throws IOException {
        assertThat(nodeProcesses()).isEmpty();
        try (Stream<Path> files = Files.list(temporary)) {
            assertThat(files).isEmpty();
        }
    }

    /** Processes whose command line has a file in the temporary directory. Only the nodes have one. */
    private List<String> nodeProcesses() {
        return ProcessHandle.allProcesses()
                .filter(ProcessHandle::isAlive)
                .flatMap(process -> process.info().commandLine().stream())
                .filter(commandLine -> commandLine.contains(temporary + "/balsa-demo-"))
                .toList();
    }
}
