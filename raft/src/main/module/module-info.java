/** Consensus: the core, its ports and their adapters, nodes, and the client that finds the leader. */
module io.balsa.raft {
    requires com.google.protobuf;
    requires io.netty.buffer;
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
    exports io.balsa.raft.memory;
    exports io.balsa.raft.threads;
    exports io.balsa.raft.tls;
    // The parts of a node, for Balsa's own modules.
    exports io.balsa.raft.internal.peers to
            io.balsa.cap,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.network.client to
            io.balsa.cap,
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.network.connection to
            io.balsa.cap,
            io.balsa.statemachine;
    exports io.balsa.raft.network.peer to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.network.server to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.network.wire to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.client.engine to
            io.balsa.cap,
            io.balsa.lock,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.files to
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.statemachine;
    exports io.balsa.raft.health to
            io.balsa.cap,
            io.balsa.statemachine;
    exports io.balsa.raft.heap to
            io.balsa.lock,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.libraries to
            io.balsa.statemachine;
    exports io.balsa.raft.logging to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.members to
            io.balsa.simulation,
            io.balsa.statemachine;
    exports io.balsa.raft.metrics to
            io.balsa.statemachine;
    exports io.balsa.raft.pools to
            io.balsa.backends,
            io.balsa.cap,
            io.balsa.discovery,
            io.balsa.lock,
            io.balsa.spring,
            io.balsa.statemachine,
            io.balsa.transaction;
    exports io.balsa.raft.sessions to
            io.balsa.statemachine;
    exports io.balsa.raft.storage to
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.storage.backup to
            io.balsa.statemachine;
    exports io.balsa.raft.storage.directory to
            io.balsa.simulation,
            io.balsa.spring,
            io.balsa.statemachine;
    exports io.balsa.raft.storage.files to
            io.balsa.statemachine;
    exports io.balsa.raft.storage.metadata to
            io.balsa.simulation,
            io.balsa.spring;
    exports io.balsa.raft.storage.snapshot to
            io.balsa.simulation;
    exports io.balsa.raft.storage.store to
            io.balsa.simulation;
    exports io.balsa.raft.verify to
            io.balsa.statemachine;
    // Puts nodes together; applications use RaftGroup.
    exports io.balsa.raft.assembly to
            io.balsa.spring,
            io.balsa.statemachine;
    // Which calls the methods of generated classes by reflection.
    exports io.balsa.raft.proto to
            com.google.protobuf;
}
