package io.balsa.bench.report;

import io.balsa.bench.NeighborsBenchmark;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Summarizes the preset {@code neighbors} in Markdown tables with a column per product. */
final class NeighborTables {
    /** The preset's name for the baseline row. */
    private static final String BASELINE = "without neighbors";

    /** The start of a product's fact, which the harness records from the installed program or the bundled library. */
    private static final Pattern VERSION = Pattern.compile("Version (\\d+(\\.\\d+)+)");

    private NeighborTables() {}

    /** All rows: one table for the quiet client, and one for its neighbors. */
    static String detailed(Figures figures, Map<String, String> facts, boolean aligned) {
        return table(figures.rows, facts, "quiet put, p50 / p99 in ms", cell -> quiet(cell, true))
                        .markdown(aligned)
                + table(figures.rows, facts, "the neighbors' puts per second", NeighborTables::rate)
                        .markdown(aligned);
    }

    /** Only the two extremes: the row without neighbors, and the last row, which has the heaviest ones. */
    static String plain(Figures figures, Map<String, String> facts) {
        String last =
                figures.rows.keySet().stream().reduce((first, second) -> second).orElseThrow();
        Map<String, Map<String, Cell>> extremes = new LinkedHashMap<>(figures.rows);
        extremes.keySet().removeIf(row -> !row.contains(BASELINE) && !row.equals(last));
        return table(extremes, facts, "A quiet client's put, p50 in ms", cell -> quiet(cell, false))
                .markdown(false);
    }

    private static Table table(
            Map<String, Map<String, Cell>> rows, Map<String, String> facts, String title, Function<Cell, String> text) {
        List<String> columns = rows.values().stream()
                .flatMap(cells -> cells.keySet().stream())
                .distinct()
                .toList();
        List<String> headings = new ArrayList<>(List.of(title));
        columns.forEach(column -> headings.add(heading(column, facts)));
        List<List<String>> lines = new ArrayList<>(List.of(headings));
        rows.forEach((row, cells) -> {
            List<String> line = new ArrayList<>(List.of(row.replaceFirst(".* per second, ", "")));
            columns.forEach(column -> line.add(text.apply(cells.getOrDefault(column, new Cell()))));
            if (line.stream().skip(1).anyMatch(each -> !each.isEmpty())) {
                lines.add(line);
            }
        });
        return new Table(1, lines);
    }

    /** Another product's name, with its version if that is known. The commit below the tables identifies Balsa. */
    private static String heading(String column, Map<String, String> facts) {
        String product = Tables.title(column);
        Matcher version = VERSION.matcher(facts.getOrDefault(product, ""));
        return version.lookingAt() ? product + " " + version.group(1) : product;
    }

    private static String quiet(Cell cell, boolean withTail) {
        String tail = Tables.millis(cell.percentile("p99"));
        Map<Integer, Double> locks = cell.rounds(NeighborsBenchmark.LOST);
        long lost = locks.values().stream().filter(each -> each > 0).count();
        return (Tables.millis(cell.percentile("p50"))
                        + (withTail && !tail.isEmpty() ? " / " + tail : "")
                        + (lost == 0 ? "" : ", **lock lost**")
                        + (lost == 0 || locks.size() == 1 ? "" : " in " + lost + " of " + locks.size() + " rounds")
                        + (cell.rounds(NeighborsBenchmark.FAILED).isEmpty() ? "" : ", some puts failed")
                        + Tables.marks(cell))
                .strip();
    }

    private static String rate(Cell cell) {
        return Estimate.number(cell.mean(NeighborsBenchmark.RATE));
    }
}
