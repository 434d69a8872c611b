package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.backends.internal.redis.RedisDeployment;
import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.redis.RedisDiscovery;
import io.balsa.discovery.redis.RedisDiscoveryOptions;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.redis.RedisLockOptions;
import io.balsa.raft.client.NotAppliedException;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class RedisInstallationTest extends InstallationSuite {
    private static final RedisLockOptions OPTIONS =
            RedisLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(20));

    private RedisDeployment redis;

    @BeforeEach
    void start() {
        redis = closing(new RedisDeployment(directory));
    }

    @Override
    ServiceDiscovery discovery() {
        return discovery(LONG);
    }

    private ServiceDiscovery discovery(Duration ttl) {
        RedisDiscoveryOptions options =
                RedisDiscoveryOptions.defaults().withTtl(ttl).withRequestTimeout(OPTIONS.requestTimeout());
        return closing(RedisDiscovery.connect(redis.uri(), options, DiscoveryOptions.defaults()));
    }

    private DistributedLock locks() {
        return closing(RedisLock.connect(redis.uri(), OPTIONS, LockOptions.defaults()));
    }

    private DistributedLock locksWithDefaultTimeout(RedisURI uri) {
        return closing(RedisLock.connect(uri, RedisLockOptions.defaults(), LockOptions.defaults()));
    }

    @Test
    void clientsLeaveADeposedMasterThatStillAcceptsWrites() throws IOException {
        assertClientsFollow(redis::startFailover);
    }

    @Test
    @Tag("full")
    void clientsFollowAFailoverThatBypassesTheSentinels() throws IOException {
        assertClientsFollow(() -> redis.master.command("FAILOVER"));
    }

    @Test
    @Tag("full")
    void clientsFollowSentinelsThatRevealOnlyTheAddress() throws IOException {
        redis.sentinels.forEach(sentinel -> sentinel.command("ACL SETUSER default -sentinel|master -subscribe"));
        assertClientsFollow(redis::startFailover);
    }

    private void assertClientsFollow(Runnable failover) throws IOException {
        // The sentinels can neither demote the master nor disconnect its clients.
        redis.master.command("ACL SETUSER default -slaveof -replicaof");
        DistributedLock connected = locks();
        ServiceDiscovery registering = discovery();
        ServiceDiscovery watching = discovery();
        LockLease held = connected.acquire("held", LONG);
        CompletableFuture<LockLease> waiting = locks().acquireAsync("held", LONG, LONG);
        awaitCached(watching);
        assertThat(listed(registering)).isEmpty();
        redis.awaitReplication();

        failover.run();
        await().ignoreExceptions()
                .until(() -> redis.replica.ask("SET promoted 1").equals("+OK"));
        await().until(() -> {
            String key = UUID.randomUUID().toString();
            connected.acquire(key, LONG, WAIT);
            return redis.replica.ask("EXISTS balsa:lock:" + key).equals(":1");
        });
        assertThat(held.renew(LONG)).isTrue();
        assertThat(waiting).isNotDone();
        assertThat(held.release()).isTrue();
        assertThat(waiting).succeedsWithin(WAIT).matches(next -> next.token() > held.token());
        await().until(() -> {
            registering.register(INSTANCE);
            return redis.replica.ask("ZCARD balsa:{balsa:services}:instances").equals(":1");
        });
        awaitCached(watching, INSTANCE);
        assertThat(redis.replica.ask("EXISTS balsa:lock:held")).isEqualTo(":1");
    }

    @Test
    @Tag("full")
    void noLockIsGrantedWhileAReplicaIsPromoted() throws IOException {
        DistributedLock locks = locksWithDefaultTimeout(redis.uri());
        locks.acquire("before", LONG, WAIT);
        // The promotion lasts until this test completes it.
        redis.replica.command("ACL SETUSER default -multi -slaveof");
        redis.startFailover();
        await().untilAsserted(() ->
                assertThatThrownBy(() -> locks.isLocked("before")).hasMessageContaining("promoting a replica"));
        CompletableFuture<LockLease> during = locks.acquireAsync("during", LONG, WAIT);
        redis.replica.command("REPLICAOF NO ONE");
        assertThat(during).succeedsWithin(WAIT);
        assertThat(redis.replica.ask("EXISTS balsa:lock:before balsa:lock:during"))
                .isEqualTo(":2");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("full")
    void locksAndInstancesOutliveAFrozenMasterAndSentinel(int sentinel) {
        DistributedLock connected = locksWithDefaultTimeout(redis.uri());
        LockLease held = connected.acquire("held", LONG, WAIT);
        discovery(Duration.ofSeconds(3)).register(INSTANCE);
        redis.awaitReplication();
        redis.detectFailures();
        redis.sentinels.get(sentinel).pause(true);
        redis.master.pause(true);

        assertThat(connected.acquire("next", LONG, WAIT).token()).isGreaterThan(held.token());
        assertThat(locks().tryAcquire("held", LONG)).isEmpty();
        redis.replica.command("FLUSHALL");
        awaitCached(discovery(), INSTANCE);
    }

    @Test
    @Tag("full")
    void oneSentinelSufficesToConnectAndNoneToContinue() {
        RedisURI misspelled = redis.uri();
        misspelled.setSentinelMasterId("mian");
        DistributedLock lost = locksWithDefaultTimeout(misspelled);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> lost.isLocked("a")).hasMessageContaining("check the name in the URI"));

        redis.sentinels.get(0).pause(true);
        redis.sentinels.get(1).kill();
        DistributedLock locks = locksWithDefaultTimeout(redis.uri());
        LockLease held = locks.acquire("a", LONG, WAIT);
        redis.sentinels.get(2).kill();
        redis.master.kill();
        redis.master.start();
        assertThat(locks.acquire("b", LONG, WAIT).token()).isGreaterThan(held.token());
    }

    @ParameterizedTest
    @EnumSource(ProtocolVersion.class)
    @Tag("full")
    void theFirstConnectionSucceedsWithAUriAndUsersThatSufficeForLettuce(ProtocolVersion protocol) {
        RedisURI uri = redis.uri();
        uri.setDatabase(3);
        for (int i = 0; i < redis.sentinels.size(); i++) {
            RedisProcess sentinel = redis.sentinels.get(i);
            sentinel.command("ACL SETUSER finder on >other +sentinel|get-master-addr-by-name");
            sentinel.command("ACL SETUSER default off");
            uri.getSentinels().set(i, RedisURI.create("redis://finder:other@127.0.0.1:" + sentinel.port() + "/3"));
        }
        redis.master.command("ACL SETUSER app -role");
        RedisClient client = closing(RedisClient.create());
        client.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
        RedisCommands<String, String> lettuce = client.connect(uri).sync();

        RedisServers servers = RedisServers.of(client, uri, false, WAIT);
        closing(servers::close);
        assertThat(servers.connectToChannels()).succeedsWithin(WAIT);
        assertThat(servers.moves()).isZero();
        LockLease lease = closing(RedisLock.on(client, uri, OPTIONS, LockOptions.defaults()))
                .acquire("a", LONG);
        assertThat(lettuce.get("balsa:lock:a")).startsWith(lease.id());
    }

    @Test
    @Tag("full")
    void aCancelledAcquisitionIsUndoneAndTokensOutliveTheirCounter() throws IOException {
        DistributedLock locks = locks();
        LockLease first = locks.acquire("first", LONG);
        assertThat(redis.master.ask("DEL balsa:token")).isEqualTo(":1");
        redis.master.pause(true);
        locks.acquireAsync("a", LONG, LONG).cancel(false);
        redis.master.pause(false);
        await().until(() -> redis.replica.ask("EXISTS balsa:token").equals(":1"));
        assertThat(locks().acquire("a", LONG, WAIT).token()).isGreaterThan(first.token());
    }

    @Test
    @Tag("full")
    void permissionsChangeWhileClientsRun() {
        DistributedLock locks = locks();
        ServiceDiscovery discovery = discovery();
        LockLease kept = locks.acquire("kept", LONG);
        LockLease denied = locks.acquire("denied", LONG);
        CompletableFuture<LockLease> waiting = locks().acquireAsync("kept", LONG, LONG);
        discovery.register(INSTANCE);
        awaitCached(discovery, INSTANCE);

        redis.master.command(
                "ACL SETUSER app resetchannels resetkeys ~balsa:lock:kept ~balsa:token ~balsa:abandoned:*");
        assertThatThrownBy(() -> denied.renew(LONG)).hasMessageContaining("NOPERM");
        assertThatThrownBy(() -> locks.acquire("other", LONG, LONG)).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> listed(discovery)).hasMessageContaining("NOPERM");
        awaitCached(discovery, INSTANCE);
        assertThat(kept.release()).isTrue();
        assertThat(waiting).succeedsWithin(WAIT);

        redis.master.command("ACL SETUSER app ~balsa:* &balsa:*");
        assertThat(denied.renew(LONG)).isTrue();
        await().until(() -> redis.master.ask("PUBSUB CHANNELS *changed:orders").equals("*1"));
        discovery.register(INSTANCE.withVersion("2"));
        awaitCached(discovery, INSTANCE.withVersion("2"));
    }

    @Test
    @Tag("full")
    void aRequestOutlastsAMissingReplica() {
        redis.master.command("CONFIG SET min-replicas-to-write 2");
        CompletableFuture<LockLease> lease = locks().acquireAsync("a", LONG, Duration.ZERO);
        RedisCommands<String, String> operator =
                closing(RedisClient.create()).connect(redis.master.uri()).sync();
        await().until(() -> operator.info("errorstats").contains("NOREPLICAS"));
        redis.master.command("CONFIG SET min-replicas-to-write 1");
        assertThat(lease).succeedsWithin(WAIT);
    }

    @Test
    @Tag("full")
    void warnsOfSettingsThatLoseData() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains(":" + redis.master.port() + " ")) {
                    warnings.add(event.getFormattedMessage()
                            .replaceAll(".* has '(.*)', so it can lose (\\w+ \\w+) .*", "$1: $2"));
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.backends.internal.redis.RedisSettings");
        appender.start();
        logger.addAppender(appender);
        closing(() -> logger.detachAppender(appender));
        for (String settings : List.of(
                "maxmemory-policy allkeys-lru",
                "appendfsync everysec",
                "appendonly no maxmemory 1gb maxmemory-policy volatile-lru")) {
            redis.master.command("CONFIG SET " + settings);
            locksWithDefaultTimeout(redis.master.uri()).acquire("a", LONG, WAIT).close();
        }
        closing(RedisDiscovery.connect("redis://127.0.0.1:" + redis.master.port()));
        await().untilAsserted(() -> assertThat(warnings)
                .containsExactlyInAnyOrder(
                        "appendfsync everysec: held locks",
                        "appendonly no: held locks",
                        "maxmemory-policy volatile-lru: held locks",
                        "maxmemory-policy volatile-lru: registered instances"));
    }
}
