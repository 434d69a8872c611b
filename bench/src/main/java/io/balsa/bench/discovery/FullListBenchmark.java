package io.balsa.bench.discovery;

import io.balsa.bench.JvmFlags;
import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/** A client lists all services for the first time, over the network. */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(
        value = 1,
        jvmArgsPrepend = {JvmFlags.LARGE_MIN_HEAP, JvmFlags.LARGE_MAX_HEAP})
@Warmup(iterations = 3)
@Measurement(iterations = 5)
public class FullListBenchmark extends OwnJvmBenchmark {
    private static final int INSTANCES_OF_A_SERVICE = 10;
    /** A session takes a limited number of commands at once. */
    private static final int WAVE = 500;

    @Param("100000")
    public int instances;

    private Session listing;

    /** Starts a node in this JVM, and registers the instances. */
    @Setup(Level.Trial)
    public void start() {
        CoordinationNode node = closeLater(CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:0")
                .inMemory()
                .start());
        Session registering = closeLater(node.openSession());
        for (int first = 0; first < instances; first += WAVE) {
            CompletableFuture.allOf(IntStream.range(first, Math.min(instances, first + WAVE))
                            .mapToObj(i -> registering
                                    .services()
                                    .registerAsync(
                                            RegistryBenchmark.instance("service-" + i / INSTANCES_OF_A_SERVICE, i)))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
        listing = closeLater(Session.connect(node.clientAddress()));
    }

    @Benchmark
    @SuppressWarnings("try") // the watch works while the block runs
    public int list() {
        CompletableFuture<Integer> size = new CompletableFuture<>();
        try (ServiceDiscovery client = NativeDiscovery.on(listing);
                ServiceWatch watch = client.watch(
                        ServiceSelection.all(),
                        update -> size.complete(
                                ((Listed) update).list().instances().size()))) {
            return size.join();
        }
    }
}
