package io.balsa.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bench.NeighborsBenchmark;
import io.balsa.bench.ProcessCosts;
import io.balsa.bench.WarmUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {
    private static final String ROW = "free lock <b>$1";

    private final Figures figures = new Figures();
    private final Report report = new Report(
            "comparison", figures, Map.of("Redis", "Version <7>", "Run", "Rounds: 9.", "Machine", "A busy one."));

    @TempDir
    private Path directory;

    @BeforeEach
    void measure() {
        for (int round = 1; round <= 3; round++) {
            figures.cell(ROW, "balsa").put(Figures.SCORE, round, 800 + 100 * round, "ops/s");
            figures.cell(ROW, "balsa").put(WarmUp.FLAT, round, round == 2 ? 0 : 1, "");
            figures.cell(ROW, "redis").put(Figures.SCORE, round, 2000, "ops/s");
            figures.cell(ROW, "balsa").put("p50", round, 1500, "us");
        }
        // The other forks had too few samples.
        figures.cell(ROW, "balsa").put("p99", 1, 9000, "us");
        figures.cell(ROW, "balsa").put("server 1: CPU", 1, 12, "us/op");
        figures.cell(ROW, "balsa").put("server 1: thread GC", 1, 3, "us/op");
        figures.cell(ROW, "redis").put(ProcessCosts.CLIENT_SHARE, 1, 60, "%");
        figures.cell(ROW, "zookeeper").put(Figures.FAILED, 1, 1, "");
        figures.cell(ROW, "consul").put(Figures.MISSING, 1, 1, "");
    }

    @Test
    void savedFiguresGiveErrorsRatiosAndMarks() throws IOException {
        report.write(directory);
        Figures read = new Figures();
        read.read(directory.resolve(Report.TSV));

        assertThat(Tables.results(read).markdown(false).lines())
                .containsSequence(
                        "| " + ROW + " | Balsa | 1,000 ± 250 ops/s† |   | 1.5 |",
                        "|   | Redis | 2,000 ± 0 ops/s‡ | 0.5 ± 0.12 |   |",
                        "|   | ZooKeeper | failed 1× |   |   |",
                        "|   | Consul | run scripts/install-test-servers |   |   |");
    }

    @Test
    void aDriftThatBothProductsShareIsNoErrorOfTheirRatio() {
        for (int round = 1; round <= 3; round++) {
            figures.cell(ROW, "redis").put(Figures.SCORE, round, 1600 + 200 * round, "ops/s");
        }
        assertThat(Tables.results(figures).markdown(false)).contains("| 2,000 ± 500 ops/s‡ | 0.5 ± 0 |");

        figures.cell(ROW, "redis").clear(2);
        assertThat(Tables.results(figures).markdown(false))
                .as("without a pair for each round")
                .contains("| 0.5 ± 0.65 |");
    }

    @Test
    void oneRoundPairsOnlyIterationsThatTookTurns() {
        Map.of("balsa", 1, "floor", 2).forEach((column, speed) -> {
            Figures.Cell cell = figures.cell("turns", column);
            List.of(1, 2, 3, 4).forEach(turn -> cell.put(Figures.ITERATION + turn, 1, 100 * speed * turn, ""));
            cell.put(Figures.SCORE, 1, 250 * speed, "");
            cell.put("p50", 1, 3000.0 / speed, "us");
        });
        assertThat(Tables.results(figures).markdown(false)).contains("| 0.5 ± 0.58 |");
        figures.cell("turns", "balsa").put(ProcessCosts.IDLE, 1, 11, "%");
        figures.cell("turns", "floor").put(ProcessCosts.IDLE, 1, 0, "%");
        assertThat(Tables.results(figures).markdown(false)).contains("§ |   | 3 | 2 | 11 |", "410 | 0.5 ± 0 |");
    }

    @Test
    void scriptsGetTheReleasedKeysAndUnits() throws IOException {
        Map.of(Figures.SCORE, 9, "p50", 1500, WarmUp.SECOND + 2, 4, "server 2: allocated", 7)
                .forEach((name, value) ->
                        figures.cell("put, 256 in flight", "before").put(name, 2, value, ""));
        figures.cell("put, 100,000 keys, 256 in flight", "redis").put(Figures.FAILED, 1, 1, "");
        figures.cell("a new member for 50 MB, no rate limit", "ratis").put(Figures.SCORE, 1, 2500, "");
        for (int megabytes : List.of(50, 5)) {
            Figures.Cell restart = figures.cell("restart with " + megabytes + " MB", "balsa");
            restart.put(Figures.SCORE, 1, megabytes, "");
            restart.put("RocksDB.open", 1, 2, "");
        }

        new Report("as-users", figures, Map.of()).write(directory);

        assertThat(Files.readAllLines(directory.resolve("results.tsv")))
                .containsExactly(
                        "balsa\tlarge/large restart ms\t1\t48.0",
                        "balsa\tlarge/small restart ms\t1\t3.0",
                        "before\tPUT:256/p50\t2\t1.5",
                        "before\tPUT:256/rate\t2\t9.0",
                        "before\tPUT:256/second server allocated bytes\t2\t7.0",
                        "before\tPUT:start/second 2\t2\t4.0",
                        "ratis\tlarge/new member s\t1\t2.5",
                        "redis\tMANY_KEYS:256/failed\t1\t1.0");
    }

    @Test
    void theHtmlIsWellFormedAndNeedsNoOtherFile() throws Exception {
        report.write(directory);
        Path page = directory.resolve("report.html");

        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(page.toFile())
                        .getDocumentElement()
                        .getTextContent())
                .contains(ROW, "Version <7>");
        assertThat(page).content().contains("<svg").doesNotContain("src=", "href=", "${", "NaN");
    }

    @Test
    void aChartHasRoomForTheWholeInterval() {
        figures.rows.get(ROW).remove("redis");

        // 1,000 ± 248 on a scale of 168 pixels that starts at 172.
        assertThat(Chart.draw(figures.rows).source())
                .contains("M172 50h135", "M274 50H340", "ops/s, higher is better", Chart.LEGEND);
    }

    @Test
    void aChartOfAFixedRateShowsTheLatency() {
        assertThat(Chart.draw(Map.of("free lock, 1000 per second", figures.rows.get(ROW)))
                        .source())
                .contains(">1,500†<", "median latency in µs, lower is better")
                .doesNotContain("NaN");
    }

    @Test
    void aFixedRateComparesTheLatenciesOfProductsThatKeepUp() {
        Figures paced = new Figures();
        List<String> columns = List.of("balsa", "redis", "consul");
        for (String column : columns) {
            Figures.Cell cell = paced.cell("lock, 100 per second", column);
            cell.put(Figures.SCORE, 1, column.equals("consul") ? 80 : 100, "ops/s");
            cell.put("p50", 1, 1000 + 1000 * columns.indexOf(column), "us");
        }
        assertThat(Tables.results(paced).markdown(false).lines())
                .containsSequence(
                        "|   | Redis | 100 ops/s | 0.5 | 2 |", "|   | Consul | 80 ops/s overloaded |   |   |");
    }

    @ParameterizedTest
    @CsvSource({
        "ops/s, 300, 0, 300 | SOFAJRaft: 200 | 1.5× faster",
        "ops/s, 160, 0, 160 | SOFAJRaft: 200 | 1.3× slower",
        "ops/s, 230, 0, 230 | SOFAJRaft: 200 | tie",
        "ops/s, 170, 0, 170 | SOFAJRaft: 200 | tie",
        "ops/s, 300, 50, 300 | SOFAJRaft: 200 | too noisy to tell",
        "ms/op, 50, 0, 50 ms each | jgroups-raft: 100 ms each | 2× faster",
        "ms/op, 150, 0, 150 ms each | jgroups-raft: 100 ms each | 1.5× slower",
    })
    void theVerdictComparesWithTheBestOtherProduct(String unit, int score, int scatter, String expected) {
        figures.rows.clear();
        for (int round = 1; round <= 3; round++) {
            figures.cell("Raft read", "balsa").put(Figures.SCORE, round, score + scatter * (round - 2), unit);
            figures.cell("Raft read", "jgroups-raft").put(Figures.SCORE, round, 100, unit);
            figures.cell("Raft read", "sofa-jraft").put(Figures.SCORE, round, 200, unit);
        }
        assertThat(ReadmeTable.markdown(figures))
                .containsOnlyOnce("Raft read")
                .contains("| Raft read (Balsa's worst) | " + expected + " |");
    }

    @Test
    void aLatencyDoesNotStandAmongRates() {
        figures.cell("Raft commit", "balsa").put(Figures.SCORE, 1, 900, "ops/s");
        figures.cell("Raft read", "balsa").put(Figures.SCORE, 1, 40, "ms/op");

        assertThat(SummaryTables.detailed(figures))
                .containsSubsequence("library, per second", "Raft commit", "library, time per operation", "Raft read")
                .containsOnlyOnce("Raft commit")
                .containsOnlyOnce("Raft read");
    }

    @Test
    void theManualGetsAllNeighbors() throws IOException {
        Figures beside = new Figures();
        Figures.Cell light = beside.cell("put, 125 per second, beside one", "balsa");
        light.put("p50", 1, 2000, "us");
        light.put("p99", 1, 9000, "us");
        light.put(NeighborsBenchmark.LOST, 1, 0, "");
        for (String column : List.of("before", "balsa", "etcd")) {
            Figures.Cell cell = beside.cell("put, 125 per second, beside writers", column);
            for (int round = 1; round <= 2; round++) {
                cell.put("p50", round, 60_000, "us");
                cell.put(NeighborsBenchmark.RATE, round, 58, "puts/s");
                cell.put(NeighborsBenchmark.LOST, round, column.equals("etcd") ? round - 1 : 0, "");
            }
        }
        Path manual = Files.copy(Path.of("../docs/reference/performance.md"), directory.resolve("performance.md"));
        Path details = Files.writeString(directory.resolve("benchmarks.md"), "# Tables");
        Report neighbors = new Report("neighbors", beside, Map.of());

        neighbors.publish(manual);

        String row = "| beside writers | 60 | 60, **lock lost** in 1 of 2 rounds |";
        assertThat(manual).content().contains("| beside one | 2 / 9 |   |", row, "| beside writers | 58 | 58 |");
        assertThat(details).hasContent("# Tables");
        assertThat(neighbors.text(false)).containsPattern("p99 in ms \\| +Balsa \\| +before \\|");
    }

    @Test
    void readmeHasAtMostEightRowsAndEndsWithTheWorst() {
        figures.rows.clear();
        for (int load = 1; load <= 10; load++) {
            figures.cell("free lock, " + load, "balsa").put(Figures.SCORE, 1, 900, "ops/s");
            figures.cell("free lock, " + load, "redis").put(Figures.SCORE, 1, 450, "ops/s");
        }
        for (int score : List.of(300, 100, 200)) {
            figures.cell("rare " + score, "balsa").put(Figures.SCORE, 1, score, "ops/s");
            figures.cell("rare " + score, "consul").put(Figures.SCORE, 1, 400, "ops/s");
        }
        assertThat(ReadmeTable.markdown(figures).strip().lines().skip(2))
                .hasSize(8)
                .startsWith("| free lock, 1 | 900 | Redis: 450 | 2× faster |")
                .endsWith("| rare 100 (Balsa's worst) | 100 | Consul: 400 | 4× slower |");

        figures.cell("broken", "balsa").put(Figures.FAILED, 1, 1, "");
        assertThat(ReadmeTable.markdown(figures)).contains("| broken (Balsa's worst) | failed |");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Version 3.4.23. Three members.                | etcd 3.4.23
                    Version 3.6.0-rc.1. Three members.            | etcd 3.6.0
                    Version of an unknown version. Three members. | etcd
                    etcd is not installed.                        | etcd
                    """)
    void theNeighborsHeadingsNameAKnownVersion(String fact, String heading) {
        Figures beside = new Figures();
        beside.cell("put, 125 per second, without neighbors", "etcd").put("p50", 1, 2000, "us");

        assertThat(NeighborTables.detailed(beside, Map.of("etcd", fact), false))
                .contains("in ms | " + heading + " |")
                .containsOnlyOnce("without neighbors");
    }

    @Test
    void onlyTheDetailedSummaryHasOtherSetups() {
        String plain = ReadmeTable.markdown(figures);
        figures.cell(ROW, "floor").put(Figures.SCORE, 1, 4000, "ops/s");
        figures.cell("Raft core commit", "balsa").put(Figures.SCORE, 1, 7, "ops/s");

        assertThat(ReadmeTable.markdown(figures)).isEqualTo(plain);
        assertThat(SummaryTables.detailed(figures))
                .contains("| floor | 4,000 | 4× faster |", "| Raft core commit | Balsa | 7 |");
    }

    @Test
    void blockingCommitsGetAVerdict() {
        figures.rows.clear();
        String row = "Raft commit, 256 blocking callers on virtual threads";
        figures.cell(row, "balsa").put(Figures.SCORE, 1, 900, "ops/s");
        figures.cell(row, "jgroups-raft").put(Figures.SCORE, 1, 450, "ops/s");

        assertThat(ReadmeTable.markdown(figures))
                .contains("| " + row + " (Balsa's worst) | 900 | jgroups-raft: 450 | 2× faster |");
    }

    @Test
    void blockingReadsStandBesideTheLockedMapAndGetNoVerdict() {
        String row = "Raft lease read, 16 blocking callers";
        figures.cell(row, "balsa").put(Figures.SCORE, 1, 900, "ops/s");
        figures.cell(row, "sofa-jraft").put(Figures.SCORE, 1, 9, "ops/s");
        figures.cell(row, "locked map").put(Figures.SCORE, 1, 450, "ops/s");

        assertThat(ReadmeTable.markdown(figures)).doesNotContain(row);
        assertThat(SummaryTables.detailed(figures).lines())
                .containsSequence(
                        "| " + row + " | Balsa | 900 |   |",
                        "| " + row + " | SOFAJRaft | 9 | 100× slower |",
                        "| " + row + " | Map with read-write lock | 450 | 2× slower |");
    }

    @ParameterizedTest
    @CsvSource({"balsa, true", "embedded, true", "embedded follower, true", "balsa-chronicle, true", "floor, false"})
    void eachSetupOfBalsaHasItsColor(String column, boolean isBalsa) {
        String chart = Chart.draw(Map.of(ROW, Map.of(column, figures.cell(ROW, column))))
                .source();

        assertThat(chart.contains("#e0a030")).isEqualTo(isBalsa);
    }

    @Test
    void readmeNamesTheCommandAndIgnoresAnEarlierBuild() throws IOException {
        Path readme = Files.copy(Path.of("../README.md"), directory.resolve("README.md"));
        figures.cell(ROW, "before").put(Figures.SCORE, 1, 7777, "ops/s");
        String run = "`./balsa bench --before /old/balsa.jar --measure 9` on Monday. Rounds: 1.";

        new Report("comparison", figures, Map.of("Run", run, "Machine", "a laptop.")).publish(readme);

        assertThat(Files.readString(readme))
                .contains("| Redis: 2,000 | 2× slower |", "\n`./balsa bench --measure 9` on a laptop.\n")
                .doesNotContain("7,780");
    }

    @Test
    void theFirstRunOfAPresetAddsItsSection() throws IOException {
        Path manual = Files.writeString(directory.resolve("performance.md"), "# Performance\n");
        Path details = Files.writeString(directory.resolve("benchmarks.md"), "# Tables\n");
        Report reads = new Report("reads", figures, Map.of());

        reads.publish(manual);
        reads.publish(manual);

        assertThat(manual).hasContent("# Performance");
        assertThat(Files.readString(details))
                .startsWith("# Tables")
                .containsOnlyOnce("## Preset reads")
                .containsOnlyOnce("(images/reads.svg)");
    }

    @Test
    void theManualAndReadmeTakeTheResults() throws IOException {
        Path readme = Files.copy(Path.of("../README.md"), directory.resolve("README.md"));
        Path manual = Files.copy(
                Path.of("../docs/reference/performance.md"),
                Files.createDirectories(directory.resolve("docs/reference")).resolve("performance.md"));
        Path details = Files.copy(Path.of("../docs/reference/benchmarks.md"), manual.resolveSibling("benchmarks.md"));
        Path internals = Files.copy(
                Path.of("../docs/internals/benchmarking.md"),
                Files.createDirectory(directory.resolve("docs/internals")).resolve("benchmarking.md"));
        new Report("latency", figures, Map.of()).check(manual);
        for (Path page : List.of(readme, manual, readme, manual)) {
            report.publish(page);
        }

        assertThat(Files.readString(readme))
                .containsOnlyOnce("| 1,000 | Redis: 2,000 | 2× slower |")
                .contains("A busy one.")
                .doesNotContain("Rounds: 9.", "±", "†", "‡");
        assertThat(Files.readString(manual))
                .containsOnlyOnce("| 1,000† | 2,000‡ (0.5× ± 25 %) |")
                .contains(Tables.MARKS, "(../images/comparison.svg)", "Rounds: 9. A busy one.", "## Tuning");
        assertThat(Files.readString(internals))
                .containsOnlyOnce("Version <7>")
                .containsOnlyOnce("| server 1 | GC 3 | 12 |");
        assertThat(Files.readString(details))
                .as("the scores and the chart stand only in the summary")
                .contains("| " + ROW + " | Balsa | 1.5 |")
                .doesNotContain("| score |", "comparison.svg");
        assertThat(directory.resolve("docs/images/comparison.svg")).exists();
    }
}
