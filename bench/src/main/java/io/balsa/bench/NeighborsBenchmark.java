package io.balsa.bench;

import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.runner.IterationType;

/**
 * What other clients' writes cost a quiet client: the latency of its small puts, and its lock. It sends at a fixed
 * rate, so a product that takes seconds per put has as many samples as a quick one. The score is only that rate.
 * The quiet client has a process of its own, since it would otherwise wait for a core behind its neighbors' threads.
 */
@Warmup(iterations = 1, time = 2)
@Measurement(iterations = 4, time = 3)
public class NeighborsBenchmark extends OwnJvmBenchmark {
    /** The finding for the puts per second of all neighbors together. */
    public static final String RATE = "neighbors' rate";

    /** The finding that is 1 if the lock was lost, and otherwise 0. */
    public static final String LOST = "lock lost";

    /** The finding for the failed puts of all clients. It is absent if none failed. */
    public static final String FAILED = "failed puts";

    @Param({"NATIVE", "ETCD", "ZOOKEEPER"})
    public Backend backend;

    @Param("1")
    public int neighbors;

    /** The puts that each neighbor keeps in flight. */
    @Param("128")
    public int inFlight;

    @Param("100000")
    public int valueBytes;

    /** The bandwidth of each connection between servers, per second; 0 for no limit. */
    @Param("0")
    public int megabits;

    /** Added between the servers only. */
    @Param("0")
    public int roundTripMillis;

    private QuietProcess quiet;
    private Neighbors load;
    private int measuredIterations;

    @Setup
    public void start() throws Exception {
        DelayedLinks links = closeLater(new DelayedLinks(roundTripMillis, megabits));
        LockService servers = closeLater(backend.serve(newDirectory(), links));
        quiet = closeLater(QuietProcess.start(backend, servers.address(), newDirectory()));
        warmUp(closeLater(ValueWriter.connect(backend, servers)));
        load = new Neighbors(inFlight, valueBytes);
        for (int i = 0; i < neighbors; i++) {
            load.add(closeLater(ValueWriter.connect(backend, servers)));
        }
        quiet.begin();
        closeLater(load).start();
    }

    /** The quiet client's own rate would leave the JIT compilers idle. The neighbors' JVM needs the same warm-up. */
    private void warmUp(ValueWriter writer) throws IOException {
        SmallPuts own = new SmallPuts(writer, "warm-up-");
        WarmUp.run(
                () -> {
                    own.sendBurst();
                    quiet.sendBurst();
                },
                WarmUp.limitSeconds());
        own.awaitBursts();
    }

    @Setup(Level.Iteration)
    public void beginIteration(IterationParams iteration) {
        if (iteration.getType() == IterationType.MEASUREMENT && ++measuredIterations == 1) {
            load.beginMeasurement();
            quiet.beginMeasurement();
        }
    }

    /** Only counts the puts for the score. The quiet client keeps its own pace, and times them itself. */
    @Benchmark
    public void put() {
        quiet.awaitPut();
    }

    /** The last iteration waits for the puts in flight, since the percentiles would otherwise lack the slowest. */
    @TearDown(Level.Iteration)
    public void endIteration(IterationParams iteration) {
        if (measuredIterations < iteration.getCount()) {
            return;
        }
        if (neighbors > 0) {
            Findings.current().put(RATE, load.putsPerSecond(), "puts/s");
        }
        int failed = load.failures();
        quiet.stop();
        load.close();
        QuietClient.Outcome outcome = quiet.awaitOutcome();
        outcome.latencyNanos().forEach(latencies::record);
        Findings.current().put(LOST, outcome.isLockHeld() ? 0 : 1, "");
        if (failed + outcome.failures() > 0) {
            Findings.current().put(FAILED, failed + outcome.failures(), "");
        }
    }
}
