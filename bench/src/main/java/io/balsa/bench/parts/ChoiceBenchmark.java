package io.balsa.bench.parts;

import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.discovery.balance.Call;
import io.balsa.discovery.balance.CallRequest;
import io.balsa.discovery.balance.LoadBalancer;
import io.balsa.discovery.balance.LoadBalancerConfig;
import io.balsa.discovery.balance.LoadBalancingStrategy;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.List;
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

/** Choosing an instance for a call, and closing the call. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
public class ChoiceBenchmark extends OwnJvmBenchmark {
    /** A power of two. */
    private static final int KEYS = 1_024;

    @Param({"ROUND_ROBIN", "LEAST_CONNECTION", "RANDOM", "CONSISTENT_HASH"})
    public LoadBalancingStrategy strategy;

    @Param("100")
    public int instances;

    private final CallRequest[] requests = IntStream.range(0, KEYS)
            .mapToObj(key -> CallRequest.withKey("customer-" + key))
            .toArray(CallRequest[]::new);

    private LoadBalancer balancer;
    private int next;

    /** Lists the instances: each third has twice the weight. */
    @Setup(Level.Trial)
    public void list() {
        List<ServiceInstance> all = IntStream.range(0, instances)
                .mapToObj(i -> ServiceInstance.of("orders", "i" + i, "10.0.0.1", 1_024 + i)
                        .withWeight(i % 3 == 0 ? 2 : 1))
                .toList();
        balancer =
                LoadBalancer.among("orders", all, LoadBalancerConfig.defaults().withStrategy(strategy));
    }

    /** Closes the balancer. */
    @TearDown(Level.Trial)
    public void close() {
        balancer.close();
    }

    @Benchmark
    public ServiceInstance choose() {
        try (Call call = balancer.choose(requests[next++ & KEYS - 1])) {
            return call.instance();
        }
    }
}
