package io.balsa.bench.report;

import io.balsa.bench.GapBenchmark;
import io.balsa.bench.ProcessCosts;
import io.balsa.bench.WarmUp;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of a run. */
public final class Tables {
    static final String MARKS =
            "± is a 95 % confidence interval over the rounds; with one round it covers only the iterations, and not how JVMs differ.\n"
                    + "† The warm-up reached its time limit before the rate was flat and the JIT compilers were idle. ‡ The client or adapter used more CPU time than the servers, so it may be the limit. § While it waited for its turn, it used over 10 % of a core, which may have slowed the others.";
    static final String LEGEND =
            "For rates, a ratio below 1 means that Balsa is slower. At a fixed arrival rate it compares p50, so below 1 Balsa is quicker. "
                    + MARKS;

    private static final Map<String, String> TITLES = Map.ofEntries(
            Map.entry(Figures.BALSA, "Balsa"),
            Map.entry("embedded", "Balsa, embedded"),
            Map.entry("embedded follower", "Balsa, embedded follower"),
            Map.entry("redis", "Redis"),
            Map.entry("zookeeper", "ZooKeeper"),
            Map.entry("consul", "Consul"),
            Map.entry("default consul", "Consul, default timeouts"),
            Map.entry("consul without adapter", "Consul, no adapter"),
            Map.entry("cluster-key", "Balsa, cluster key"),
            Map.entry("typed", "Balsa, typed state"),
            Map.entry("balsa-chronicle", "Chronicle Queue log"),
            Map.entry("locked map", "Map with read-write lock"),
            Map.entry("sofa-jraft", "SOFAJRaft"),
            Map.entry("ratis", "Ratis"),
            Map.entry("aeron-cluster", "Aeron Cluster"),
            Map.entry("microraft", "MicroRaft"));

    /** Figures that every load has, as opposed to a benchmark's own findings. */
    private static final Pattern COMMON = Pattern.compile(String.join(
            "|",
            "p[0-9.]+|max|warm-up|.*: .*",
            Figures.SCORE,
            Figures.FAILED,
            Figures.MISSING,
            Figures.ITERATION + ".*",
            GapBenchmark.GAP,
            WarmUp.FLAT,
            WarmUp.START,
            ProcessCosts.CPU,
            ProcessCosts.IDLE,
            ProcessCosts.CLIENT_SHARE));

    private static final String RATIO = "Balsa ÷ product";

    private Tables() {}

    /** The heading of a column. */
    public static String title(String column) {
        return TITLES.getOrDefault(column, column);
    }

    /** One line for a trial that has just been measured. */
    public static String progress(Cell cell) {
        return score(cell)
                + Stream.of("p50", "p99")
                        .filter(name -> !millis(cell.percentile(name)).isEmpty())
                        .map(name -> ", " + name + " " + millis(cell.percentile(name)) + " ms")
                        .collect(Collectors.joining());
    }

    static Table results(Figures figures) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of(
                "operation",
                "product",
                Figures.SCORE,
                RATIO,
                "p50, ms",
                "p50 ÷ floor",
                "p99, ms",
                "p99.9, ms",
                WarmUp.START + ", ops/s",
                "CPU, µs/op",
                "idle, % of a core"));
        figures.rows.forEach((row, cells) -> {
            String label = row;
            for (Map.Entry<String, Cell> entry : cells.entrySet()) {
                Cell cell = entry.getValue();
                lines.add(List.of(
                        label,
                        title(entry.getKey()),
                        score(cell) + FixedRate.mark(row, cell),
                        ratio(row, cells, entry.getKey()).text(),
                        millis(FixedRate.latency(row, cell, "p50")),
                        Estimate.pairedRatio(
                                        cell.rounds("p50"),
                                        cells.getOrDefault("floor", new Cell()).rounds("p50"))
                                .text(),
                        millis(FixedRate.latency(row, cell, "p99")),
                        millis(FixedRate.latency(row, cell, "p99.9")),
                        Estimate.number(cell.mean(WarmUp.START)),
                        Estimate.number(cell.mean(ProcessCosts.CPU)),
                        Estimate.number(cell.mean(ProcessCosts.IDLE), 2)));
                label = "";
            }
        });
        return new Table(2, lines);
    }

    /** The results that the summary lacks. */
    static Table details(Figures figures) {
        return results(figures.where((column, cell) -> !cell.rounds("p50").isEmpty()))
                .without(List.of(Figures.SCORE, RATIO));
    }

    /** What the benchmarks and JMH's profilers have found besides rates and latencies. */
    static Table findings(Figures figures) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("operation", "product", "further figures"));
        figures.rows.forEach((row, cells) -> cells.forEach((column, cell) -> lines.add(List.of(
                row,
                title(column),
                cell.values.keySet().stream()
                        .filter(name -> !COMMON.matcher(name).matches() && Double.isFinite(cell.mean(name)))
                        .map(name -> (name + " " + Estimate.number(cell.mean(name)) + " " + cell.unit(name)).strip())
                        .collect(Collectors.joining(", "))))));
        lines.removeIf(line -> line.get(2).isEmpty());
        return new Table(3, lines);
    }

    /** The costs of one operation in each process, for some rows and columns. */
    static Table processes(Figures figures, BiPredicate<String, String> shown) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of(
                "operation",
                "process",
                "CPU by thread, µs",
                "CPU, µs",
                "allocated bytes",
                "system calls",
                "read and write calls"));
        figures.rows.forEach((row, cells) -> cells.forEach((column, cell) -> {
            String label = row + ": " + title(column);
            for (String name : cell.values.keySet()) {
                if (name.endsWith(": " + ProcessCosts.CPU) && shown.test(row, column)) {
                    lines.add(process(label, name.split(":", 2)[0], cell));
                    label = "";
                }
            }
        }));
        return new Table(3, lines);
    }

    private static List<String> process(String label, String process, Cell cell) {
        String prefix = process + ": thread ";
        String threads = cell.values.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .sorted(Comparator.comparing(name -> -cell.mean(name)))
                .map(name -> name.substring(prefix.length()) + " " + Estimate.number(cell.mean(name), 2))
                .collect(Collectors.joining(", "));
        String allocated = process.equals("application") ? "gc.alloc.rate.norm" : process + ": allocated";
        return Stream.concat(
                        Stream.of(label, process, threads),
                        Stream.of(
                                        process + ": " + ProcessCosts.CPU,
                                        allocated,
                                        process + ": system calls",
                                        process + ": read and write calls")
                                .map(name -> Estimate.number(cell.mean(name))))
                .toList();
    }

    static Estimate ratio(String row, Map<String, Cell> cells, String column) {
        Cell balsa = column.equals(Figures.BALSA) ? new Cell() : cells.getOrDefault(Figures.BALSA, new Cell());
        Cell other = cells.get(column);
        Estimate unpaired = FixedRate.compared(row, balsa).dividedBy(FixedRate.compared(row, other));
        String figure = FixedRate.of(row).isPresent() ? "p50" : Figures.SCORE;
        Estimate paired = Estimate.pairedRatio(balsa.rounds(figure), other.rounds(figure));
        if (balsa.rounds(figure).size() == 1 && Double.isFinite(paired.value())) {
            paired = Estimate.pairedRatio(balsa.turns(), other.turns());
        }
        return Double.isFinite(paired.error()) && Double.isFinite(unpaired.value()) ? paired : unpaired;
    }

    private static String score(Cell cell) {
        return (cell.score().text() + " " + cell.unit(Figures.SCORE) + marks(cell)).strip();
    }

    static String marks(Cell cell) {
        int failures = cell.rounds(Figures.FAILED).size();
        return (cell.mean(WarmUp.FLAT) < 1 ? "†" : "")
                + (cell.mean(ProcessCosts.CLIENT_SHARE) > 50 ? "‡" : "")
                + (cell.mean(ProcessCosts.IDLE) > 10 ? "§" : "")
                + (failures > 0 ? " failed " + failures + "×" : "")
                + (cell.rounds(Figures.MISSING).isEmpty() ? "" : " run scripts/install-test-servers");
    }

    static String millis(Estimate micros) {
        return Estimate.number(micros.value() / 1000);
    }
}
