package io.balsa.raft.internal.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeState;
import org.junit.jupiter.api.Test;

class NodeLifeTest {
    private final NodeLife life = new NodeLife(NodeId.of("n1"), Runnable::run, true);

    @Test
    void aNodeGoesFromStartingToStopped() {
        life.begin();
        assertThat(life.status(false, false)).isEqualTo(NodeState.Status.STARTING);
        assertThat(life.status(true, false)).isEqualTo(NodeState.Status.RUNNING);
        assertThat(life.status(true, true)).isEqualTo(NodeState.Status.STOPPING);
        life.beginToClose();
        life.stop();
        assertThat(life.status(true, false)).isEqualTo(NodeState.Status.STOPPING);
        life.tellEnd();
        assertThat(life.status(true, true)).isEqualTo(NodeState.Status.STOPPED);
    }
}
