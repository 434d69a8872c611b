package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.bench.lock.Backend;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A run from its first line to its report, of the shortest trials that there are. */
class BenchCommandIT {
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    private int run(String... arguments) {
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(output))
                .execute(Stream.concat(Stream.of("--quick", "--directory", directory.toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    @Test
    void tellsWhatItDoesAndLeavesFiguresAndAReport() throws IOException {
        assertThat(run("--only", "^memory, same JVM, 256 .*: balsa$|round trip"))
                .isZero();

        Path run = onlyOf(directory);
        assertThat(output.toString())
                .contains("2 trials, about 1 minutes; each product in turn")
                .containsPattern("  1/2 +0 min left  memory, same JVM, 256 outstanding: balsa")
                .containsPattern("  2/2 +0 min left  floors: round trip")
                .contains("all figures: " + run.resolve("results.json"))
                .contains("report: " + run.resolve("report.html"));
        assertThat(run.resolve("results.json"))
                .content()
                .contains("io.balsa.bench.ReplicationBenchmark.replicate", "io.balsa.bench.FloorBenchmark.roundTrip");
        // Not shown where it fails: it is long.
        assertThat(Files.readString(run.resolve("report.html")))
                .matches(page -> page.contains("balsa bench --quick") && page.contains("roundTrip"), "has it all");
        try (Stream<Path> files = Files.list(run)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .contains("memory-same-JVM-256-outstanding-balsa-1.log", "floors-round-trip-1.log")
                    .doesNotContain("results.json.tmp");
        }
    }

    private int asUsers(String... arguments) {
        Stream<String> shortly = Stream.of(
                "as-users", "--rounds=1", "--warm-up=1", "--settle=0", "--measure=1", "--directory=" + directory);
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(output))
                .execute(Stream.concat(shortly, Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void measuresAGroupAsApplicationsUseIt() {
        assertThat(asUsers("--only=in memory: balsa|fsync: (encrypted|1 KB|balsa|bare)"))
                .isZero();
        assertThat(output.toString())
                .contains("1/1 replicate, in memory: balsa", "| encrypted / balsa |", "| 1 KB / balsa |")
                .contains("| bare 1 KB / bare |")
                .containsPattern("(?s)Processor time.*\\| replicate, fsync, bare \\| [1-9]")
                .containsPattern(
                        "\\| replicate, in memory, balsa \\| [1-9][0-9,]* \\| [1-9][0-9,]* \\| [1-9][0-9,]* \\|");
    }

    @Test
    void measuresTheServersOfAnInstallationAndTheirNewLeader() throws IOException {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Path jar = Files.copy(Path.of("../server/target/balsa.jar"), lib.resolve("balsa.jar"));
        Files.copy(Path.of("../server/src/dist/lib/java.sh"), lib.resolve("java.sh"));

        assertThat(asUsers("--only=put: before", "--before=" + jar)).isZero();
        assertThat(output.toString())
                .contains("| | 1 | 16 | 256 | 1-later | 16-later |")
                .containsPattern("\\| put, before( \\| [0-9,]+){5} \\|")
                .containsPattern("(?s)since a change of the leader.*\\| put, before \\|[ 0|]*[1-9]");
        assertThat(lib).as("the launcher has run").isDirectoryContaining("glob:**/balsa-serve-*.jsa");
    }

    @Test
    void measuresRedisWithTwoReplicas() {
        Optional<String> missing = Backend.REDIS.reasonIfMissing();
        // In continuous integration, a missing server fails the trial.
        assumeTrue(missing.isEmpty() || System.getenv("CI") != null, missing::orElseThrow);

        assertThat(asUsers("--only=put: three redis")).isZero();
        assertThat(output.toString()).containsPattern("\\| put, three redis \\| [1-9]");
    }

    private static Path onlyOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }
}
