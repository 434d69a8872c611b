package io.balsa.bench;

import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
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

    /** This gives a 99th percentile after 8 s. The names of the preset's rows state it too. */
    private static final int QUIET_PER_SECOND = 125;

    private static final int QUIET_KEYS = 64;
    private static final byte[] QUIET_VALUE = new byte[128];
    private static final Duration TTL = Duration.ofSeconds(3);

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

    private final Semaphore responses = new Semaphore(0);
    private final AtomicInteger failures = new AtomicInteger();
    private ValueWriter quiet;
    private Callable<Boolean> isLockHeld;
    private Neighbors load;
    private Pace pace;
    private int sent;
    private int measuredIterations;

    @Setup
    public void start() throws Exception {
        DelayedLinks links = closeLater(new DelayedLinks(roundTripMillis, megabits));
        LockService servers = closeLater(backend.serve(newDirectory(), links));
        quiet = closeLater(ValueWriter.connect(backend, servers));
        warmUp();
        load = new Neighbors(inFlight, valueBytes);
        for (int i = 0; i < neighbors; i++) {
            load.add(closeLater(ValueWriter.connect(backend, servers)));
        }
        // ZooKeeper's pings wait behind their session's writes, so the lock has a session of its own everywhere.
        isLockHeld = closeLater(ValueWriter.connect(backend, servers, TTL)).hold("held", TTL);
        closeLater(load).start();
    }

    /** The quiet client's own rate would leave the JIT compilers idle. */
    private void warmUp() throws IOException {
        Semaphore window = new Semaphore(QUIET_KEYS);
        WarmUp.run(
                () -> {
                    window.acquireUninterruptibly();
                    quiet.put("key-" + sent++ % QUIET_KEYS, QUIET_VALUE, failure -> window.release());
                },
                WarmUp.limitSeconds());
        window.acquireUninterruptibly(QUIET_KEYS);
        sent = 0;
    }

    @Setup(Level.Iteration)
    public void beginIteration(IterationParams iteration) {
        if (iteration.getType() == IterationType.MEASUREMENT && ++measuredIterations == 1) {
            load.beginMeasurement();
        }
        pace = new Pace(QUIET_PER_SECOND);
    }

    /** A put that fails counts with the time until its failure. */
    @Benchmark
    public void put() {
        long due = pace.awaitNext();
        boolean isMeasured = measuredIterations > 0;
        quiet.put("key-" + sent++ % QUIET_KEYS, QUIET_VALUE, failure -> {
            if (isMeasured) {
                latencies.record(System.nanoTime() - due);
                failures.addAndGet(failure == null ? 0 : 1);
            }
            responses.release();
        });
    }

    /** The last iteration waits for the puts in flight, since the percentiles would otherwise lack the slowest. */
    @TearDown(Level.Iteration)
    public void endIteration(IterationParams iteration) throws Exception {
        if (measuredIterations < iteration.getCount()) {
            return;
        }
        if (neighbors > 0) {
            Findings.current().put(RATE, load.putsPerSecond(), "puts/s");
        }
        int failed = load.failures();
        load.close();
        if (!responses.tryAcquire(sent, 3, TimeUnit.MINUTES)) {
            throw new TimeoutException("the quiet client's puts got no response within 3 minutes");
        }
        Findings.current().put(LOST, isLockHeld.call() ? 0 : 1, "");
        if (failed + failures.get() > 0) {
            Findings.current().put(FAILED, failed + failures.get(), "");
        }
    }
}
