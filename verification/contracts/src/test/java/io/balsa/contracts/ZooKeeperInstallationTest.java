package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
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
        return discovery(app(), ZooDefs.Ids.OPEN_ACL_UNSAFE);
    }

    private CuratorFramework app() {
        return closing(Installations.curator(ensemble.address(), "app"));
    }

    private ServiceDiscovery discovery(CuratorFramework client, List<ACL> acl) {
        ZooKeeperDiscoveryOptions options =
                ZooKeeperDiscoveryOptions.defaults().withBasePath("/services").withAcl(acl);
        return closing(ZooKeeperDiscovery.on(client, options, DiscoveryOptions.defaults()));
    }

    private void deny(String path) throws Exception {
        admin.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(path);
    }

    private void allow(String path) throws Exception {
        admin.setACL().withACL(ZooDefs.Ids.OPEN_ACL_UNSAFE).forPath(path);
    }

    @Test
    void aTakeoverNeedsNoPermissionToWriteAndARemovalNoneToRead() throws Exception {
        List<ACL> acl = List.of(
                new ACL(ZooDefs.Perms.ALL & ~ZooDefs.Perms.WRITE, ZooDefs.Ids.ANYONE_ID_UNSAFE),
                new ACL(ZooDefs.Perms.ALL, new Id("digest", "operator:hash")));
        ServiceDiscovery successor = discovery(app(), acl);
        try (ServiceDiscovery predecessor = discovery(app(), acl)) {
            predecessor.register(INSTANCE);
            successor.register(INSTANCE.withVersion("2"));
        }
        assertThat(listed(successor)).containsExactly(INSTANCE.withVersion("2"));

        deny("/services/orders/o1");
        assertThat(successor.deregister(INSTANCE.name(), INSTANCE.id())).isTrue();
        assertThat(listed(successor)).isEmpty();
    }

    @Test
    void anInstanceIsRemovedFromASessionThatOnlyTheClientConsidersExpired() throws Exception {
        CuratorFramework curator = app();
        ServiceDiscovery client = discovery(curator, ZooDefs.Ids.OPEN_ACL_UNSAFE);
        client.register(INSTANCE);
        // As Curator does after an outage of one session timeout.
        curator.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
        client.deregister(INSTANCE.name(), INSTANCE.id());
        assertThat(listed(client)).isEmpty();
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
