package io.balsa.bench.lock;

import io.balsa.bench.GapBenchmark;
import io.balsa.bench.Writers;
import io.balsa.bench.replication.MemberRole;
import io.balsa.lock.DistributedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/** The gap of a client that acquires free locks and releases them. */
@Warmup(iterations = 0)
@Measurement(iterations = 3)
public class LockGapBenchmark extends GapBenchmark {
    /** A retry takes the next name, so that it does not wait for a lock that a failed attempt has left behind. */
    private static final int NAMES = 1024;

    @Param({"NATIVE", "ZOOKEEPER", "DEFAULT_CONSUL"})
    public Backend backend;

    private final AtomicLong attempts = new AtomicLong();
    private LockService service;

    @Override
    protected ServerProcesses start(Path directory) throws Exception {
        service = closeLater(backend.serve(directory));
        return service.processes();
    }

    @Override
    protected MemberRole roleOf(int member) {
        return service.roleOf(member);
    }

    @Override
    protected boolean needsWarmUp() {
        return !(service instanceof ConsulLockService);
    }

    @Override
    protected Writers.Client connect(int leader) throws IOException {
        DistributedLock client = service.openForFailover(leader);
        return new Writers.Client() {
            @Override
            public void write() {
                // A release that was retried may find the lock gone. That is a response too.
                client.acquire("lock-" + attempts.getAndIncrement() % NAMES, LockBenchmark.TTL, Duration.ZERO)
                        .release();
            }

            @Override
            public void close() {
                client.close();
                service.closeSessions();
            }
        };
    }

    @Benchmark
    public void kill() throws Exception {
        signalLeader("KILL");
    }

    @Benchmark
    public void freeze() throws Exception {
        freezeLeader();
    }

    @Benchmark
    public void stop() throws Exception {
        signalLeader("TERM");
    }
}
