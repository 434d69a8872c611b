package io.balsa.simulation.internal.cluster;

import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.StateMachine;
import java.util.function.BooleanSupplier;

/** The state machine of an application that runs in the process of its server. */
interface EmbeddingMachine extends StateMachine {
    /** Adds the application's own threads to those of the node. */
    TaskRunner beside(TaskRunner ofNode);

    /** What the node gets as its state machine, given this one with the simulator's checks. */
    default StateMachine forNode(StateMachine watched) {
        return watched;
    }

    /** Called before the node starts. The application must do nothing once its process is gone. */
    void embed(SimulatedNode server, RaftNode node, BooleanSupplier isGone);

    /** The service that the requests of clients reach, given that of the node. Called after {@link #embed}. */
    default RaftService before(RaftService node) {
        return node;
    }
}
