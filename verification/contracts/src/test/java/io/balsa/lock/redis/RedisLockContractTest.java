package io.balsa.lock.redis;

import io.balsa.contracts.DistributedLockContract;
import io.balsa.contracts.TestedService;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class RedisLockContractTest extends DistributedLockContract {
    @Override
    protected boolean retriesReleases() {
        return true;
    }

    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        return RedisServers.service(directory, 1);
    }
}
