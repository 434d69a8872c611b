package io.balsa.bench.lock;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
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

/** One client acquires locks that are free, and releases each at once: an operation is both, one after the other. */
public class LockBenchmark extends LoadBenchmark {
    /** Longer than a trial, so that no lock expires. Consul requires at least 10 s. */
    static final Duration TTL = Duration.ofMinutes(5);

    private static final int NAMES = 1024;

    @Param({"NATIVE", "REDIS", "ZOOKEEPER", "CONSUL"})
    public Backend backend;

    /** Operations, each on a key of its own. */
    @Param({"1", "16", "256"})
    public int outstanding;

    /** A {@code THREAD} with one operation in flight makes blocking calls. */
    @Param("CONTINUATION")
    public ClosedLoop.Client next;

    /** Whether leases renew themselves and would wait for the lock, as in README's embedded example. */
    @Param("false")
    public boolean renewing;

    /** The keys without an operation under way, so that no two operations use the same key. */
    private final Queue<String> idle = new ConcurrentLinkedQueue<>();

    private DistributedLock client;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        for (int i = 0; i < Math.max(NAMES, outstanding); i++) {
            idle.add("lock-" + i);
        }
        client = closeLater(serve(backend, directory)
                .open(WARM_UP_OUTSTANDING, renewing ? LockOptions.renewing() : LockOptions.defaults()));
        return ClosedLoop.of(next, outstanding);
    }

    @Benchmark
    public void acquireAndRelease() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        String key = idle.remove();
        if (next == ClosedLoop.Client.THREAD && outstanding == 1 && !isLoadRaised) {
            idle.add(key);
            completion.done(
                    client.acquire(key, TTL, renewing ? TTL : Duration.ZERO).release() ? null : lost(key));
            return;
        }
        CompletableFuture<?> unused = (renewing ? client.acquireAsync(key, TTL, TTL) : client.acquireAsync(key, TTL))
                .thenCompose(LockLease::releaseAsync)
                .whenComplete((released, failure) -> {
                    idle.add(key);
                    completion.done(failure != null || released ? failure : lost(key));
                });
    }

    private static IllegalStateException lost(String key) {
        return new IllegalStateException("the lock '" + key + "' was lost before it was released");
    }
}
