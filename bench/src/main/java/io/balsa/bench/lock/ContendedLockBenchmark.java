package io.balsa.bench.lock;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Findings;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Clients that contend for one lock. Each waits for it, releases it at once, and waits again. The latency of an operation is that
 * of wait and release together. Besides it tells how even the shares of the clients are, and the longest wait of any.
 */
public class ContendedLockBenchmark extends LoadBenchmark {
    private static final String KEY = "contended";
    private static final double PERCENT = 100;
    private static final double NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    @Param({"NATIVE", "REDIS", "ZOOKEEPER", "CONSUL"})
    public Backend backend;

    /** Each with connections of its own. */
    @Param("16")
    public int clients;

    private final List<Contender> contenders = new ArrayList<>();

    /** The clients that neither wait for the lock nor hold it. */
    private final Queue<Contender> idle = new ConcurrentLinkedQueue<>();

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        LockService servers = serve(backend, directory);
        for (int i = 0; i < clients; i++) {
            contenders.add(new Contender(closeLater(servers.open(1, LockOptions.defaults()))));
        }
        idle.addAll(contenders);
        return new Window(clients);
    }

    @Override
    protected void warmedUp() {
        contenders.forEach(Contender::reset);
    }

    /** Reports the shares of all iterations together, since one turn has too few grants. */
    @TearDown(Level.Trial)
    public void reportFairness() {
        LongSummaryStatistics grants =
                contenders.stream().mapToLong(Contender::acquisitions).summaryStatistics();
        Findings.current().put("leastShare", PERCENT * grants.getMin() / grants.getSum(), "%");
        Findings.current().put("mostShare", PERCENT * grants.getMax() / grants.getSum(), "%");
        Findings.current().put("longestWait", longestWaitNanos() / NANOS_PER_MILLI, "ms");
    }

    private long longestWaitNanos() {
        return contenders.stream().mapToLong(Contender::longestWaitNanos).max().orElseThrow();
    }

    @Override
    protected boolean takesMoreLoad() {
        return false;
    }

    @Benchmark
    public void acquireAndRelease() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        Contender contender = idle.remove();
        contender.acquireAndRelease(KEY, failure -> {
            idle.add(contender);
            completion.done(failure);
        });
    }
}
