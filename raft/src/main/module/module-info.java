/** Consensus: the core, its ports and their adapters, nodes, and the client that finds the leader. */
module io.balsa.raft {
    requires com.google.protobuf;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    // Reads the names in certificates.
    requires java.naming;
    requires jdk.unsupported;
    requires org.agrona;
    requires org.slf4j;
    // Tells garbage from the rest of the heap.
    requires static java.management;
    // Of nodes on Linux.
    requires static io.netty.transport.classes.epoll;
    // Only for GroupMetrics.
    requires static micrometer.core;
    // Of the log kind chronicle.
    requires static chronicle.bytes;
    requires static chronicle.queue;
    requires static chronicle.wire;

    exports io.balsa.raft;
    exports io.balsa.raft.adapter;
    exports io.balsa.raft.client;
    exports io.balsa.raft.core;
    exports io.balsa.raft.node;
    exports io.balsa.raft.port;
    exports io.balsa.raft.storage;
    exports io.balsa.raft.tls;

    // For Balsa's own modules.
    exports io.balsa.raft.internal.assembly to
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.base.heap to
            io.balsa.lock,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.base.libraries to
            io.balsa.statemachine,
            io.balsa.typed;
    exports io.balsa.raft.internal.base.logging to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.transaction,
            io.balsa.typed;
    exports io.balsa.raft.internal.client to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.testing,
            io.balsa.transaction,
            io.balsa.typed;
    exports io.balsa.raft.internal.client.builder to
            io.balsa.cap,
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.client.engine to
            io.balsa.cap,
            io.balsa.lock,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.internal.client.loop to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.core to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.group.layer to
            io.balsa.simulation,
            io.balsa.testing,
            io.balsa.typed;
    exports io.balsa.raft.internal.group.metrics to
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.internal.group.settings to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.group.verify to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.health to
            io.balsa.cap,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.local to
            io.balsa.statemachine,
            io.balsa.testing;
    exports io.balsa.raft.internal.members to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.memory to
            io.balsa.statemachine,
            io.balsa.testing;
    exports io.balsa.raft.internal.network.client to
            io.balsa.cap,
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.network.connection to
            io.balsa.cap,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.network.peer to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.network.server to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.network.tls to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.network.wire to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.node to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.node.leadership to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.node.lifecycle to
            io.balsa.spring;
    exports io.balsa.raft.internal.node.requests to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.node.snapshots to
            io.balsa.simulation;
    exports io.balsa.raft.internal.peers to
            io.balsa.cap,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.platform.files to
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.platform.pools to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.internal.platform.threads to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.port to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.testing,
            io.balsa.transaction,
            io.balsa.typed;
    exports io.balsa.raft.internal.port.storage to
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.port.transport to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.state.hosted to
            io.balsa.simulation;
    exports io.balsa.raft.internal.state.sessions to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.storage.backup to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.storage.directory to
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.internal.storage.files to
            io.balsa.statemachine;
    exports io.balsa.raft.internal.storage.metadata to
            io.balsa.simulation,
            io.balsa.spring;
    exports io.balsa.raft.internal.storage.snapshot to
            io.balsa.simulation;
    exports io.balsa.raft.internal.storage.store to
            io.balsa.simulation;

    // Protobuf calls the methods of generated classes by reflection.
    exports io.balsa.raft.internal.network.proto to
            com.google.protobuf;
}
