package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.Optional;
import java.util.regex.Pattern;

/** The arrival rate of an open loop. All products that keep up have that score, so they are compared by latency. */
record FixedRate(int perSecond) {
    private static final Pattern IN_ROW = Pattern.compile("[1-9]\\d*(?= per second)|(?<=rate=)[1-9]\\d*");
    private static final double MIN_COMPLETED_SHARE = 0.95;

    /** Empty for a closed loop. */
    static Optional<FixedRate> of(String row) {
        return IN_ROW.matcher(row).results().findFirst().map(rate -> new FixedRate(Integer.parseInt(rate.group())));
    }

    /** The figure by which the products of a row are compared. */
    static Estimate compared(String row, Cell cell) {
        return of(row).isPresent() ? latency(row, cell, "p50") : cell.score();
    }

    /** In µs. The latency of an overloaded product only reflects the length of an iteration, so it has none. */
    static Estimate latency(String row, Cell cell, String percentile) {
        return isOverloaded(row, cell) ? Estimate.NONE : cell.percentile(percentile);
    }

    static String mark(String row, Cell cell) {
        return isOverloaded(row, cell) ? " overloaded" : "";
    }

    private static boolean isOverloaded(String row, Cell cell) {
        return of(row).filter(rate -> cell.mean(Figures.SCORE) < MIN_COMPLETED_SHARE * rate.perSecond)
                .isPresent();
    }
}
