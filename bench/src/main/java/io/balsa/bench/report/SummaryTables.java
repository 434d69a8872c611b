package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Summarizes the comparison in Markdown tables with a column per product, for the backends and the Raft libraries. */
final class SummaryTables {
    /** Ratios differ by almost this factor between runs, which the interval of one round does not show. */
    private static final double MIN_LEAD = 1.2;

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

    /** One number per cell, and a verdict per row. */
    static String plain(Figures figures) {
        return tables(figures, false);
    }

    /** With ratios, errors and marks, and a third table for the results that fit neither. */
    static String detailed(Figures figures) {
        List<List<String>> rest = new ArrayList<>();
        rest.add(List.of("Other setups, per second", "setup", "score", "vs. Balsa's default setup"));
        figures.rows.forEach((row, cells) -> cells.keySet().stream()
                .filter(column -> SUBJECTS.stream().noneMatch(subject -> subject.shows(row, column)))
                .forEach(column -> rest.add(otherSetup(row, cells, column))));
        return tables(figures, true) + new Table(2, rest).markdown(false) + Tables.MARKS + "\n\n";
    }

    /** Some of these setups are Balsa's own, so the ratio is that of the setup, and names its direction. */
    private static List<String> otherSetup(String row, Map<String, Cell> cells, String column) {
        Cell cell = cells.get(column);
        Estimate lead = lead(row, cells, column);
        String ratio = Double.isFinite(lead.value()) ? fasterOrSlower(1 / lead.value()) + relativeError(lead) : "";
        return List.of(row, Tables.title(column), number(cell) + Tables.marks(cell), ratio);
    }

    private static String tables(Figures figures, boolean isDetailed) {
        return SUBJECTS.stream()
                .map(subject -> table(figures, subject, isDetailed, false).markdown(false)
                        + table(figures, subject, isDetailed, true).markdown(false))
                .collect(Collectors.joining());
    }

    /** Rates and durations get separate tables, so that each heading holds for all its rows. */
    private static Table table(Figures figures, Subject subject, boolean isDetailed, boolean ofDurations) {
        List<String> headings =
                new ArrayList<>(List.of(subject.title() + (ofDurations ? ", time per operation" : ", per second")));
        subject.columns().forEach(column -> headings.add(Tables.title(column)));
        headings.add("Balsa vs. the best other");
        List<List<String>> lines = new ArrayList<>(List.of(headings));
        figures.rows.forEach((row, cells) -> {
            if (cells.keySet().stream().anyMatch(column -> subject.shows(row, column))
                    && cells.values().stream().anyMatch(SummaryTables::isDuration) == ofDurations) {
                List<String> line = new ArrayList<>(List.of(row));
                for (String column : subject.columns()) {
                    line.add(isDetailed ? detailedScore(row, cells, column) : plainScore(cells.get(column)));
                }
                line.add(isDetailed ? "" : verdict(row, cells, subject.columns()));
                lines.add(line);
            }
        });
        return new Table(1, lines);
    }

    private static String plainScore(Cell cell) {
        if (cell == null) {
            return "";
        }
        if (cell.rounds(Figures.SCORE).isEmpty()) {
            return cell.rounds(Figures.MISSING).isEmpty() ? Figures.FAILED : Figures.MISSING;
        }
        return number(cell);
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

    private static String number(Cell cell) {
        return Estimate.number(cell.mean(Figures.SCORE))
                + (isDuration(cell) ? " " + cell.unit(Figures.SCORE).replace("/op", " each") : "");
    }

    private static boolean isDuration(Cell cell) {
        return cell.unit(Figures.SCORE).endsWith("/op");
    }

    /** Balsa's speed as a multiple of the column's, whether the row compares rates or latencies. */
    private static Estimate lead(String row, Map<String, Cell> cells, String column) {
        Estimate ratio = Tables.ratio(row, cells, column);
        return isDuration(cells.get(column)) || FixedRate.of(row).isPresent()
                ? new Estimate(1, 0).dividedBy(ratio)
                : ratio;
    }

    private static String verdict(String row, Map<String, Cell> cells, List<String> columns) {
        return columns.stream()
                .filter(cells::containsKey)
                .map(column -> lead(row, cells, column))
                .filter(lead -> Double.isFinite(lead.value()))
                .min(Comparator.comparingDouble(Estimate::value))
                .map(SummaryTables::verdict)
                .orElse("");
    }

    private static String verdict(Estimate lead) {
        double factor = Math.max(lead.value(), 1 / lead.value());
        if (factor < MIN_LEAD) {
            return "tie";
        }
        if (Math.abs(lead.value() - 1) <= lead.error()) {
            return "too noisy to tell";
        }
        return fasterOrSlower(lead.value());
    }

    private static String fasterOrSlower(double speed) {
        return Estimate.number(Math.max(speed, 1 / speed), 2) + (speed > 1 ? "× faster" : "× slower");
    }
}
