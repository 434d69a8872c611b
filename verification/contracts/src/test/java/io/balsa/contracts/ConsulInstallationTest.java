package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.consul.ConsulAgent;
import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.consul.ConsulDiscovery;
import io.balsa.discovery.consul.ConsulDiscoveryOptions;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.consul.ConsulLock;
import io.balsa.lock.consul.ConsulLockOptions;
import io.balsa.statemachine.session.ServiceInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.model.operator.RaftServer;

@Tag("full")
class ConsulInstallationTest extends InstallationSuite {
    private ConsulServer server;
    private ConsulAgent agent;
    private Consul atAgent;

    @BeforeEach
    void start() {
        server = closing(new ConsulServer(directory.resolve("server")));
        agent = closing(new ConsulAgent(
                server, directory.resolve("agent"), "client", server.token("app", Installations.CONSUL_RULES)));
        atAgent = Consul.builder().withUrl(agent.address()).withPing(false).build();
        closing(atAgent::destroy);
    }

    @Override
    ServiceDiscovery discovery() {
        return discovery(agent.address());
    }

    private ServiceDiscovery discovery(String address) {
        return closing(ConsulDiscovery.connect(
                address, ConsulDiscoveryOptions.defaults().withTtl(LONG), DiscoveryOptions.defaults()));
    }

    @Test
    void leasesExpireBeforeTheLocksOfAStoppedAgentAreRegranted() {
        assertNoSecondHolder(
                agent::stop,
                closing(ConsulLock.connect(agent.address(), LockOptions.renewing()))
                        .acquire("renewing", Duration.ofSeconds(30)),
                closing(ConsulLock.connect(agent.address())).acquire("long", LONG),
                closing(ConsulLock.on(atAgent)).acquire("own-client", LONG));
    }

    @Test
    void aLeaseExpiresBeforeTheLockOfAKilledAgentIsRegranted() {
        assertNoSecondHolder(agent::kill, closing(ConsulLock.on(atAgent)).acquire("a", LONG));
    }

    @Test
    void aLeaseExpiresBeforeALockIsRegrantedThatItsHolderMayNoLongerRead() {
        DistributedLock locks = closing(ConsulLock.connect(agent.address()));
        LockLease kept = locks.acquire("kept", LONG);
        assertNoSecondHolder(
                () -> server.changePolicy(
                        "app", Installations.CONSUL_RULES + "key \"balsa/locks/denied\" { policy = \"deny\" }"),
                locks.acquire("denied", LONG));
        assertThat(kept.isValid()).isTrue();
        assertThatThrownBy(() -> locks.acquire("denied", LONG, WAIT)).hasMessageContaining("lacks the permission");
        server.changePolicy("app", Installations.CONSUL_RULES);
        assertThat(locks.isLocked("denied")).isTrue();
    }

    @Test
    void ofManyLeasesOnlyTheRevokedOneIsLost() {
        DistributedLock locks = closing(ConsulLock.connect(agent.address()));
        List<LockLease> others = IntStream.range(0, 200)
                .mapToObj(i -> locks.acquire("other" + i, LONG))
                .toList();
        LockLease revoked = locks.acquire("revoked", LONG);
        assertNoSecondHolder(() -> atAgent.sessionClient().destroySession(revoked.id()), revoked);
        assertThat(others).allMatch(LockLease::isValid);
    }

    @Test
    void locksAndInstancesOutliveTheLeader() {
        ConsulServer second = closing(server.addServer("n2"));
        closing(server.addServer("n3"));
        await().until(() -> atAgent.operatorClient().getRaftConfiguration().servers().stream()
                        .filter(RaftServer::voter)
                        .count()
                == 3);
        ConsulLockOptions options = ConsulLockOptions.defaults().withLockDelay(Duration.ofMinutes(1));
        LockLease held = closing(ConsulLock.connect(agent.address(), options, LockOptions.defaults()))
                .acquire("a", LONG);
        discovery().register(INSTANCE);

        server.kill();
        await().ignoreExceptions().until(() -> held.renew(LONG));
        DistributedLock other = closing(ConsulLock.connect(second.address()));
        assertThat(other.tryAcquire("a", LONG)).isEmpty();
        assertThat(listed(discovery(second.address()))).containsExactly(INSTANCE);
        assertThat(held.release()).isTrue();
        assertThat(other.acquire("a", LONG).token()).isGreaterThan(held.token());
    }

    private void assertNoSecondHolder(Runnable fault, LockLease... leases) {
        DistributedLock elsewhere = closing(ConsulLock.connect(server.address()));
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        for (LockLease lease : leases) {
            CompletableFuture<Boolean> notified = new CompletableFuture<>();
            lease.onLost(() -> notified.complete(true));
            checks.add(elsewhere
                    .acquireAsync(lease.key(), LONG, LONG)
                    .thenApply(next -> !lease.isValid() && next.token() > lease.token()));
            checks.add(notified);
        }
        fault.run();
        checks.forEach(check -> assertThat(check).succeedsWithin(WAIT).isEqualTo(true));
    }

    @Test
    void instancesInMaintenanceOrOnADeadHostAreNotListed() throws Exception {
        ServiceInstance second = ServiceInstance.of("orders", "o2", "127.0.0.1", 82);
        ServiceInstance third = ServiceInstance.of("orders", "o3", "127.0.0.1", 83);
        ServiceDiscovery caller = discovery(server.address());
        caller.register(INSTANCE);
        discovery().register(second);
        discovery().register(third);

        put("service/maintenance/orders:o2?enable=true");
        awaitCached(caller, INSTANCE, third);
        put("service/maintenance/orders:o2?enable=false");
        put("maintenance?enable=true");
        awaitCached(caller, INSTANCE);
        put("maintenance?enable=false");
        awaitCached(caller, INSTANCE, second, third);
        agent.kill();
        awaitCached(caller, INSTANCE);
    }

    private void put(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(agent.address() + "/v1/agent/" + path))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aWatchFindsInstancesOnceItMayReadThem() {
        discovery(server.address()).register(INSTANCE);
        server.changePolicy("app", "service \"orders\" { policy = \"deny\" }");
        ServiceDiscovery watching = discovery();
        awaitCached(watching);
        server.changePolicy("app", Installations.CONSUL_RULES);
        awaitCached(watching, INSTANCE);
    }
}
