package io.balsa.bench.store;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.ContinuationLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.replication.ReplicationGroup;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** Durable puts of 128 bytes into a RocksDB store that three members replicate. */
public class StoreBenchmark extends LoadBenchmark {
    private static final int KEYS = 100_000;
    private static final int PRIME_STRIDE = 7_919;

    @Param({"balsa-group", "sofa-jraft", "ratis"})
    public String product;

    @Param({"1", "16", "256"})
    public int outstanding;

    private final AtomicLong position = new AtomicLong();
    private StoreGroup group;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        group = closeLater(StoreGroup.start(product, 3, directory));
        return new ContinuationLoop(outstanding);
    }

    @Benchmark
    public void put() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        group.submit(RocksStore.put(position.addAndGet(PRIME_STRIDE) % KEYS, 128), completion);
    }
}
