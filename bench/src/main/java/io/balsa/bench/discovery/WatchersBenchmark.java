package io.balsa.bench.discovery;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Window;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.statemachine.session.ServiceInstance;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** One instance changes; an operation is over when all watchers of its service know. Their clients share the watchers evenly. */
public class WatchersBenchmark extends RegistryBenchmark {
    private static final String SERVICE = "orders";

    @Param("1000")
    public int watchers;

    /** Each with connections, and a watch at the registry, of its own. */
    @Param("10")
    public int clients;

    private final Semaphore told = new Semaphore(0);
    private ServiceDiscovery registering;
    private ServiceInstance instance;
    /** The version that is registered now. */
    private volatile int number;

    /** Starts the servers and all watches. */
    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        LockService servers = serve(backend, directory);
        registering = connect(servers);
        instance = instance(SERVICE, 0);
        registering.register(instance);
        List<ServiceDiscovery> watching = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            watching.add(connect(servers));
        }
        Semaphore listed = new Semaphore(0);
        for (int i = 0; i < watchers; i++) {
            watching.get(i % clients).watch(SERVICE, update -> {
                if (update instanceof Changed) {
                    count(update);
                } else {
                    listed.release();
                }
            });
        }
        awaitAll(listed);
        return new Window(1);
    }

    /** A lost notification fails this trial, instead of stopping the whole run. */
    private void awaitAll(Semaphore notified) throws InterruptedException, TimeoutException {
        if (!notified.tryAcquire(watchers, 2, TimeUnit.MINUTES)) {
            throw new TimeoutException("only " + notified.availablePermits() + " watchers were notified in 2 minutes");
        }
    }

    private void count(ServiceUpdate update) {
        if (((Changed) update).instance().version().equals(String.valueOf(number))) {
            told.release();
        }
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
        registering.register(instance.withVersion(String.valueOf(next)));
        try {
            awaitAll(told);
            completion.done(null);
        } catch (InterruptedException | TimeoutException e) {
            completion.done(e);
        }
    }
}
