package io.balsa.bench.cap;

import io.balsa.bench.Findings;
import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.map.registry.MapRegistry;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Two of five nodes were cut off, and each part has registered half of the instances anew. Measures from the heal until all nodes list all
 * instances as they were registered last.
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3)
@Measurement(iterations = 5)
public class ConvergenceBenchmark extends OwnJvmBenchmark {
    private static final int NODES = 5;
    private static final int CUT_OFF = 2;
    private static final int INSTANCES_OF_A_SERVICE = 10;
    private static final double BYTES_PER_MEGABYTE = 1e6;
    /** No instance ends for lack of heartbeats. */
    private static final RegistryOptions LASTING =
            new RegistryOptions(Duration.ofHours(1), Duration.ofHours(1), Copies.ONE);

    @Param("10000")
    public int instances;

    /** Only what differs, or whole maps. */
    @Param({"DELTA", "FULL"})
    public Synchronization synchronization;

    private final List<MapRegistry> registries = new ArrayList<>();
    private CapNodes nodes;
    private int round;
    private long sentBefore;

    /** Starts the nodes. */
    @Setup(Level.Trial)
    public void start() throws IOException {
        nodes = CapNodes.start(NODES, Optional.empty());
        MapOptions usual = MapOptions.DEFAULT;
        nodes.maps()
                .forEach(maps -> registries.add(new MapRegistry(
                        maps,
                        LASTING,
                        usual.withSynchronization(synchronization, usual.intervalMillis()),
                        GossipLimits.DEFAULT)));
    }

    /** Cuts the nodes, and registers half of the instances in each part. */
    @Setup(Level.Invocation)
    public void registerInTwoParts() {
        nodes.cut(CUT_OFF);
        round++;
        register(registries.get(0).backend(), 0, instances / 2);
        register(registries.get(CUT_OFF).backend(), instances / 2, instances);
        CapNodes.await(() -> IntStream.range(0, NODES)
                .allMatch(node -> present(node) == (node < CUT_OFF ? instances / 2 : instances - instances / 2)));
        sentBefore = nodes.sentBytes();
    }

    private void register(RegistryBackend backend, int from, int to) {
        CompletableFuture.allOf(IntStream.range(from, to)
                        .mapToObj(i -> backend.register(new ServiceInstance(
                                "service-" + i / INSTANCES_OF_A_SERVICE,
                                "instance-" + i,
                                "10.0.0.1",
                                8080,
                                Map.of("zone", "a"),
                                "round-" + round,
                                ServiceStatus.HEALTHY)))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** The number of instances of this round that a node lists. */
    private long present(int node) {
        String version = "round-" + round;
        return registries.get(node).list(ServiceSelection.all()).stream()
                .filter(instance -> instance.version().equals(version))
                .count();
    }

    @Benchmark
    public void converge() {
        nodes.heal();
        CapNodes.await(() -> IntStream.range(0, NODES).allMatch(node -> present(node) == instances));
    }

    /** Reads how much was sent. */
    @TearDown(Level.Invocation)
    public void count() {
        Findings.current().put("sentMegabytes", (nodes.sentBytes() - sentBefore) / BYTES_PER_MEGABYTE, "MB");
    }

    /** Ends the nodes. */
    @TearDown(Level.Trial)
    public void end() {
        nodes.close();
    }
}
