package io.balsa.memory;

import io.balsa.contracts.ServiceDiscoveryContract;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MemoryRegistryTest extends ServiceDiscoveryContract {
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        return new MemoryRegistry();
    }

    @Override
    protected int many() {
        return 1_000;
    }
}
