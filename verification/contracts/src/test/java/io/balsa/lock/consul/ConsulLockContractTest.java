package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.contracts.DistributedLockContract;
import io.balsa.contracts.RunningServers;
import io.balsa.contracts.TcpService;
import io.balsa.contracts.TestedService;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ConsulLockContractTest extends DistributedLockContract {
    private static final ConsulLockOptions OPTIONS =
            ConsulLockOptions.defaults().withLockDelay(Duration.ofSeconds(1));

    /** Consul ends a session after up to two TTLs, and the lock delay follows. So it takes shorter TTLs here than usual. */
    @Override
    protected boolean retriesReleases() {
        return true;
    }

    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        return new TcpService<>(
                RunningServers.of(new ConsulServer(directory, "session_ttl_min = \"" + TTL.toSeconds() + "s\"")),
                (address, options) -> ConsulLock.connect(address, OPTIONS, options, TTL));
    }
}
