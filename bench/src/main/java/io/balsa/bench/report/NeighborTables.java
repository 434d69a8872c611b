package io.balsa.bench.report;

import io.balsa.bench.NeighborsBenchmark;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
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

    /** A failure of Balsa is worse than any latency. Its own median decides only if no other product was measured. */
    private static final Comparator<Map<String, Cell>> BEST_FIRST = Comparator.comparing(
                    (Map<String, Cell> row) -> hasFailed(balsa(row)))
            .thenComparingDouble(NeighborTables::ratio)
            .thenComparingDouble(row -> balsa(row).mean("p50"));

    private NeighborTables() {}

    /** All rows: one table for the quiet client, and one for its neighbors. */
    static String detailed(Figures figures, Map<String, String> facts, boolean aligned) {
        return table(figures.rows, facts, "quiet put, p50 / p99 in ms", cell -> quiet(cell, true))
                        .markdown(aligned)
                + table(figures.rows, facts, "the neighbors' puts per second", NeighborTables::rate)
                        .markdown(aligned);
    }

    /** The row without neighbors, and of the others those in which Balsa does best and worst. */
    static String plain(Figures figures, Map<String, String> facts) {
        Map<String, Map<String, Cell>> shown = new LinkedHashMap<>(figures.rows);
        shown.keySet().removeIf(row -> !row.contains(BASELINE));
        List<String> ranked = figures.rows.keySet().stream()
                .filter(row -> !row.contains(BASELINE))
                .sorted(Comparator.comparing(figures.rows::get, BEST_FIRST))
                .toList();
        if (ranked.size() == 1) {
            shown.put(ranked.get(0), figures.rows.get(ranked.get(0)));
        } else if (ranked.size() > 1) {
            String best = ranked.get(0);
            String worst = ranked.get(ranked.size() - 1);
            shown.put(best + " (Balsa's best)", figures.rows.get(best));
            shown.put(worst + " (Balsa's worst)", figures.rows.get(worst));
        }
        return table(shown, facts, "A quiet client's put, p50 in ms", cell -> quiet(cell, false))
                .markdown(false);
    }

    private static Cell balsa(Map<String, Cell> row) {
        return row.getOrDefault(Figures.BALSA, new Cell());
    }

    private static boolean hasFailed(Cell cell) {
        return Double.isNaN(cell.mean("p50"))
                || cell.mean(NeighborsBenchmark.LOST) > 0
                || !cell.rounds(NeighborsBenchmark.FAILED).isEmpty();
    }

    /** Balsa's median divided by that of the fastest other product; 0 if no other has one. */
    private static double ratio(Map<String, Cell> row) {
        double fastest = row.entrySet().stream()
                .filter(column -> !column.getKey().equals(Figures.BALSA))
                .mapToDouble(column -> column.getValue().mean("p50"))
                .filter(Double::isFinite)
                .min()
                .orElse(Double.POSITIVE_INFINITY);
        return balsa(row).mean("p50") / fastest;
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
