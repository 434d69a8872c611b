package io.balsa.bench;

import io.balsa.bench.balsa.BareNode;
import io.balsa.bench.replication.ReplicationGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;

/** What this machine's disk and network allow one caller, measured with {@link BareNode}s. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class FloorBenchmark extends LoadBenchmark {
    /** The size of a write where bandwidth is measured. */
    public static final int BANDWIDTH_BYTES = 256 << 10;

    /** One per node. */
    @Param("3")
    public int files;

    /** Of 128 bytes, per write. */
    @Param("1")
    public int entries;

    private BareNode caller;
    private byte[] bytes;
    private boolean isClient;

    @Override
    protected ClosedLoop open(Path directory) throws IOException {
        bytes = new byte[name().endsWith("Bandwidth") ? BANDWIDTH_BYTES : 128 * entries];
        isClient = name().endsWith("twoWrites");
        boolean syncs = !name().matches(".*(roundTrip|loopbackBandwidth)");
        caller = closeLater(new BareNode(directory, syncs && !isClient));
        caller.withPeers(isClient || name().endsWith("roundTrip") ? 1 : files - 1, syncs, isClient ? files - 1 : 0);
        return new Window(1);
    }

    /** A client's writes through a leader and its followers: the floor for a lock and its release. */
    @Benchmark
    @BenchmarkMode(Mode.Throughput)
    @OutputTimeUnit(TimeUnit.SECONDS)
    public void twoWrites() {
        step();
    }

    /** One write on the leader. */
    @Benchmark
    public void sync() {
        step();
    }

    @Benchmark
    public void writeBandwidth() {
        step();
    }

    @Benchmark
    public void roundTrip() {
        step();
    }

    @Benchmark
    public void loopbackBandwidth() {
        step();
    }

    @Override
    protected boolean takesMoreLoad() {
        return false;
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        try {
            for (int i = 0; i < (isClient ? 2 : 1); i++) {
                caller.write(bytes, bytes.length);
            }
            completion.done(null);
        } catch (IOException e) {
            completion.done(e);
        }
    }
}
