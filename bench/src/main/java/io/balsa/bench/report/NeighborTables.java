package io.balsa.bench.report;

import io.balsa.bench.NeighborsBenchmark;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Summarizes the preset {@code neighbors} in Markdown tables with a column per product. */
final class NeighborTables {
    /** The start of a product's fact, which the harness records from the installed program or the bundled library. */
    private static final Pattern VERSION = Pattern.compile("Version (\\d+(\\.\\d+)+)");

    private NeighborTables() {}

    /** All rows: one table for the quiet client, and one for its neighbors. */
    static String detailed(Figures figures, Map<String, String> facts, boolean aligned) {
        return table(figures.rows, facts, "quiet put, p50 / p99 in ms", NeighborTables::quiet)
                        .markdown(aligned)
                + table(figures.rows, facts, "the neighbors' puts per second", NeighborTables::rate)
                        .markdown(aligned);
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

    private static String quiet(Cell cell) {
        String tail = Tables.millis(cell.percentile("p99"));
        Map<Integer, Double> locks = cell.rounds(NeighborsBenchmark.LOST);
        long lost = locks.values().stream().filter(each -> each > 0).count();
        return (Tables.millis(cell.percentile("p50"))
                        + (tail.isEmpty() ? "" : " / " + tail)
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
