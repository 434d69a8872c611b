package io.balsa.bench.discovery;

import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.consul.ConsulDiscovery;
import io.balsa.discovery.consul.ConsulDiscoveryOptions;
import io.balsa.discovery.redis.RedisDiscovery;
import io.balsa.discovery.redis.RedisDiscoveryOptions;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscoveryOptions;
import io.balsa.statemachine.session.ServiceInstance;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import org.openjdk.jmh.annotations.Param;

/** Clients of a service registry, whose servers are processes of their own on this machine. */
public abstract class RegistryBenchmark extends LoadBenchmark {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /** As long as Balsa's sessions here. By default, 256 instances would send 100 heartbeats per second, also during other turns. */
    private static final Duration TTL = Duration.ofMinutes(10);

    @Param({"NATIVE", "REDIS", "ZOOKEEPER", "CONSUL"})
    public Backend backend;

    RegistryBenchmark() {}

    /** Opens a client with connections of its own. */
    final ServiceDiscovery connect(LockService servers) throws IOException {
        return closeLater(
                switch (backend) {
                    case NATIVE, EMBEDDED, EMBEDDED_FOLLOWER, SECURED -> NativeDiscovery.on(servers.session());
                    case REDIS, THREE_REDIS ->
                        RedisDiscovery.connect(
                                RedisURI.create(servers.address()),
                                RedisDiscoveryOptions.defaults().withTtl(TTL).withRequestTimeout(REQUEST_TIMEOUT),
                                DiscoveryOptions.defaults());
                    case CONSUL, DEFAULT_CONSUL ->
                        ConsulDiscovery.connect(
                                servers.address(),
                                ConsulDiscoveryOptions.defaults().withTtl(TTL).withRequestTimeout(REQUEST_TIMEOUT),
                                DiscoveryOptions.defaults());
                    case ZOOKEEPER ->
                        ZooKeeperDiscovery.connect(
                                servers.address(),
                                ZooKeeperDiscoveryOptions.defaults().withRequestTimeout(REQUEST_TIMEOUT),
                                DiscoveryOptions.defaults());
                    case ETCD -> throw new IllegalArgumentException("Balsa has no registry over etcd");
                });
    }

    /** An instance like those of real services. */
    static ServiceInstance instance(String service, int number) {
        return ServiceInstance.of(
                        service, "instance-" + number, "10.0." + number / 250 % 250 + "." + number % 250, 8080)
                .withZone("zone-" + number % 3)
                .withVersion("1.4.2");
    }
}
