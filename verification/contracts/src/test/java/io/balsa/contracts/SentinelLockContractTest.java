package io.balsa.contracts;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.redis.RedisLockOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class SentinelLockContractTest extends DistributedLockContract {
    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        RedisLockOptions redis = RedisLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(20));
        return Installations.sentinels(directory, (client, uri, options) -> RedisLock.on(client, uri, redis, options));
    }
}
