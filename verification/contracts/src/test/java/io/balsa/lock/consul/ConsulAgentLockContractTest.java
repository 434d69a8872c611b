package io.balsa.lock.consul;

import io.balsa.contracts.DistributedLockContract;
import io.balsa.contracts.Installations;
import io.balsa.contracts.TcpService;
import io.balsa.contracts.TestedService;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("full")
class ConsulAgentLockContractTest extends DistributedLockContract {
    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        ConsulLockOptions consul = ConsulLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(30));
        return new TcpService<>(
                Installations.consulAgent(directory, "session_ttl_min = \"" + TTL.toSeconds() + "s\""),
                (address, options) -> ConsulLock.connect(address, consul, options, TTL));
    }
}
