package io.balsa.contracts;

import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscoveryOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ZooKeeperDiscoveryContractTest extends ServiceDiscoveryContract {
    private static final ZooKeeperDiscoveryOptions OPTIONS =
            ZooKeeperDiscoveryOptions.defaults().withSessionTimeout(Duration.ofSeconds(6));

    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        return new TcpService<>(
                RunningServers.of(new ZooKeeperEnsemble(directory)),
                (address, options) -> ZooKeeperDiscovery.connect(address, OPTIONS, options));
    }

    @Override
    protected boolean mustListServiceNames() {
        return true;
    }
}
