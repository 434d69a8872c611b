/** Distributed locks, over a Balsa session, Redis, ZooKeeper or Consul. */
module io.balsa.lock {
    requires io.balsa.backends;
    requires org.slf4j;
    requires transitive io.balsa.statemachine;
    // Only for fences in a database.
    requires static java.sql;
    // Only for locks in Redis, ZooKeeper or Consul: an application that uses one also requires its client.
    requires static consul.client;
    requires static curator.client;
    requires static curator.framework;
    requires static java.management;
    requires static lettuce.core;
    requires static zookeeper;

    exports io.balsa.lock;
    exports io.balsa.lock.backend;
    exports io.balsa.lock.consul;
    exports io.balsa.lock.fencing;
    exports io.balsa.lock.redis;
    exports io.balsa.lock.zookeeper;

    // For Balsa's own modules.
    exports io.balsa.lock.internal.observers to
            io.balsa.spring;
}
