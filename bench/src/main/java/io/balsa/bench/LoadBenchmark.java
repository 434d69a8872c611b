package io.balsa.bench;

import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.runner.IterationType;

/**
 * Puts load on a system that is started and warmed up before a trial, and stopped after it. Each benchmark says what to start, and
 * what an operation is. JMH's score is the rate of operations.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 1, time = 1)
@Measurement(iterations = 5, time = 4)
public abstract class LoadBenchmark extends OwnJvmBenchmark {
    /** With fewer operations in flight, the JIT compilers would need minutes. */
    public static final int WARM_UP_OUTSTANDING = 256;

    private static final long MIN_RAMP_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long MAX_JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** The first warm-up of each workload in this JVM, in their order. */
    private static final Map<String, WarmUp> WARM_UPS = new LinkedHashMap<>();

    /** Operations per second, whose latency counts from when they were due; 0 for a closed loop. */
    @Param("0")
    public int rate;

    private final Window.Operation submission = this::submit;
    private ClosedLoop loop;
    private BenchmarkParams trial;
    private Pace pace;
    private ProcessCosts costs;
    private long operations;

    /** Whether the warm-up currently has more operations in flight than the measurement. */
    protected boolean isLoadRaised;

    /**
     * Starts what is measured.
     *
     * @param directory empty, and deleted after the trial
     * @return the loop of the measurement
     */
    protected abstract ClosedLoop open(Path directory) throws Exception;

    /** Starts an operation, and does not wait. */
    protected abstract void submit(ReplicationGroup.Completion completion);

    /** Whether the warm-up may have more operations in flight than the measurement. */
    protected boolean takesMoreLoad() {
        return true;
    }

    /** Runs between the warm-up and JMH's first iteration. */
    protected void warmedUp() {}

    /** The class and method that JMH measures. */
    protected final String name() {
        return trial.getBenchmark();
    }

    /** Starts servers, unless an earlier trial has left its own to this one. */
    protected final LockService serve(Backend backend, Path directory) throws IOException, InterruptedException {
        LockService servers = Turns.areTaken() ? Turns.sharedServers(backend) : closeLater(backend.serve(directory));
        closeLater(servers::closeSessions);
        return servers;
    }

    /** Starts what is measured. */
    @Setup(Level.Trial)
    public final void start(BenchmarkParams benchmark) throws Exception {
        trial = benchmark;
        try {
            loop = open(newDirectory());
            warmUp();
            warmedUp();
            closeLater(this::finish);
            Turns.running = this;
        } catch (Exception e) {
            closeParts();
            throw e;
        }
    }

    private void warmUp() throws IOException, TimeoutException {
        int limit = WarmUp.limitSeconds();
        boolean isLow = takesMoreLoad() && loop.outstanding() < WARM_UP_OUTSTANDING;
        ClosedLoop heavy = isLow ? loop.resized(WARM_UP_OUTSTANDING) : loop;
        String workload = trial.id().replaceAll("-(outstanding|next)-\\w+", "");
        if (!Turns.areTaken()) {
            WARM_UPS.clear();
        }
        WarmUp first = WARM_UPS.get(workload);
        if (first == null || !first.flat() || !isLow) {
            isLoadRaised = isLow;
            first = WarmUp.run(() -> heavy.operate(submission, latencies), limit);
            WARM_UPS.putIfAbsent(workload, first);
        }
        WarmUp last = first;
        if (rate > 0 || isLow) {
            heavy.drain();
            isLoadRaised = false;
            if (rate > 0) {
                loop = new Window(loop.outstanding());
                pace = new Pace(rate);
            }

            // A low load takes branches that the compiler has left out.
            last = WarmUp.run(this::step, limit / 2);
        } else if (WARM_UPS.keySet().iterator().next().equals(workload)) {
            WARM_UPS.get(workload).reportStart();
        }
        Findings.current().put(WarmUp.FLAT, first.flat() && last.flat() ? 1 : 0, "");
        Findings.current().put("warm-up", first.rates().size(), "s");
    }

    /** Leaves the machine to other products. */
    final void pause() throws IOException, TimeoutException {
        loop.drain();
        if (costs != null) {
            costs.pause();
        }
    }

    /** Refills the queues, so that the iteration measures a steady load. */
    final void resume(IterationParams iteration) throws IOException, TimeoutException {
        if (costs != null) {
            costs.resume();
        }
        beginIteration(iteration);
        long began = System.nanoTime();
        // A window counts starts, of which the first ones do not wait.
        for (int i = 0; i < loop.outstanding() * (loop instanceof Window ? 2 : 1); i++) {
            step();
        }
        // A slow product responds in waves, so iterations must not all start in the same phase.
        long filled = System.nanoTime();
        long jitter = ThreadLocalRandom.current().nextLong(1 + Math.min(filled - began, MAX_JITTER_NANOS));
        while (System.nanoTime() - filled < MIN_RAMP_NANOS + jitter) {
            step();
        }
    }

    /** The load continues between iterations, but what completes there is not part of the score. */
    @Setup(Level.Iteration)
    public final void beginIteration(IterationParams iteration) throws IOException, TimeoutException {
        if (costs == null && iteration.getType() == IterationType.MEASUREMENT) {
            pauseForProfilers();
            costs = new ProcessCosts(trial.id());
            loop.skipCompleted();
            operations = 0;
            latencies.discard();
        }
        operations += loop.skipCompleted();
        pace = rate > 0 ? new Pace(rate) : null;
    }

    private void finish() throws IOException, TimeoutException {
        if (costs != null) {
            pauseForProfilers();
            costs.report(operations + loop.skipCompleted());
        }
        loop.drain();
    }

    /** Attaching to the servers takes seconds, in which no operation would be counted. */
    private void pauseForProfilers() throws TimeoutException {
        if (ServerProfilers.isAnyRequested()) {
            loop.drain();
        }
    }

    /** Lets the loop go on by one operation. */
    protected final void step() {
        operations++;
        if (pace != null && loop instanceof Window window) {
            window.submit(submission, pace.awaitNext(), latencies);
        } else {
            loop.operate(submission, latencies);
        }
    }
}
