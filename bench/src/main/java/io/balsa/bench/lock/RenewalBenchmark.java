package io.balsa.bench.lock;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** One client renews the locks that it holds, in turn. */
public class RenewalBenchmark extends LoadBenchmark {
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
        acquire(closeLater(serve(backend, directory).open(locks, LockOptions.defaults())), locks);
        return new Window(outstanding);
    }

    private void acquire(DistributedLock client, int count) throws TimeoutException {
        Window acquisitions = new Window(16);
        for (int i = 0; i < count; i++) {
            String key = "held-" + i;
            acquisitions.submit(completion -> acquire(client, key, completion), latencies);
        }
        acquisitions.drain();
        // Only renewals are measured.
        latencies.discard();
    }

    private void acquire(DistributedLock client, String key, ReplicationGroup.Completion completion) {
        CompletableFuture<?> unused = client.acquireAsync(key, LockBenchmark.TTL)
                .thenAccept(idle::add)
                .whenComplete((added, failure) -> completion.done(failure));
    }

    @Benchmark
    public void renew() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        LockLease lease = idle.remove();
        CompletableFuture<?> unused = lease.renewAsync(LockBenchmark.TTL).whenComplete((renewed, failure) -> {
            idle.add(lease);
            completion.done(failure != null || renewed ? failure : lost(lease));
        });
    }

    private static IllegalStateException lost(LockLease lease) {
        return new IllegalStateException("the lock '" + lease.key() + "' was lost before it was renewed");
    }
}
