package io.balsa.lock.redis;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.contracts.Servers;
import io.balsa.contracts.TcpService;
import io.balsa.contracts.TestedService;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Redis servers, one or a quorum. All clients share the threads of one Lettuce client, with its default options. */
final class RedisServers implements Servers {
    private static final RedisLockOptions OPTIONS =
            RedisLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(10));

    private final List<RedisProcess> servers = new ArrayList<>();
    private final RedisClient client = RedisClient.create();

    private RedisServers(Path directory, int count) {
        for (int i = 0; i < count; i++) {
            servers.add(new RedisProcess(directory.resolve("redis" + i)));
        }
        start();
    }

    /** @param count how many servers; more than one are a quorum */
    static TestedService<DistributedLock, LockOptions> service(Path directory, int count) {
        RedisServers servers = new RedisServers(directory, count);
        return new TcpService<>(servers, servers::open);
    }

    private DistributedLock open(String addresses, LockOptions options) {
        List<RedisURI> uris = Stream.of(addresses.split(","))
                .map(address -> RedisURI.create("redis://" + address))
                .toList();
        return uris.size() == 1
                ? RedisLock.on(client, uris.get(0), OPTIONS, options)
                : RedisLock.quorum(client, uris, OPTIONS, options);
    }

    @Override
    public List<Integer> ports() {
        return servers.stream().map(RedisProcess::port).toList();
    }

    @Override
    public void kill() {
        servers.forEach(RedisProcess::kill);
    }

    @Override
    public void start() {
        servers.forEach(RedisProcess::start);
    }

    @Override
    public void close() {
        client.shutdown();
        servers.forEach(RedisProcess::close);
    }
}
