package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.zookeeper.ZooKeeperClients;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import org.apache.curator.framework.CuratorFramework;

/**
 * The service registry of a ZooKeeper ensemble, 3.5.3 or newer, in the format of Curator's {@code curator-x-discovery}:
 * applications with Curator or Spring Cloud ZooKeeper see Balsa's instances, and Balsa sees theirs. Each instance is an ephemeral
 * node {@code basePath/service/id}.
 *
 * <p>Guaranteed, whichever servers, clients and connections fail: each linearizable read shows all earlier confirmed
 * registrations. A connection that is restored within the session timeout removes no instance. When the session has ended, its
 * instances are registered again in the next one. A deregistered instance does not return: if a lost request has left its node,
 * the node is deleted with the next connection. A watch continues after reconnects and changes of leader, and reports each
 * difference.
 *
 * <p>A {@code LINEARIZABLE} read first commits an empty transaction, which takes a majority of the servers. So does a
 * {@code LEASE} read, because ZooKeeper has no lease reads, and a read after its {@code sync} can be stale.
 *
 * <p>Not guaranteed: a watch may not report each single change. Of several changes in quick succession, or during a lost
 * connection, it reports the last one. The instances of a dead process are removed after the session timeout. ZooKeeper
 * does not notify a watch of changes to a node that the client may not read.
 *
 * <p>Limits: ZooKeeper lists the instances of a service in one answer, of 1 MiB by default, which is enough for 25,000 ids of 36
 * characters. For more, raise {@code -Djute.maxbuffer} of the clients. Servers before 3.6 have no persistent watches: there, each
 * change costs each watching client a new list of the service.
 *
 * <p>Curator's readers get the address and the port, and do not choose an instance that is {@code UNHEALTHY}. Version and
 * metadata are in a field of the JSON that readers since Curator 4.0 skip; see {@link ZooKeeperDiscoveryOptions#springPayload}.
 *
 * <p>Needs {@code org.apache.curator:curator-framework} and {@code org.apache.zookeeper:zookeeper}.
 *
 * <p>An instance that Curator or Spring Cloud has disabled is unhealthy and has weight 0, so it never gets calls.
 */
public final class ZooKeeperDiscovery {
    private ZooKeeperDiscovery() {}

    /** Opens service discovery over a started client. */
    public static ServiceDiscovery on(CuratorFramework client) {
        return on(client, ZooKeeperDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /**
     * Opens service discovery over a started client, which stays open. The client's retry policy is not used.
     *
     * @throws IllegalArgumentException if the client was not started, or was closed
     */
    public static ServiceDiscovery on(
            CuratorFramework client, ZooKeeperDiscoveryOptions zooKeeper, DiscoveryOptions options) {
        ZooKeeperClients.requireStarted(client);
        return RegistryDiscovery.over(new ZooKeeperRegistry(client, false, zooKeeper, true), options);
    }

    /** Opens service discovery with its own client. */
    public static ServiceDiscovery connect(String servers) {
        return connect(servers, ZooKeeperDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /**
     * Opens service discovery with its own client, which is closed with it. Does not wait for a connection; requests do.
     *
     * @param servers the addresses, such as {@code host1:2181,host2:2181,host3:2181}
     */
    public static ServiceDiscovery connect(
            String servers, ZooKeeperDiscoveryOptions zooKeeper, DiscoveryOptions options) {
        return OptionalLibrary.CURATOR.use(() -> {
            CuratorFramework client =
                    ZooKeeperClients.connect(servers, zooKeeper.requestTimeout(), zooKeeper.sessionTimeout());
            return RegistryDiscovery.over(new ZooKeeperRegistry(client, true, zooKeeper, true), options);
        });
    }
}
