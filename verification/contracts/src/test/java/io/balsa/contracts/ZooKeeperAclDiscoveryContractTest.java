package io.balsa.contracts;

import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscoveryOptions;
import java.nio.file.Path;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class ZooKeeperAclDiscoveryContractTest extends ServiceDiscoveryContract {
    @Override
    protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
        ZooKeeperDiscoveryOptions own = ZooKeeperDiscoveryOptions.defaults()
                .withBasePath("/app/services")
                .withAcl(ZooDefs.Ids.CREATOR_ALL_ACL);
        return Installations.zooKeeper(directory, (client, options) -> ZooKeeperDiscovery.on(client, own, options));
    }

    @Override
    protected int many() {
        return 100;
    }
}
