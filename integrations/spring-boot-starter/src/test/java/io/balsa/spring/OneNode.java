package io.balsa.spring;

import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;

/** A cluster of one node in this process, whose state is in memory. */
public final class OneNode {
    private OneNode() {}

    public static CoordinationNode start() {
        return CoordinationNode.builder("n1")
                .member("n1", TestPorts.address())
                .inMemory()
                .heartbeatInterval(Duration.ofMillis(20))
                .electionTimeout(Duration.ofMillis(100))
                .start();
    }
}
