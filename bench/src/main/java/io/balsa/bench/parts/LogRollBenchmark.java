package io.balsa.bench.parts;

import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.raft.adapter.LogStorageKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The one append and sync for which a segment has no room left, so that the next segment begins. */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3)
@Measurement(iterations = 10)
public class LogRollBenchmark extends OwnJvmBenchmark {
    private static final int BATCH = 64;
    private static final int PAYLOAD_BYTES = 2048;
    private static final int MOST_BATCHES = 100_000;

    @Param({"SEGMENT", "CHRONICLE"})
    public LogStorageKind log;

    private Path scratch;
    private LogBatches batches;
    private int batchesInSegment;
    private Set<Path> before;

    /** Finds out how many batches fill a segment. */
    @Setup(Level.Trial)
    public void open() throws IOException {
        scratch = newDirectory();
        batches = closeLater(LogBatches.open(scratch, log, BATCH, PAYLOAD_BYTES));
        batches.writeBatch();
        appendUntilItRolls();
        batchesInSegment = appendUntilItRolls();
        batches.sync();
    }

    /** @return how many batches it took, that which rolled included: the new segment has that one */
    private int appendUntilItRolls() throws IOException {
        Set<Path> files = files();
        for (int count = 1; count <= MOST_BATCHES; count++) {
            batches.append();
            if (!files.equals(files())) {
                return count;
            }
        }
        throw new IllegalStateException("no new file after " + MOST_BATCHES + " batches");
    }

    private Set<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(scratch)) {
            return files.collect(Collectors.toSet());
        }
    }

    /** Fills the segment up to its last batch; what lies before it goes, as after a snapshot. */
    @Setup(Level.Invocation)
    public void fill() throws IOException {
        for (int i = 1; i < batchesInSegment; i++) {
            batches.append();
        }
        batches.sync();
        batches.keepOnly(BATCH);
        before = files();
    }

    @TearDown(Level.Invocation)
    public void check() throws IOException {
        if (before.equals(files())) {
            throw new IllegalStateException("the log did not begin a new segment");
        }
    }

    @Benchmark
    public void roll() {
        long began = System.nanoTime();
        batches.writeBatch();
        latencies.record(System.nanoTime() - began);
    }
}
