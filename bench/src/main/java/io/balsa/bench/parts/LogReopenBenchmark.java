package io.balsa.bench.parts;

import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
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

/** Opening a log that was written before: its records are read and checked, and its index is made. Files are in the page cache. */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 1)
@Measurement(iterations = 5)
public class LogReopenBenchmark extends OwnJvmBenchmark {
    private static final int BATCH = 256;

    @Param({"SEGMENT", "CHRONICLE"})
    public LogStorageKind log;

    @Param("1000000")
    public int entries;

    @Param("128")
    public int payloadBytes;

    private DataDirectory directory;
    private LogStorage opened;

    /** Writes the log, and closes it. */
    @Setup(Level.Trial)
    public void write() throws IOException {
        Path scratch = newDirectory();
        try (LogBatches batches = LogBatches.open(scratch, log, BATCH, payloadBytes)) {
            while (batches.lastIndex() < entries) {
                batches.append();
            }
            batches.sync();
        }
        directory = closeLater(LogBatches.openDirectory(scratch));
    }

    @TearDown(Level.Invocation)
    public void closeLog() {
        if (opened.lastIndex() < entries) {
            throw new IllegalStateException("the log ends with " + opened.lastIndex() + " instead of " + entries);
        }
        opened.close();
    }

    @Benchmark
    public LogStorage reopen() {
        opened = directory.openLog(log);
        return opened;
    }
}
