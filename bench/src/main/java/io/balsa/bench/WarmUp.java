package io.balsa.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Load that lasts until the rate is flat and the JIT compilers of all processes are nearly idle. The rate alone would mislead: it
 * has plateaus while the compilers compete for the CPUs.
 *
 * @param rates operations per second, in each second
 * @param flat false if the time limit came first
 */
public record WarmUp(List<Double> rates, boolean flat) {
    /** The system property for the time limit, in seconds. */
    public static final String LIMIT_PROPERTY = "balsa.bench.maxWarmUpSeconds";

    /** The system property for a fixed length in seconds, whatever the rate does. */
    public static final String FIXED_PROPERTY = "balsa.bench.warmUpSeconds";

    /** The finding that is 1 after a complete warm-up, and otherwise 0. */
    public static final String FLAT = "flat";

    /** The finding for the rate of a cold system. */
    public static final String START = "first 10 s";

    /** The prefix of the findings for the rate in single seconds. */
    public static final String SECOND = "start: second ";

    private static final List<Integer> REPORTED_SECONDS = List.of(1, 2, 3, 5, 10, 15, 20, 30);
    private static final int WINDOW_SECONDS = 5;
    private static final double MAX_GROWTH = 1.05;
    private static final double MAX_COMPILER_CPUS = 0.15;

    static int limitSeconds() {
        return Integer.getInteger(FIXED_PROPERTY, Integer.getInteger(LIMIT_PROPERTY, 120));
    }

    /** @param step returns once per operation */
    static WarmUp run(Runnable step, int limitSeconds) throws IOException {
        List<ProcessHandle> processes = ProcessCosts.processes();
        List<Double> rates = new ArrayList<>();
        List<Double> compilerSeconds = new ArrayList<>();
        boolean isFixed = Integer.getInteger(FIXED_PROPERTY) != null;
        long began = System.nanoTime();
        while (rates.size() < limitSeconds && (isFixed || !isFlat(rates, compilerSeconds))) {
            long count = 0;
            long now;
            do {
                step.run();
                count++;
                now = System.nanoTime();
            } while (now - began < TimeUnit.SECONDS.toNanos(rates.size() + 1L));
            double compiled = ProcessMeter.compilerSeconds(processes);
            // A stall may span several seconds, of which the first has its operations.
            long seconds = TimeUnit.NANOSECONDS.toSeconds(now - began) - rates.size();
            rates.add((double) count);
            rates.addAll(Collections.nCopies((int) seconds - 1, 0.0));
            compilerSeconds.addAll(Collections.nCopies((int) seconds, compiled));
        }
        return new WarmUp(rates, isFlat(rates, compilerSeconds));
    }

    /** @param compilerSeconds the compilers' total CPU time at the end of each second */
    static boolean isFlat(List<Double> rates, List<Double> compilerSeconds) {
        int end = rates.size();
        int middle = end - WINDOW_SECONDS;
        return middle >= WINDOW_SECONDS
                && rates.get(end - 1) > 0
                && mean(rates.subList(middle, end)) <= MAX_GROWTH * mean(rates.subList(middle - WINDOW_SECONDS, middle))
                && compilerSeconds.get(end - 1) - compilerSeconds.get(middle - 1) <= MAX_COMPILER_CPUS * WINDOW_SECONDS;
    }

    void reportStart() {
        REPORTED_SECONDS.stream().filter(second -> second <= rates.size()).forEach(second -> Findings.current()
                .put(SECOND + second, rates.get(second - 1), "ops/s"));
        if (rates.size() >= 10) {
            Findings.current().put(START, mean(rates.subList(0, 10)), "ops/s");
        }
    }

    private static double mean(List<Double> values) {
        return values.stream().mapToDouble(value -> value).average().orElseThrow();
    }
}
