package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.zookeeper.ZooKeeperClients;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/**
 * Options of service discovery in ZooKeeper. Immutable.
 *
 * @param basePath the node under which each service has a node of its own, below the client's namespace if it has one: Curator's
 *     {@code basePath}, and {@code spring.cloud.zookeeper.discovery.root} of Spring Cloud
 * @param requestTimeout how long an unanswered request is repeated before it fails
 * @param sessionTimeout the time after which the servers remove the instances of a silent process. Used by
 *     {@link ZooKeeperDiscovery#connect}; for an existing client, give the client's own timeout. The servers may grant another:
 *     by default 2 to 20 of their ticks
 * @param springPayload whether the metadata is also written as the payload of Spring Cloud ZooKeeper. Its applications then see
 *     it, and readers with Curator alone fail for services that have such instances, unless they have Spring's class too
 * @param acl the access rights of the nodes of services and instances. The client's own ACL provider is not used
 */
public record ZooKeeperDiscoveryOptions(
        String basePath, Duration requestTimeout, Duration sessionTimeout, boolean springPayload, List<ACL> acl) {
    public ZooKeeperDiscoveryOptions {
        Objects.requireNonNull(basePath, "basePath");
        acl = List.copyOf(acl);
        ZooKeeperClients.requireValid(basePath, requestTimeout, sessionTimeout, acl);
    }

    /** Under {@code /services}, 10 s for a request, sessions of 30 s, no payload, open to all clients. */
    public static ZooKeeperDiscoveryOptions defaults() {
        return new ZooKeeperDiscoveryOptions(
                "/services",
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                false,
                OptionalLibrary.CURATOR.use(() -> ZooDefs.Ids.OPEN_ACL_UNSAFE));
    }

    /** The same under another base path. */
    public ZooKeeperDiscoveryOptions withBasePath(String newBasePath) {
        return new ZooKeeperDiscoveryOptions(newBasePath, requestTimeout, sessionTimeout, springPayload, acl);
    }

    /** The same with another time for a request. */
    public ZooKeeperDiscoveryOptions withRequestTimeout(Duration newRequestTimeout) {
        return new ZooKeeperDiscoveryOptions(basePath, newRequestTimeout, sessionTimeout, springPayload, acl);
    }

    /** The same with sessions of another length. */
    public ZooKeeperDiscoveryOptions withSessionTimeout(Duration newSessionTimeout) {
        return new ZooKeeperDiscoveryOptions(basePath, requestTimeout, newSessionTimeout, springPayload, acl);
    }

    /** The same, with or without the payload of Spring Cloud. */
    public ZooKeeperDiscoveryOptions withSpringPayload(boolean newSpringPayload) {
        return new ZooKeeperDiscoveryOptions(basePath, requestTimeout, sessionTimeout, newSpringPayload, acl);
    }

    /** The same with nodes that others may use. */
    public ZooKeeperDiscoveryOptions withAcl(List<ACL> newAcl) {
        return new ZooKeeperDiscoveryOptions(basePath, requestTimeout, sessionTimeout, springPayload, newAcl);
    }
}
