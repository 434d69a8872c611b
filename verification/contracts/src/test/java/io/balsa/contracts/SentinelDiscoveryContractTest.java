package io.balsa.contracts;

import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.redis.RedisDiscovery;
import io.balsa.discovery.redis.RedisDiscoveryOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class SentinelDiscoveryContractTest extends ServiceDiscoveryContract {
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        RedisDiscoveryOptions redis = RedisDiscoveryOptions.defaults()
                .withTtl(Duration.ofSeconds(6))
                .withRequestTimeout(Duration.ofSeconds(20));
        return Installations.sentinels(
                directory, (client, uri, options) -> RedisDiscovery.on(client, uri, redis, options));
    }

    @Override
    protected int many() {
        return 100;
    }
}
