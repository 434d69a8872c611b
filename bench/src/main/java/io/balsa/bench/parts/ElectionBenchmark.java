package io.balsa.bench.parts;

import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.adapter.LogStorageKind;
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

/** From the start of all nodes until a leader has applied a first command; durable, over TCP, election timeout 500 ms. */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 2)
@Measurement(iterations = 10)
public class ElectionBenchmark extends OwnJvmBenchmark {
    @Param("3")
    public int nodes;

    private BalsaGroup group;

    /** Makes the nodes. */
    @Setup(Level.Invocation)
    public void build() throws Exception {
        group = closeLater(BalsaGroup.build(
                new Setting(nodes, Setting.Durability.FSYNC, Setting.Network.TCP, newDirectory()),
                LogStorageKind.SEGMENT,
                BalsaGroup.Variation.NONE));
    }

    /** Ends the group. */
    @TearDown(Level.Invocation)
    public void end() throws Exception {
        closeParts();
    }

    @Benchmark
    public void elect() throws Exception {
        long began = System.nanoTime();
        group.start();
        latencies.record(System.nanoTime() - began);
    }
}
