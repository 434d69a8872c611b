package io.balsa.server.command.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Violation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("full")
class SimulateCommandTest {
    @TempDir
    Path directory;

    @Test
    void aReplayPrintsTheTraceAndRunsTwice() {
        Cli.Result result = Cli.run("simulate", "--replay", "7");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().lines().findFirst().orElseThrow())
                .contains("seed 7:")
                .hasSizeLessThanOrEqualTo(80);
        assertThat(result.out())
                .containsPattern("Seed 7 passed, twice with the same trace:\\R[0-9.]+ simulated seconds");
    }

    @Test
    void aSeriesEndsWithASummary() {
        Cli.Result result = Cli.run("simulate", "--seeds", "2", "--from", "7");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("2 of 2 seeds passed, each twice", " in a second, ", "Faults:");
    }

    @Test
    void aFailureIsReportedWithItsSeedTheInvariantTheLastEventsAndTheCommandThatReplaysIt() {
        SimulationResult failure = new SimulationResult(
                1234,
                Optional.of(new Violation("election-safety", "n1 and n2 both lead term 3", 17)),
                1,
                17,
                2,
                3,
                4,
                5,
                Map.of(Fault.KILL, 1L),
                Map.of(),
                List.of("    0.000012 n1   leads term 3", "    0.000017 n2   leads term 3"));
        StringWriter printed = new StringWriter();
        CommandFailure told = SimulateCommand.broken(failure, false, Optional.empty(), new PrintWriter(printed, true));
        assertThat(printed.toString().lines())
                .containsExactly(
                        "",
                        "The last events of seed 1234:",
                        "    0.000012 n1   leads term 3",
                        "    0.000017 n2   leads term 3");
        assertThat(told.exitCode()).isEqualTo(ExitCode.INVARIANT_BROKEN);
        assertThat(told)
                .hasMessage("seed 1234 broke election-safety: n1 and n2 both lead term 3."
                        + " To see all events, run: balsa simulate --replay 1234");
        assertThat(SimulateCommand.broken(failure, true, Optional.empty(), new PrintWriter(printed, true)))
                .hasMessageEndingWith("run: balsa simulate --vary --replay 1234");
    }

    @Test
    void aVariedSeedReplaysAsItRanInItsSeries() throws IOException {
        Path series = directory.resolve("series");
        Path replay = directory.resolve("replay");
        SimulationOptions options = SimulationOptions.defaults().variedBy(7);
        assertThat(options.chaos()).isNotEqualTo(SimulationOptions.defaults().chaos());
        Cli.run("simulate", "--vary", "--seeds", "1", "--from", "7", "--histories", series.toString())
                .succeeded();
        Cli.Result result = Cli.run("simulate", "--vary", "--replay", "7", "--histories", replay.toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .contains(
                        "seed 7: " + options.nodes() + " servers",
                        "for " + options.chaos().toSeconds() + " s, a fault");
        assertSameHistories(replay, series);
    }

    @Test
    void historiesAreWrittenForOtherCheckers() throws IOException {
        Cli.run("simulate", "--seeds", "2", "--from", "7", "--histories", directory.toString())
                .succeeded();
        assertThat(directory).isDirectoryContaining("glob:**seed-7-*").isDirectoryContaining("glob:**seed-8-*");
        for (String model : List.of("kv", "lock")) {
            // A seed whose clients got no answer of one model has no such file.
            try (DirectoryStream<Path> histories = Files.newDirectoryStream(directory, "seed-?-" + model + ".jsonl")) {
                List<Path> files = new ArrayList<>();
                histories.forEach(files::add);
                assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(
                                Cli.run("history", "check", "--model", model, file.toString())
                                        .out())
                        .startsWith(file + ": linearizable as " + model));
            }
        }

        Path again = directory.resolve("made/again");
        Cli.Result replay = Cli.run("simulate", "--replay", "7", "--histories", again.toString());
        assertThat(replay.exitCode()).as(replay.err()).isZero();
        assertSameHistories(again, directory);
        for (String model : List.of("kv", "lock")) {
            Path file = again.resolve("seed-7-" + model + ".jsonl");
            assertThat(replay.out().contains("run: balsa history check --model " + model + " " + file))
                    .as(replay.out())
                    .isEqualTo(Files.exists(file));
        }
    }

    /** Which models have a history depends on the seed. */
    private static void assertSameHistories(Path replay, Path series) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> histories = Files.newDirectoryStream(series, "seed-7-*")) {
            histories.forEach(files::add);
        }
        assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(replay.resolve(file.getFileName()))
                .hasSameTextualContentAs(file));
    }

    @Test
    void aDirectoryThatCanNotBeCreatedIsReportedBeforeTheFirstRun() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Cli.Result result = Cli.run("simulate", "--histories", file.toString());
        assertThat(result)
                .isEqualTo(
                        new Cli.Result(1, "", "balsa: " + file + " cannot be written: FileAlreadyExistsException\n"));
    }

    @Test
    void contradictoryAndImpossibleOptionsAreRefused() {
        assertThat(Cli.run("simulate", "--replay", "7", "--minutes", "1").err())
                .startsWith("balsa: --replay runs one seed, so --minutes does not go with it");
        assertThat(Cli.run("simulate", "--seeds", "0").err()).startsWith("balsa: --seeds is at least 1, not 0");
        assertThat(Cli.run("simulate", "--minutes", "0").exitCode()).isEqualTo(2);
    }
}
