package io.balsa.simulation;

import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.simulation.internal.world.SimulatorExports;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs many seeds on several threads. Each seed runs twice, and both runs must be equal: otherwise a failure could not
 * be replayed. The series ends at the first seed that breaks an invariant.
 */
public final class SeedSeries {
    static {
        SimulatorExports.request();
    }

    private static final int TAIL_LINES = 40;

    private final SimulationOptions baseOptions;
    private final boolean varied;
    private final long fromSeed;
    private final long seeds;
    private final long deadlineNanos;
    private final long startNanos;
    private final AtomicLong next;
    private final Thread[] running;
    private final Consumer<SimulationResult> listener;
    private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    private Optional<SimulationResult> failure = Optional.empty();
    private Optional<IllegalStateException> crash = Optional.empty();
    private boolean stopped;
    private long passed;
    private long simulatedNanos;
    private long operations;
    private long committedEntries;

    /**
     * The progress of a series.
     *
     * @param passed the number of seeds that passed
     * @param seeds the maximum number of seeds to run
     * @param simulatedNanos the simulated time of all runs together, including the second run of each seed
     * @param wallNanos the real time since the beginning
     * @param operations the successful operations of clients in the first runs
     * @param committedEntries the committed entries in the first runs
     * @param faults the number of injected faults of each kind in the first runs
     * @param failure the failed run with the last lines of its trace
     */
    public record Progress(
            long passed,
            long seeds,
            long simulatedNanos,
            long wallNanos,
            long operations,
            long committedEntries,
            Map<Fault, Long> faults,
            Optional<SimulationResult> failure) {
        /** The simulated time for each unit of real time. */
        public double speed() {
            return wallNanos == 0 ? 0 : (double) simulatedNanos / wallNanos;
        }
    }

    private SeedSeries(
            SimulationOptions options,
            boolean varied,
            long fromSeed,
            long seeds,
            Optional<Duration> longest,
            int threads,
            Consumer<SimulationResult> listener) {
        this.baseOptions = options;
        this.varied = varied;
        this.listener = listener;
        this.fromSeed = fromSeed;
        this.seeds = seeds;
        this.running = new Thread[threads];
        this.startNanos = System.nanoTime();
        this.deadlineNanos = startNanos + longest.map(Duration::toNanos).orElse(Long.MAX_VALUE / 2);
        this.next = new AtomicLong(fromSeed);
    }

    /** Starts to run seeds. The caller must {@link #await} the end. */
    public static SeedSeries begin(
            SimulationOptions options, long fromSeed, long seeds, Optional<Duration> longest, int threads) {
        return begin(options, fromSeed, seeds, longest, threads, result -> {});
    }

    /**
     * Starts to run seeds. The caller must {@link #await} the end.
     *
     * @param longest no further seed starts after this time
     * @param listener gets the result of each seed, on the threads that run them, several at a time
     */
    public static SeedSeries begin(
            SimulationOptions options,
            long fromSeed,
            long seeds,
            Optional<Duration> longest,
            int threads,
            Consumer<SimulationResult> listener) {
        return new SeedSeries(options, false, fromSeed, seeds, longest, threads, listener).start();
    }

    /** Like {@code begin}, but runs each seed with its own {@linkplain SimulationOptions#variedBy variation} of the options. */
    public static SeedSeries beginVaried(
            SimulationOptions options,
            long fromSeed,
            long seeds,
            Optional<Duration> longest,
            int threads,
            Consumer<SimulationResult> listener) {
        return new SeedSeries(options, true, fromSeed, seeds, longest, threads, listener).start();
    }

    /** The command that replays a seed of a series with the default options. */
    public static String replayCommand(long seed, boolean varied) {
        return "balsa simulate " + (varied ? "--vary " : "") + "--replay " + seed;
    }

    /** Starts no further seeds. Those that are running continue to their end. */
    public synchronized void stop() {
        stopped = true;
    }

    private SeedSeries start() {
        for (int i = 0; i < running.length; i++) {
            running[i] = DaemonThreads.create("balsa-simulation-" + i, this::runSeeds);
            running[i].start();
        }
        return this;
    }

    private void runSeeds() {
        while (goesOn()) {
            long seed = next.getAndIncrement();
            if (seed - fromSeed >= seeds) {
                return;
            }
            run(seed);
        }
    }

    private synchronized boolean goesOn() {
        return !stopped && failure.isEmpty() && crash.isEmpty() && deadlineNanos - System.nanoTime() > 0;
    }

    private void run(long seed) {
        try {
            SimulationOptions options = varied ? baseOptions.variedBy(seed) : baseOptions;
            SimulationResult first = Simulator.run(seed, options);
            SimulationResult second = Simulator.run(seed, options);
            if (first.comparedWith(second).passed()) {
                count(first, second);
                listener.accept(first);
                return;
            }
            // Runs the seed once more to get readable lines. The first run creates none, because that takes time.
            SimulationResult readable = Simulator.run(seed, options.withTailLines(TAIL_LINES));
            SimulationResult failed = readable.comparedWith(first).comparedWith(second);
            fail(failed);
            listener.accept(failed);
        } catch (RuntimeException | Error trouble) {
            crash(seed, trouble);
        }
    }

    private synchronized void count(SimulationResult first, SimulationResult second) {
        passed++;
        simulatedNanos += first.simulatedNanos() + second.simulatedNanos();
        operations += first.operations();
        committedEntries += first.committedEntries();
        first.faults().forEach((fault, times) -> faults.merge(fault, times, Long::sum));
    }

    private synchronized void fail(SimulationResult result) {
        if (failure.isEmpty() || failure.get().seed() > result.seed()) {
            failure = Optional.of(result);
        }
    }

    private synchronized void crash(long seed, Throwable failed) {
        crash = Optional.of(new IllegalStateException(
                "the simulator itself failed on seed " + seed + "; to see how, run: " + replayCommand(seed, varied),
                failed));
    }

    /** The present progress. */
    public synchronized Progress progress() {
        return new Progress(
                passed,
                seeds,
                simulatedNanos,
                System.nanoTime() - startNanos,
                operations,
                committedEntries,
                new EnumMap<>(faults),
                failure);
    }

    /**
     * Waits for the end.
     *
     * @return whether the series has ended
     */
    public boolean await(Duration longest) throws InterruptedException {
        long end = System.nanoTime() + longest.toNanos();
        for (Thread thread : running) {
            TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(1, end - System.nanoTime()));
            if (thread.isAlive()) {
                return false;
            }
        }
        rethrow();
        return true;
    }

    private synchronized void rethrow() {
        if (crash.isPresent()) {
            throw crash.get();
        }
    }
}
