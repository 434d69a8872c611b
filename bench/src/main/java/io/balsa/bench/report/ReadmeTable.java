package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** README's one table: Balsa beside the fastest other product, in the commonest operations and in its worst one. */
final class ReadmeTable {
    private static final int MAX_ROWS = 8;

    private static final String COMMON_ROWS = "Raft commit, 256 in flight"
            + "|(Raft linearizable read|one caller|free lock|contended lock|registration|strong lookup).*";

    /** Ratios differ by almost this factor between runs, which the interval of one round does not show. */
    private static final double MIN_LEAD = 1.2;

    private record Row(String name, Map<String, Cell> cells) {
        Cell balsa() {
            return cells.getOrDefault(Figures.BALSA, new Cell());
        }

        Estimate leadOver(String column) {
            return SummaryTables.lead(name, cells, column);
        }

        Optional<String> fastestOther() {
            return cells.keySet().stream()
                    .filter(column -> SummaryTables.compares(name, column))
                    .filter(column -> Double.isFinite(leadOver(column).value()))
                    .min(Comparator.comparingDouble(column -> leadOver(column).value()));
        }

        /** A failure is worse than any score, and a row without another product is never the worst. */
        double rank() {
            if (balsa().rounds(Figures.SCORE).isEmpty()) {
                return 0;
            }
            return fastestOther().map(column -> leadOver(column).value()).orElse(Double.POSITIVE_INFINITY);
        }
    }

    private ReadmeTable() {}

    static String markdown(Figures figures) {
        List<Row> compared = figures.rows.entrySet().stream()
                .map(row -> new Row(row.getKey(), row.getValue()))
                .filter(row -> SummaryTables.compares(row.name(), Figures.BALSA))
                .toList();
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("operations per second", "Balsa", "the fastest other", "verdict"));
        compared.stream().min(Comparator.comparingDouble(Row::rank)).ifPresent(worst -> {
            compared.stream()
                    .filter(row -> !row.equals(worst) && row.name().matches(COMMON_ROWS))
                    .limit(MAX_ROWS - 1)
                    .forEach(row -> lines.add(line(row.name(), row)));
            lines.add(line(worst.name() + " (Balsa's worst)", worst));
        });
        return new Table(1, lines).markdown(false);
    }

    private static List<String> line(String title, Row row) {
        Optional<String> other = row.fastestOther();
        return List.of(
                title,
                row.balsa().rounds(Figures.SCORE).isEmpty() ? Figures.FAILED : SummaryTables.number(row.balsa()),
                other.map(column -> Tables.title(column) + ": "
                                + SummaryTables.number(row.cells().get(column)))
                        .orElse(""),
                other.map(column -> verdict(row.leadOver(column))).orElse(""));
    }

    private static String verdict(Estimate lead) {
        if (Math.max(lead.value(), 1 / lead.value()) < MIN_LEAD) {
            return "tie";
        }
        if (Math.abs(lead.value() - 1) <= lead.error()) {
            return "too noisy to tell";
        }
        return SummaryTables.fasterOrSlower(lead.value());
    }
}
