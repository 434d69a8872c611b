package io.balsa.bench.report;

import io.balsa.bench.FloorBenchmark;
import io.balsa.bench.GapBenchmark;
import io.balsa.bench.ProcessCosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;

/** All that a run has measured, by row and column. Not thread-safe. */
public final class Figures {
    /** The column that the others are compared with. */
    public static final String BALSA = "balsa";

    /** The figure of a fork that failed. */
    public static final String FAILED = "failed";

    /** The figure of a product whose server is not installed. */
    public static final String MISSING = "not installed";

    static final String SCORE = "score";
    static final String ITERATION = "iteration ";

    final Map<String, Map<String, Cell>> rows = new LinkedHashMap<>();

    /** The figures of one trial, by name and round. */
    public static final class Cell {
        final Map<String, Map<Integer, Double>> values = new TreeMap<>();
        private final Map<String, String> units = new HashMap<>();

        /** Sets one figure. */
        public void put(String figure, int round, double value, String unit) {
            values.computeIfAbsent(figure, none -> new TreeMap<>()).put(round, value);
            units.put(figure, unit);
        }

        /** Forgets an earlier attempt at a round. */
        public void clear(int round) {
            values.values().forEach(rounds -> rounds.remove(round));
        }

        /** Takes the results of one fork. */
        public void add(int round, RunResult result) {
            Result<?> score = result.getSecondaryResults().getOrDefault(GapBenchmark.GAP, result.getPrimaryResult());
            String unit = score.getScoreUnit();
            put(SCORE, round, score.getScore(), unit);
            result.getSecondaryResults()
                    .forEach((name, figure) -> put(name, round, figure.getScore(), figure.getScoreUnit()));
            if (result.getParams().getBenchmark().endsWith("Bandwidth") && unit.equals("us/op")) {
                put(
                        "bandwidth",
                        round,
                        FloorBenchmark.BANDWIDTH_BYTES
                                / result.getPrimaryResult().getScore(),
                        "MB/s");
            }
            int number = 1;
            for (IterationResult iteration : result.getAggregatedResult().getIterationResults()) {
                Result<?> each =
                        iteration.getSecondaryResults().getOrDefault(GapBenchmark.GAP, iteration.getPrimaryResult());
                put(ITERATION + number++, round, each.getScore(), unit);
            }
        }

        Map<Integer, Double> rounds(String figure) {
            return values.getOrDefault(figure, Map.of());
        }

        double mean(String figure) {
            return rounds(figure).values().stream()
                    .mapToDouble(value -> value)
                    .average()
                    .orElse(Double.NaN);
        }

        /** None if a fork had too few samples, since the mean would then cover only the fastest forks. */
        Estimate percentile(String name) {
            return rounds(name).size() < rounds(SCORE).size()
                    ? Estimate.NONE
                    : Estimate.of(rounds(name).values());
        }

        String unit(String figure) {
            return units.getOrDefault(figure, "").replaceFirst("^us", "µs");
        }

        /** The scores of two consecutive turns together, which ran in opposite orders. Empty for a trial that ran alone. */
        Map<Integer, Double> turns() {
            Map<Integer, Double> sums = new TreeMap<>();
            for (int i = 0; !rounds(ITERATION + (i + 1)).isEmpty(); i++) {
                sums.merge(i / 2, mean(ITERATION + (i + 1)), Double::sum);
            }
            return rounds(ProcessCosts.IDLE).isEmpty() ? Map.of() : sums;
        }

        /** Iterations of one JVM resemble each other more than JVMs do, so they give the error only if there is one fork. */
        Estimate score() {
            List<Double> iterations = values.keySet().stream()
                    .filter(name -> name.startsWith(ITERATION))
                    .map(this::mean)
                    .toList();
            return new Estimate(
                    mean(SCORE),
                    Estimate.of(rounds(SCORE).size() > 1 ? rounds(SCORE).values() : iterations)
                            .error());
        }
    }

    /** Adds the cell if it is new. */
    public Cell cell(String row, String column) {
        return rows.computeIfAbsent(row, none -> new LinkedHashMap<>()).computeIfAbsent(column, none -> new Cell());
    }

    /** Whether a round has a score. */
    public boolean has(String row, String column, int round) {
        return rows.getOrDefault(row, Map.of())
                .getOrDefault(column, new Cell())
                .rounds(SCORE)
                .containsKey(round);
    }

    Figures where(BiPredicate<String, Cell> isKept) {
        Figures rest = new Figures();
        rows.forEach((row, cells) -> rest.rows.put(row, new LinkedHashMap<>(cells)));
        for (Map<String, Cell> cells : rest.rows.values()) {
            cells.entrySet().removeIf(entry -> !isKept.test(entry.getKey(), entry.getValue()));
        }
        return rest;
    }

    /** Adds the figures of a file with the content of {@link #tsv}. */
    public void read(Path file) throws IOException {
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split("\t", -1);
            String[] name = fields[1].split("/", 2);
            cell(name[0], fields[0])
                    .put(name[1], Integer.parseInt(fields[2]), Double.parseDouble(fields[3]), fields[4]);
        }
    }

    /** A line has column, {@code ROW/FIGURE}, round, value and unit. */
    String tsv() {
        StringBuilder text = new StringBuilder();
        rows.forEach((row, cells) -> cells.forEach((column, cell) -> {
            for (String figure : cell.values.keySet()) {
                cell.rounds(figure)
                        .forEach((round, value) -> text.append(column + "\t" + row + "/" + figure + "\t" + round + "\t"
                                + value + "\t" + cell.unit(figure) + "\n"));
            }
        }));
        return text.toString();
    }
}
