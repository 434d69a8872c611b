package io.balsa.bench;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.Aggregator;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ResultRole;
import org.openjdk.jmh.runner.IterationType;

/** Adds the percentiles of latency and the {@link Findings} to JMH's results: {@code -prof io.balsa.bench.LatencyProfiler}. */
public final class LatencyProfiler implements InternalProfiler {
    private static final double NANOS_PER_MICRO = TimeUnit.MICROSECONDS.toNanos(1);

    /** A profiler lives as long as a trial. */
    private boolean begun;

    private final Histogram latencies = new Histogram(3);
    private int measured;

    @Override
    public String getDescription() {
        return "percentiles of the latency of each operation, and what else a benchmark found out";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        Latencies.current().take();
        if (!begun) {
            begun = true;
            Findings.current().clear();
        }
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        List<Figure> results = new ArrayList<>();
        Findings.current()
                .all()
                .forEach((name, finding) -> results.add(new Figure(name, finding.value(), finding.unit())));
        if (iteration.getType() == IterationType.MEASUREMENT) {
            latencies.add(Latencies.current().take());
            if (++measured == iteration.getCount()) {
                percentiles(latencies)
                        .forEach((name, nanos) -> results.add(new Figure(name, nanos / NANOS_PER_MICRO, "us")));
            }
        }
        return results;
    }

    /** Only those with at least ten samples above them. */
    static Map<String, Long> percentiles(Histogram latencies) {
        Map<String, Long> supported = new TreeMap<>();
        Map.of("50", 20, "90", 100, "99", 1_000, "99.9", 10_000).forEach((percent, minSamples) -> {
            if (latencies.getTotalCount() >= minSamples) {
                supported.put("p" + percent, latencies.getValueAtPercentile(Double.parseDouble(percent)));
            }
        });
        if (latencies.getTotalCount() > 0) {
            supported.put("max", latencies.getMaxValue());
        }
        return supported;
    }

    /** A mean over the iterations that have it. JMH's {@code ScalarResult} would count the others as zero. */
    private static final class Figure extends Result<Figure> {
        private static final long serialVersionUID = 1;

        Figure(String name, double value, String unit) {
            super(ResultRole.SECONDARY, name, of(value), unit, AggregationPolicy.AVG);
        }

        @Override
        protected Aggregator<Figure> getThreadAggregator() {
            return all -> new Figure(
                    label, all.stream().mapToDouble(Figure::getScore).average().orElseThrow(), unit);
        }

        @Override
        protected Aggregator<Figure> getIterationAggregator() {
            return getThreadAggregator();
        }
    }
}
