package io.balsa.contracts;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import io.balsa.lock.zookeeper.ZooKeeperLockOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class ZooKeeperAclLockContractTest extends ZooKeeperLockContractTest {
    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        ZooKeeperLockOptions own = ZooKeeperLockOptions.defaults()
                .withRequestTimeout(Duration.ofSeconds(30))
                .withRoot("/app/locks")
                .withAcl(ZooDefs.Ids.CREATOR_ALL_ACL);
        return Installations.zooKeeper(directory, (client, options) -> ZooKeeperLock.on(client, own, options));
    }
}
