package io.balsa.cap.map.registry;

import io.balsa.contracts.ServiceDiscoveryContract;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MapDiscoveryContractTest extends ServiceDiscoveryContract {
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        return new MapDiscoveryWorld();
    }

    @Override
    protected int many() {
        return 3_000;
    }
}
