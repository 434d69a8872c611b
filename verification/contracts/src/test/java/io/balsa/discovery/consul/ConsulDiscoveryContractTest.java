package io.balsa.discovery.consul;

import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.contracts.RunningServers;
import io.balsa.contracts.ServiceDiscoveryContract;
import io.balsa.contracts.TcpService;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ConsulDiscoveryContractTest extends ServiceDiscoveryContract {
    /** Many instances register at once. On a busy machine that takes an agent longer than a request usually may. */
    private static final ConsulDiscoveryOptions OPTIONS =
            ConsulDiscoveryOptions.defaults().withTtl(Duration.ofSeconds(6)).withRequestTimeout(Duration.ofSeconds(30));

    /** The server is also the agent of all clients. */
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        return new TcpService<>(
                RunningServers.of(new ConsulServer(directory)),
                (address, options) -> ConsulDiscovery.connect(address, OPTIONS, options));
    }

    @Override
    protected int many() {
        return 200;
    }

    @Override
    protected boolean mustListServiceNames() {
        return true;
    }
}
