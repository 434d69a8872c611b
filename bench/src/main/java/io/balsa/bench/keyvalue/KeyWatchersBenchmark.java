package io.balsa.bench.keyvalue;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** One value changes; an operation is over when all its watchers know. Each has a watch at the servers of its own. */
public class KeyWatchersBenchmark extends LoadBenchmark {
    @Param({"NATIVE", "REDIS"})
    public Backend backend;

    @Param("1000")
    public int watchers;

    /** How many clients of Balsa share the watchers evenly. */
    @Param("10")
    public int clients;

    private final Semaphore told = new Semaphore(0);
    private ToldValues values;
    /** The present value. */
    private volatile int number;

    /** Starts the servers and all watches. */
    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        LockService servers = serve(backend, directory);
        values = closeLater(ToldValues.connect(backend, servers, clients));
        for (int i = 0; i < watchers; i++) {
            values.watch(value -> {
                if (value.equals(String.valueOf(number))) {
                    told.release();
                }
            });
        }
        Window window = new Window(1);
        window.operate(this::submit, latencies);
        return window;
    }

    @Override
    protected boolean takesMoreLoad() {
        return false;
    }

    @Benchmark
    public void tellAll() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        int next = number + 1;
        number = next;
        CompletableFuture<?> written = values.write(String.valueOf(next));
        try {
            while (!told.tryAcquire(watchers, 1, TimeUnit.SECONDS)) {
                // Throws if the write has failed.
                written.join();
            }
            completion.done(null);
        } catch (InterruptedException e) {
            completion.done(e);
        }
    }
}
