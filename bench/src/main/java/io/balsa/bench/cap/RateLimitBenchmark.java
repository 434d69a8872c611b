package io.balsa.bench.cap;

import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitOptions;
import io.balsa.cap.availability.RateLimitStrategy;
import io.balsa.cap.internal.availability.Admission;
import io.balsa.cap.internal.availability.RequestLimits;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Decides on a request, with a limit for all clients and one for each. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RateLimitBenchmark {
    @Param({"TOKEN_BUCKET", "SLIDING_WINDOW", "LEAKY_BUCKET"})
    public RateLimitStrategy strategy;

    private RequestLimits limits;

    /** Sets limits that are hardly reached. */
    @Setup
    public void start() {
        Optional<RateLimit> limit = Optional.of(RateLimit.of(RateLimit.MAX));
        limits = new RequestLimits(new RateLimitOptions(strategy, limit, limit), System::nanoTime);
    }

    @Benchmark
    public Admission admit() {
        return limits.admit("client");
    }
}
