/** Service discovery, over a Balsa session, Redis, Consul or ZooKeeper. */
module io.balsa.discovery {
    requires com.fasterxml.jackson.core;
    requires io.balsa.backends;
    requires org.slf4j;
    requires transitive io.balsa.statemachine;
    // Only for ServiceClient, configuration files and the registries in Redis, Consul and ZooKeeper: an application that uses one also requires
    // its library.
    requires static consul.client;
    requires static curator.client;
    requires static curator.framework;
    requires static io.github.resilience4j.circuitbreaker;
    requires static lettuce.core;
    requires static org.snakeyaml.engine;
    requires static zookeeper;

    exports io.balsa.discovery;
    exports io.balsa.discovery.backend;
    exports io.balsa.discovery.balance;
    exports io.balsa.discovery.consul;
    exports io.balsa.discovery.health;
    exports io.balsa.discovery.redis;
    exports io.balsa.discovery.zookeeper;
}
