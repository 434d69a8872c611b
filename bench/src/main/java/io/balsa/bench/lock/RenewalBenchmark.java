package io.balsa.bench.lock;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** One client renews the locks that it holds, in turn. */
public class RenewalBenchmark extends LoadBenchmark {
    /** Outlasts the wait for the warm-ups of other products. */
    private static final Duration TTL = Duration.ofHours(1);

    @Param({"NATIVE", "REDIS", "ZOOKEEPER", "CONSUL"})
    public Backend backend;

    /** Renewals, each of a lock of its own. */
    @Param({"1", "16", "256"})
    public int outstanding;

    /** The locks without a renewal under way. */
    private final Queue<LockLease> idle = new ConcurrentLinkedQueue<>();

    /** Starts the servers, and acquires the locks. */
    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        int locks = Math.max(outstanding, WARM_UP_OUTSTANDING);
        DistributedLock client = closeLater(serve(backend, directory).open(locks, LockOptions.defaults()));
        for (int i = 0; i < locks; i++) {
            idle.add(client.acquire("held-" + i, TTL));
        }
        return new Window(outstanding);
    }

    @Benchmark
    public void renew() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        LockLease lease = idle.remove();
        CompletableFuture<?> unused = lease.renewAsync(TTL).whenComplete((renewed, failure) -> {
            idle.add(lease);
            completion.done(failure != null || renewed ? failure : lost(lease));
        });
    }

    private static IllegalStateException lost(LockLease lease) {
        return new IllegalStateException("the lock '" + lease.key() + "' was lost before it was renewed");
    }
}
