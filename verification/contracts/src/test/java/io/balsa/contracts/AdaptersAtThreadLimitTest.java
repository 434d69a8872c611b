package io.balsa.contracts;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.consul.ConsulDiscovery;
import io.balsa.discovery.redis.RedisDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockOptions;
import io.balsa.lock.LockTimes;
import io.balsa.lock.consul.ConsulLock;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.redis.RedisLockOptions;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import io.balsa.lock.zookeeper.ZooKeeperLockOptions;
import io.balsa.statemachine.internal.node.CuttableLine;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.AtThreadLimit;
import io.balsa.testrules.TestTimeouts;
import io.balsa.testrules.ThreadLimit;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/** Locks and registries on other products, while the kernel lets no thread start. */
class AdaptersAtThreadLimitTest {
    /** The shortest that Consul accepts. */
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final LockTimes TIMES =
            LockTimes.waitAtMost(TestTimeouts.DEFAULT).withTtl(TTL);

    @AtThreadLimit
    void redis(ThreadLimit limit) throws Exception {
        try (RedisProcess server = new RedisProcess(limit.directory()).start()) {
            holderIsInterrupted(limit, List.of(server.port()), address -> RedisLock.connect("redis://" + address));
            watchCatchesUp(limit, RedisDiscovery.connect("redis://127.0.0.1:" + server.port()));
        }
    }

    @AtThreadLimit
    void redisRenewsDuringTheShortage(ThreadLimit limit) throws Exception {
        // The first connection of a JVM loads many classes.
        RedisLockOptions patient = RedisLockOptions.defaults().withRequestTimeout(TestTimeouts.DEFAULT);
        try (RedisProcess server = new RedisProcess(limit.directory()).start();
                DistributedLock locks = RedisLock.connect(
                        RedisURI.create("127.0.0.1", server.port()), patient, LockOptions.defaults())) {
            locks.acquire("connects", TTL).close();
            limit.reach("balsa-lock-redis");
            assertThatThrownBy(() -> locks.withLock(
                            List.of("job"),
                            TIMES.withTtl(TTL.dividedBy(2))
                                    .holdAtMost(TTL.dividedBy(2).plusSeconds(1)),
                            held -> awaitInterrupt()))
                    .hasMessageContaining("maximum hold time");
            limit.lift();
        }
    }

    @AtThreadLimit
    void consul(ThreadLimit limit) throws Exception {
        try (ConsulServer server = new ConsulServer(limit.directory())) {
            holderIsInterrupted(limit, server.ports(), ConsulLock::connect);
            watchCatchesUp(limit, ConsulDiscovery.connect(server.address()));
        }
    }

    @AtThreadLimit
    void zooKeeper(ThreadLimit limit) throws Exception {
        ZooKeeperLockOptions options = ZooKeeperLockOptions.defaults().withSessionTimeout(TTL);
        try (ZooKeeperEnsemble servers = new ZooKeeperEnsemble(limit.directory())) {
            holderIsInterrupted(
                    limit, servers.ports(), address -> ZooKeeperLock.connect(address, options, LockOptions.defaults()));
            watchCatchesUp(limit, ZooKeeperDiscovery.connect(servers.address()));
        }
    }

    private static void holderIsInterrupted(
            ThreadLimit limit, List<Integer> ports, Function<String, DistributedLock> connect) throws Exception {
        try (CuttableLine line = new CuttableLine(ports);
                DistributedLock locks = connect.apply(line.address())) {
            CompletableFuture<Void> told = new CompletableFuture<>();
            assertThatThrownBy(() -> locks.withLock(List.of("job"), TIMES, held -> {
                        var unused = held.lease("job").onLost(() -> told.complete(null));
                        line.cut();
                        limit.reach();
                        return awaitInterrupt();
                    }))
                    .isInstanceOf(LockLostException.class)
                    .hasRootCauseInstanceOf(InterruptedException.class);

            limit.lift();
            line.restore();
            told.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
            await().ignoreExceptions().until(() -> locks.withLock(List.of("next"), TIMES, held -> true));
        }
        limit.awaitExit("balsa-standby");
    }

    private static void watchCatchesUp(ThreadLimit limit, ServiceDiscovery opened) throws Exception {
        try (ServiceDiscovery discovery = opened) {
            CompletableFuture<Void> listed = new CompletableFuture<>();
            CompletableFuture<Void> seen = new CompletableFuture<>();
            discovery.register(ServiceInstance.of("web", "web-1", "127.0.0.1", 8081));
            var unused = discovery.watch("web", update -> {
                (update instanceof ServiceUpdate.Changed ? seen : listed).complete(null);
            });
            listed.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
            limit.reach();
            CompletableFuture<Void> registered =
                    discovery.registerAsync(ServiceInstance.of("web", "web-2", "127.0.0.1", 8082));
            limit.lift();
            registered.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
            seen.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
        }
    }

    private static Void awaitInterrupt() throws InterruptedException {
        new CountDownLatch(1).await();
        return null;
    }
}
