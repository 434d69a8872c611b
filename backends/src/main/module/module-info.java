/** How locks and service discovery reach Redis, ZooKeeper and Consul. Applications use those modules instead. */
module io.balsa.backends {
    requires io.balsa.raft;
    requires org.slf4j;
    // An application that uses one of these products also requires its client.
    requires static consul.client;
    requires static curator.client;
    requires static curator.framework;
    requires static io.netty.common;
    requires static io.netty.transport;
    requires static lettuce.core;
    requires static zookeeper;

    exports io.balsa.backends.internal.base to
            io.balsa.discovery,
            io.balsa.lock;
    exports io.balsa.backends.internal.consul to
            io.balsa.discovery,
            io.balsa.lock;
    exports io.balsa.backends.internal.redis to
            io.balsa.discovery,
            io.balsa.lock;
    exports io.balsa.backends.internal.zookeeper to
            io.balsa.discovery,
            io.balsa.lock;
}
