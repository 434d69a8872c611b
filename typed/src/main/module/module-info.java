/** Replicates a plain Java class, with records as its commands. */
module io.balsa.typed {
    // For Protobuf's messages in a state.
    requires com.google.protobuf;
    requires tools.jackson.core;
    requires tools.jackson.dataformat.cbor;
    requires transitive io.balsa.raft;

    exports io.balsa.typed;

    // For Balsa's own modules.
    exports io.balsa.typed.internal.base to
            io.balsa.simulation;
    exports io.balsa.typed.internal.codec to
            io.balsa.simulation;
    exports io.balsa.typed.internal.state to
            io.balsa.simulation,
            io.balsa.testing;
}
