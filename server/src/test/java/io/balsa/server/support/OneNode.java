package io.balsa.server.support;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;

/** A node that is a cluster alone, and keeps its data in memory. */
public final class OneNode {
    private OneNode() {}

    public static CoordinationNode.Builder builder() {
        return CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .inMemory();
    }
}
