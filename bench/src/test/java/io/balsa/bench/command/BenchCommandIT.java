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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A run from its first line to its report, of the shortest trials that there are. */
@Tag("processes")
@Tag("full")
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
                "as-users", "--rounds=1", "--warm-up=1", "--settle=0", "--measure=0.2", "--directory=" + directory);
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(output))
                .execute(Stream.concat(shortly, Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void measuresAGroupAsApplicationsUseItAndUpdatesThePage() throws IOException {
        Path page = Files.writeString(
                directory.resolve("page.md"), "above\n<!-- results: begin -->\nstale\n<!-- results: end -->\nbelow\n");
        String only = "--only=(in memory: balsa|fsync: (encrypted|1 KB|balsa|bare|bare 1 KB)), 256";

        assertThat(asUsers(only, "--page=" + page)).isZero();
        assertThat(output.toString()).contains("1/1 group in memory: balsa");
        assertThat(page)
                .content()
                .startsWith("above\n")
                .endsWith("<!-- results: end -->\nbelow\n")
                .doesNotContain("stale")
                .contains("| encrypted / Balsa |", "| 1 KB / Balsa |", "| bare 1 KB / bare |")
                .containsPattern("(?s)CPU time.*\\| replicate, fsync, 256 in flight \\| [0-9]")
                .containsPattern("\\| replicate, in memory, 256 in flight \\| [0-9]");
        assertThat(directory.resolve("images/performance.svg")).content().contains("replicate, in memory");

        output.getBuffer().setLength(0);
        assertThat(asUsers(only, "--resume")).isZero();
        assertThat(output.toString()).doesNotContain("1/1 ").contains("| encrypted / Balsa |");
    }

    @Test
    void measuresTheServersOfAnInstallationAndTheirNewLeader() throws IOException {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Path jar = Files.copy(Path.of("../server/target/balsa.jar"), lib.resolve("balsa.jar"));
        Files.copy(Path.of("../server/src/dist/lib/java.sh"), lib.resolve("java.sh"));

        assertThat(asUsers("--only=(^put|each|leader|users): before, (64|256)", "--before=" + jar))
                .isZero();
        assertThat(output.toString())
                .containsPattern("\\| put, 256 in flight \\| [0-9]")
                .containsPattern("\\| blocking put, one session each, 64 in flight \\| [0-9]")
                .containsPattern("\\| put, TLS and users, 256 in flight \\| [0-9]")
                .containsPattern("\\| put, new leader, 256 in flight \\| [0-9]");
        assertThat(lib).as("the launcher has run").isDirectoryContaining("glob:**/balsa-serve-*.jsa");
    }

    @Test
    void comparesWhatEachProcessOfTwoJarsUses() {
        String jar = "../server/target/balsa.jar";
        int exitCode = new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(output))
                .execute(
                        "compare",
                        jar,
                        jar,
                        "--rounds=1",
                        "--warm-up=0",
                        "--measure=0.2",
                        "--only=^put: .*, 16 in",
                        "--directory=" + directory);

        assertThat(exitCode).isZero();
        assertThat(output.toString())
                .contains("| Balsa / before |", "| allocated bytes |")
                .contains("| put, 16 in flight: application, before |", "| put, 16 in flight: third server, Balsa |");
    }

    @Test
    void measuresRedisWithTwoReplicas() {
        Optional<String> missing = Backend.REDIS.reasonIfMissing();
        // In continuous integration, a missing server fails the trial.
        assumeTrue(missing.isEmpty() || System.getenv("CI") != null, missing::orElseThrow);

        assertThat(asUsers("--only=put: three redis, 16 ")).isZero();
        assertThat(output.toString()).contains("| three redis |").containsPattern("\\| put, 16 in flight \\| [0-9]");
    }

    @Test
    void replicatesTheSameStoreWithThreeLibraries() {
        int exitCode = new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(output))
                .execute(
                        "rocksdb",
                        "--rounds=1",
                        "--megabytes=10",
                        "--restarts=1",
                        "--warm-up=0",
                        "--measure=0.1",
                        "--directory=" + directory);

        assertThat(exitCode).isZero();
        String allAndRatio = "( \\| [0-9.,]+){4} \\|";
        assertThat(output.toString())
                .containsPattern("256 in flight" + allAndRatio)
                .containsPattern("a new member for 10 MB, s" + allAndRatio)
                .containsPattern("[0-9] \\| the restart with 1 MB")
                .containsPattern("[0-9] \\| the store's own");
    }

    private static Path onlyOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }
}
