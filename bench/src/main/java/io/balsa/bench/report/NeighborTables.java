package io.balsa.bench.report;

import io.balsa.bench.NeighborsBenchmark;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Summarizes the preset {@code neighbors} in Markdown tables with a column per product. */
final class NeighborTables {
    private NeighborTables() {}

    /** All rows: one table for the quiet client, and one for its neighbors. */
    static String detailed(Figures figures, boolean aligned) {
        return table(figures.rows, "quiet put, p50 / p99 in ms", cell -> quiet(cell, true))
                        .markdown(aligned)
                + table(figures.rows, "the neighbors' puts per second", NeighborTables::rate)
                        .markdown(aligned);
    }

    /** Only the last row, which has the heaviest neighbors. */
    static String plain(Figures figures) {
        String last =
                figures.rows.keySet().stream().reduce((first, second) -> second).orElseThrow();
        return table(
                        Map.of(last, figures.rows.get(last)),
                        "A quiet client's put, p50 in ms",
                        cell -> quiet(cell, false))
                .markdown(false);
    }

    private static Table table(Map<String, Map<String, Cell>> rows, String title, Function<Cell, String> text) {
        List<String> columns = rows.values().stream()
                .flatMap(cells -> cells.keySet().stream())
                .distinct()
                .toList();
        List<String> headings = new ArrayList<>(List.of(title));
        columns.forEach(column -> headings.add(Tables.title(column)));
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
