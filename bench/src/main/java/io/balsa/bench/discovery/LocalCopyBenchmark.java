package io.balsa.bench.discovery;

import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/** Lists a service from the copy that a watch keeps; the same for all registries. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 3, time = 2)
public class LocalCopyBenchmark extends OwnJvmBenchmark {
    private static final String SERVICE = "orders";

    @Param({"10", "1000"})
    public int instances;

    private ServiceDiscovery client;

    /** Starts a node in this JVM, and registers the instances. */
    @Setup(Level.Trial)
    public void start() {
        CoordinationNode node = closeLater(CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:0")
                .inMemory()
                .start());
        Session session = closeLater(node.openSession());
        client = closeLater(NativeDiscovery.on(session));
        for (int i = 0; i < instances; i++) {
            client.register(RegistryBenchmark.instance(SERVICE, i));
        }
    }

    @Benchmark
    public InstanceList discover() {
        return client.discover(SERVICE);
    }
}
