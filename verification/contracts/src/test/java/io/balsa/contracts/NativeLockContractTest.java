package io.balsa.contracts;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class NativeLockContractTest extends DistributedLockContract {
    @Override
    protected boolean retriesReleases() {
        return true;
    }

    @Override
    protected TestedService<DistributedLock, LockOptions> start(Path directory) {
        NativeServers servers = new NativeServers(directory);
        return new TcpService<>(servers, (address, options) -> NativeLock.on(servers.connect(address), options));
    }
}
