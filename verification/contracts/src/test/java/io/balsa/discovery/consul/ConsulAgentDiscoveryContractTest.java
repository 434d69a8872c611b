package io.balsa.discovery.consul;

import io.balsa.contracts.Installations;
import io.balsa.contracts.ServiceDiscoveryContract;
import io.balsa.contracts.TcpService;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class ConsulAgentDiscoveryContractTest extends ServiceDiscoveryContract {
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        ConsulDiscoveryOptions consul = ConsulDiscoveryOptions.defaults().withRequestTimeout(Duration.ofSeconds(30));
        return new TcpService<>(
                Installations.consulAgent(directory),
                (address, options) -> ConsulDiscovery.connect(address, consul, options));
    }

    @Override
    protected int many() {
        return 100;
    }
}
