package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.zookeeper.ZooKeeperEnsemble;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscoveryOptions;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ZooKeeperInstallationTest extends InstallationSuite {
    private ZooKeeperEnsemble ensemble;
    private CuratorFramework admin;

    @BeforeEach
    void start() {
        ensemble = closing(new ZooKeeperEnsemble(directory));
        admin = closing(Installations.curator(ensemble.address(), "admin"));
    }

    @Override
    ServiceDiscovery discovery() {
        return closing(ZooKeeperDiscovery.on(
                closing(Installations.curator(ensemble.address(), "app")),
                ZooKeeperDiscoveryOptions.defaults().withBasePath("/services"),
                DiscoveryOptions.defaults()));
    }

    private void deny(String path) throws Exception {
        admin.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(path);
    }

    private void allow(String path) throws Exception {
        admin.setACL().withACL(ZooDefs.Ids.OPEN_ACL_UNSAFE).forPath(path);
    }

    @Test
    void aListNeedsNoPermissionForOtherServices() throws Exception {
        ServiceDiscovery client = discovery();
        client.register(INSTANCE);
        client.register(ServiceInstance.of("secret", "s1", "127.0.0.1", 80));
        deny("/services/secret");
        assertThatThrownBy(() -> client.discover("secret", ReadConsistency.LINEARIZABLE))
                .hasMessageContaining("NoAuth");
        Updates updates = new Updates();
        client.watch(ServiceSelection.prefix("ord"), updates);
        await().untilAsserted(() -> assertThat(updates.state()).containsExactly(INSTANCE));
        allow("/services/secret");

        deny("/services");
        assertThat(client.discover("missing", ReadConsistency.LINEARIZABLE).instances())
                .isEmpty();
    }

    @Test
    void aDeniedRemovalAndItsWatchCatchUpWhenThePermissionReturns() throws Exception {
        ServiceDiscovery client = discovery();
        client.register(INSTANCE);
        awaitCached(client, INSTANCE);
        deny("/services/orders");
        assertThatThrownBy(() -> client.deregister(INSTANCE.name(), INSTANCE.id()))
                .hasMessageContaining("NoAuth");
        allow("/services/orders");
        awaitCached(client);
    }

    @Test
    void aQueueSurvivesTheLossAndReturnOfItsPermissions() throws Exception {
        DistributedLock one = closing(ZooKeeperLock.connect(ensemble.address()));
        DistributedLock two = closing(ZooKeeperLock.connect(ensemble.address()));
        LockLease held = one.acquire("a", LONG);
        CompletableFuture<LockLease> waiting = two.acquireAsync("a", LONG, LONG);
        await().until(() -> two.describe("a").waiters().size() == 1);
        String queue = held.id().substring(0, held.id().lastIndexOf('/'));

        deny(queue);
        assertThatThrownBy(() -> two.tryAcquire("a", LONG)).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> two.isLocked("a")).hasMessageContaining("NoAuth");
        assertThat(two.tryAcquire("b", LONG)).isPresent();
        assertThatThrownBy(held::release).isInstanceOf(OutcomeUnknownException.class);
        assertThat(waiting).isNotDone();

        allow(queue);
        assertThat(waiting).succeedsWithin(WAIT).matches(next -> next.token() > held.token());
    }
}
