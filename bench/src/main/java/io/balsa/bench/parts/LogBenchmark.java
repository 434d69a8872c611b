package io.balsa.bench.parts;

import io.balsa.bench.OwnJvmBenchmark;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/** A batch of entries, appended to the log and synced once. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 3)
@Measurement(iterations = 3, time = 3)
public class LogBenchmark extends OwnJvmBenchmark {
    @Param({"SEGMENT", "SEGMENT_CACHED", "CHRONICLE", "FLOOR"})
    public WrittenLog log;

    @Param({"1", "16", "256"})
    public int entries;

    @Param("128")
    public int payloadBytes;

    private BatchWriter batches;

    /** Opens an empty log. */
    @Setup(Level.Trial)
    public void open() throws IOException {
        batches = closeLater(log.open(newDirectory(), entries, payloadBytes));
    }

    @Benchmark
    public void appendAndSync() throws IOException {
        long began = System.nanoTime();
        batches.writeBatch();
        latencies.record(System.nanoTime() - began);
        batches.tidyUp();
    }
}
