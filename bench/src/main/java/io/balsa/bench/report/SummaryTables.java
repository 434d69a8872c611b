package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Summarizes the comparison in Markdown tables with a column per product, for the backends and the Raft libraries. */
final class SummaryTables {
    /** A blocking read runs on the caller's thread in Balsa and in a callback in SOFAJRaft, so it gets no verdict. */
    private static final String LIBRARY_ROWS = "Raft (?!core|.*read.*blocking callers).*";

    private static final List<Subject> SUBJECTS = List.of(
            new Subject("Locks and discovery", "(?!Raft ).*", List.of(Figures.BALSA, "redis", "zookeeper", "consul")),
            new Subject("Raft library", LIBRARY_ROWS, List.of(Figures.BALSA, "jgroups-raft", "sofa-jraft")));

    private record Subject(String title, String rowPattern, List<String> columns) {
        boolean shows(String row, String column) {
            return row.matches(rowPattern) && columns.contains(column);
        }
    }

    private SummaryTables() {}

    /** Whether a cell belongs to the comparison of products, and not to the other setups. */
    static boolean compares(String row, String column) {
        return SUBJECTS.stream().anyMatch(subject -> subject.shows(row, column));
    }

    /** With ratios, errors and marks, and a third table for the results that fit neither. */
    static String detailed(Figures figures) {
        List<List<String>> rest = new ArrayList<>();
        rest.add(List.of("Other setups, per second", "setup", "score", "vs. Balsa's default setup"));
        figures.rows.forEach((row, cells) -> cells.keySet().stream()
                .filter(column -> !compares(row, column))
                .forEach(column -> rest.add(otherSetup(row, cells, column))));
        return tables(figures) + new Table(2, rest).markdown(false) + Tables.MARKS + "\n\n";
    }

    /** Some of these setups are Balsa's own, so the ratio is that of the setup, and names its direction. */
    private static List<String> otherSetup(String row, Map<String, Cell> cells, String column) {
        Cell cell = cells.get(column);
        Estimate lead = lead(row, cells, column);
        String ratio = Double.isFinite(lead.value()) ? fasterOrSlower(1 / lead.value()) + relativeError(lead) : "";
        return List.of(row, Tables.title(column), number(cell) + Tables.marks(cell), ratio);
    }

    private static String tables(Figures figures) {
        return SUBJECTS.stream()
                .map(subject -> table(figures, subject, false).markdown(false)
                        + table(figures, subject, true).markdown(false))
                .collect(Collectors.joining());
    }

    /** Rates and durations get separate tables, so that each heading holds for all its rows. */
    private static Table table(Figures figures, Subject subject, boolean ofDurations) {
        List<String> headings =
                new ArrayList<>(List.of(subject.title() + (ofDurations ? ", time per operation" : ", per second")));
        subject.columns().forEach(column -> headings.add(Tables.title(column)));
        List<List<String>> lines = new ArrayList<>(List.of(headings));
        figures.rows.forEach((row, cells) -> {
            if (cells.keySet().stream().anyMatch(column -> subject.shows(row, column))
                    && cells.values().stream().anyMatch(SummaryTables::isDuration) == ofDurations) {
                List<String> line = new ArrayList<>(List.of(row));
                for (String column : subject.columns()) {
                    line.add(detailedScore(row, cells, column));
                }
                lines.add(line);
            }
        });
        return new Table(1, lines);
    }

    private static String detailedScore(String row, Map<String, Cell> cells, String column) {
        Cell cell = cells.get(column);
        if (cell == null) {
            return "";
        }
        Estimate lead = lead(row, cells, column);
        String error = relativeError(lead);
        return number(cell)
                + Tables.marks(cell)
                + (Double.isFinite(lead.value()) ? " (" + Estimate.number(lead.value(), 2) + "×" + error + ")" : "");
    }

    private static String relativeError(Estimate ratio) {
        return Double.isFinite(ratio.error()) ? " ± " + Math.round(100 * ratio.error() / ratio.value()) + " %" : "";
    }

    static String number(Cell cell) {
        return Estimate.number(cell.mean(Figures.SCORE))
                + (isDuration(cell) ? " " + cell.unit(Figures.SCORE).replace("/op", " each") : "");
    }

    private static boolean isDuration(Cell cell) {
        return cell.unit(Figures.SCORE).endsWith("/op");
    }

    /** Balsa's speed as a multiple of the column's, whether the row compares rates or latencies. */
    static Estimate lead(String row, Map<String, Cell> cells, String column) {
        Estimate ratio = Tables.ratio(row, cells, column);
        return isDuration(cells.get(column)) || FixedRate.of(row).isPresent()
                ? new Estimate(1, 0).dividedBy(ratio)
                : ratio;
    }

    static String fasterOrSlower(double speed) {
        return Estimate.number(Math.max(speed, 1 / speed), 2) + (speed > 1 ? "× faster" : "× slower");
    }
}
