package io.balsa.contracts;

import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import io.balsa.lock.zookeeper.ZooKeeperLockOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ZooKeeperLockContractTest extends DistributedLockContract {
    /** The servers have no TTL: a client that is cut off holds its locks until its session ends. */
    private static final ZooKeeperLockOptions OPTIONS = ZooKeeperLockOptions.defaults()
            .withSessionTimeout(Duration.ofSeconds(12))
            .withRequestTimeout(Duration.ofSeconds(30));

    /** A session's confirmations queue behind its requests, and this session is short. */
    @Override
    protected boolean retriesReleases() {
        return true;
    }

    @Override
    int burst() {
        return 100;
    }

    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        return new TcpService<>(
                RunningServers.of(new ZooKeeperEnsemble(directory)),
                (address, options) -> ZooKeeperLock.connect(address, OPTIONS, options));
    }
}
