package io.balsa.bench.calls;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Threads;

/** The rate of blocking reads. Only the writes among them are timed, so the latencies show whether readers starve commands. */
@OutputTimeUnit(TimeUnit.SECONDS)
public class ReadRateBenchmark extends BlockingCalls {
    @Param("0")
    public int writePercent;

    @Setup
    public void start() throws Exception {
        open(0);
    }

    @Benchmark
    public Object oneCaller() {
        return writePercent > 0 && ThreadLocalRandom.current().nextInt(100) < writePercent
                ? timed(write)
                : measured.get();
    }

    @Benchmark
    @Threads(16)
    public Object sixteenCallers() {
        return oneCaller();
    }
}
