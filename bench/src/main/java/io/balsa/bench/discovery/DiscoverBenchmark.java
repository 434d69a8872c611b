package io.balsa.bench.discovery;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Window;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.discovery.Capability;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.port.ReadConsistency;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** One client registers the instances of a service, or asks the registry for them. */
public class DiscoverBenchmark extends RegistryBenchmark {
    private static final String SERVICE = "orders";

    /** What is asked for. */
    public enum Request {
        /** An instance is registered anew, with another version. */
        REGISTER,
        /** A linearizable list; the strongest that there is where a registry has none. */
        STRONG,
        /** A list that any server may answer. */
        SESSION
    }

    @Param({"REGISTER", "STRONG", "SESSION"})
    public Request request;

    /** Requests that are under way at once. */
    @Param({"1", "256"})
    public int outstanding;

    /** Per service. */
    @Param("10")
    public int instances;

    private ServiceDiscovery client;
    private ReadConsistency consistency;
    private int number;

    /** Starts the servers, and registers the instances. */
    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        client = connect(serve(backend, directory));
        consistency = consistency();
        for (int i = 0; i < instances; i++) {
            client.register(instance(SERVICE, i));
        }
        return new Window(outstanding);
    }

    private ReadConsistency consistency() {
        return request == Request.STRONG && client.supports(Capability.STRONG_READS)
                ? ReadConsistency.LINEARIZABLE
                : ReadConsistency.SESSION;
    }

    @Benchmark
    public void ask() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        number++;
        // Requests for one instance wait for each other.
        int slot = number % Math.max(outstanding, WARM_UP_OUTSTANDING);
        CompletableFuture<?> answer = request == Request.REGISTER
                ? client.registerAsync(
                        instance(SERVICE + "-" + slot / instances, slot).withVersion("1." + number))
                : client.discoverAsync(SERVICE, consistency);
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> completion.done(failure));
    }
}
