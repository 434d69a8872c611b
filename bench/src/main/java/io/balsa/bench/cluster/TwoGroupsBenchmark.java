package io.balsa.bench.cluster;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Transactions;
import io.balsa.transaction.groups.GroupTransactions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/**
 * One client writes a key in each of two clusters, in one transaction; or only puts a value in one of them. Both clusters have three durable servers,
 * all on this machine.
 */
public class TwoGroupsBenchmark extends LoadBenchmark {
    private static final int KEYS = 4096;
    private static final byte[] VALUE = new byte[128];

    /** What the client does. */
    public enum Work {
        PUT,
        TRANSACTION
    }

    @Param({"PUT", "TRANSACTION"})
    public Work work;

    @Param({"1", "256"})
    public int outstanding;

    private final AtomicInteger next = new AtomicInteger();
    private Session atFirst;
    private GroupTransactions groups;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        atFirst = connect(directory.resolve("first"));
        groups = closeLater(
                GroupTransactions.over(Map.of("first", atFirst, "second", connect(directory.resolve("second")))));
        return ClosedLoop.of(ClosedLoop.Client.CONTINUATION, outstanding);
    }

    /** Opens a session at a cluster of its own. */
    private Session connect(Path directory) throws IOException {
        ServerCluster servers = closeLater(ServerCluster.start(Files.createDirectory(directory)));
        return closeLater(servers.connect());
    }

    @Benchmark
    public void operate() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        String key = "key-" + Math.floorMod(next.getAndIncrement(), KEYS);
        CompletableFuture<?> done = work == Work.PUT
                ? atFirst.keyValues().putAsync(key, VALUE)
                : groups.transaction()
                        .then("first", Transactions.put(key, VALUE))
                        .then("second", Transactions.put(key, VALUE))
                        .commitAsync();
        CompletableFuture<?> unused = done.whenComplete((result, failure) -> completion.done(failure));
    }
}
