package io.balsa.bench.cap;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.ValueFormat;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** Writes of 128 bytes at one of three nodes in this JVM: to a map that needs no quorum, and to the key-values of the replicated log. */
public class CapWriteBenchmark extends LoadBenchmark {
    private static final int KEYS = 1_024;
    private static final byte[] VALUE = new byte[128];

    @Param("256")
    public int outstanding;

    /** Whether the replicated log syncs each write to disk. The map is always in memory. */
    @Param({"FSYNC", "MEMORY"})
    public Durability durability;

    private Session session;
    private EventualMap<byte[]> map;
    private int next;

    @Override
    protected ClosedLoop open(Path directory) throws IOException {
        CapNodes nodes = closeLater(
                CapNodes.start(3, durability == Durability.FSYNC ? Optional.of(directory) : Optional.empty()));
        session = closeLater(nodes.nodes().get(0).openSession());
        nodes.maps().forEach(maps -> map = maps.open("bench", EventualMapOptions.of(ValueFormat.bytes())));
        return new Window(outstanding);
    }

    @Benchmark
    public void available() {
        step();
    }

    @Benchmark
    public void consistent() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        String key = "key-" + Math.floorMod(next++, KEYS);
        CompletableFuture<?> put = name().endsWith("available")
                ? map.put(key, VALUE)
                : session.keyValues().putAsync(key, VALUE);
        var unused = put.whenComplete((done, failure) -> completion.done(failure));
    }
}
