/** What is replicated, sessions with it, and nodes to embed. */
module io.balsa.statemachine {
    requires com.google.protobuf;
    requires org.slf4j;
    requires transitive io.balsa.raft;
    // Only for NodeMetrics.
    requires static micrometer.core;
    // Only for the package tracing.
    requires static io.opentelemetry.api;
    requires static io.opentelemetry.context;

    exports io.balsa.statemachine;
    exports io.balsa.statemachine.access;
    exports io.balsa.statemachine.node;
    exports io.balsa.statemachine.session;
    exports io.balsa.statemachine.tracing;
    exports io.balsa.statemachine.transaction;

    // For Balsa's own modules.
    exports io.balsa.statemachine.internal.access to
            io.balsa.cap;
    exports io.balsa.statemachine.internal.assembly to
            io.balsa.cap,
            io.balsa.spring;
    exports io.balsa.statemachine.internal.client to
            io.balsa.lock,
            io.balsa.testing,
            io.balsa.transaction;
    exports io.balsa.statemachine.internal.client.engine to
            io.balsa.cap;
    exports io.balsa.statemachine.internal.local to
            io.balsa.testing;
    exports io.balsa.statemachine.internal.machine to
            io.balsa.simulation;
    exports io.balsa.statemachine.internal.node to
            io.balsa.cap,
            io.balsa.contracts,
            io.balsa.simulation;
    exports io.balsa.statemachine.internal.services to
            io.balsa.discovery;
    exports io.balsa.statemachine.internal.state to
            io.balsa.simulation,
            io.balsa.transaction;

    // Protobuf calls the methods of generated classes by reflection.
    exports io.balsa.statemachine.internal.proto to
            com.google.protobuf,
            io.balsa.simulation;
}
