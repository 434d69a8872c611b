package io.balsa.bench.calls;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.infra.BenchmarkParams;

/** The latency of a call when every link has a delay. Divided by {@link #roundTripMillis}, it counts the call's round trips. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class RoundTripBenchmark extends BlockingCalls {
    @Param("40")
    public int roundTripMillis;

    /** A random wait before each call, which is not measured. Without it, callers would fall into step and share their rounds. */
    @State(Scope.Thread)
    public static class ThinkTime {
        @Setup(Level.Invocation)
        public void await(BenchmarkParams trial) throws InterruptedException {
            Thread.sleep(ThreadLocalRandom.current().nextLong(1 + Long.parseLong(trial.getParam("roundTripMillis"))));
        }
    }

    @Setup
    public void start() throws Exception {
        open(roundTripMillis);
    }

    @Benchmark
    public Object oneCaller(ThinkTime unused) {
        return timed(measured);
    }

    @Benchmark
    @Threads(16)
    public Object sixteenCallers(ThinkTime unused) {
        return timed(measured);
    }
}
