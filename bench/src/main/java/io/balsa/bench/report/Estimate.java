package io.balsa.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.commons.math3.distribution.TDistribution;
import org.openjdk.jmh.util.ListStatistics;

/**
 * A mean; NaN if nothing was measured.
 *
 * @param error half the width of its 95 % confidence interval; NaN for a single sample
 */
record Estimate(double value, double error) {
    static final Estimate NONE = new Estimate(Double.NaN, Double.NaN);

    static Estimate of(Collection<Double> samples) {
        ListStatistics statistics = new ListStatistics();
        samples.forEach(statistics::addValue);
        int count = samples.size();
        double student = count < 2 ? Double.NaN : new TDistribution(count - 1).inverseCumulativeProbability(0.975);
        return new Estimate(statistics.getMean(), student * statistics.getStandardDeviation() / Math.sqrt(count));
    }

    /** The ratio of the means, so that a reader can check it against the table. */
    Estimate dividedBy(Estimate other) {
        double ratio = value / other.value;
        return new Estimate(ratio, ratio * Math.hypot(error / value, other.error / other.value));
    }

    /**
     * The ratio of the means of two figures, by round or turn. Both are measured in turn, so they share much of the machine's drift, and only
     * what they do not share is an error of the ratio. This is the ratio estimator of sampling theory. None if a figure lacks its partner.
     */
    static Estimate pairedRatio(Map<Integer, Double> dividends, Map<Integer, Double> divisors) {
        if (!dividends.keySet().equals(divisors.keySet())) {
            return NONE;
        }
        double divisor = of(divisors.values()).value;
        double ratio = of(dividends.values()).value / divisor;
        List<Double> residuals = dividends.keySet().stream()
                .map(round -> dividends.get(round) - ratio * divisors.get(round))
                .toList();
        return new Estimate(ratio, of(residuals).error / divisor);
    }

    String text() {
        return number(value) + (Double.isFinite(error) ? " ± " + number(error, 2) : "");
    }

    /** With three significant digits; empty for NaN. */
    static String number(double value) {
        return number(value, 3);
    }

    static String number(double value, int digits) {
        if (!Double.isFinite(value)) {
            return "";
        }
        BigDecimal rounded = new BigDecimal(value).round(new MathContext(digits));
        return value >= 100
                ? String.format(Locale.ROOT, "%,.0f", rounded)
                : rounded.stripTrailingZeros().toPlainString();
    }
}
