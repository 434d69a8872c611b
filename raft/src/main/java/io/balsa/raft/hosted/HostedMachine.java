package io.balsa.raft.hosted;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.threads.TaskRunner;

/** A state machine that runs an application's code, which may be slow, block or throw. */
public interface HostedMachine extends StateMachine {
    /** The threads of the node's tasks, given those that it would have otherwise. */
    default TaskRunner threads(TaskRunner ofNode) {
        return ofNode;
    }

    /** Whether a read may run on the thread that submits it, which may be that of the network. */
    default boolean isQuick() {
        return false;
    }

    /** What the application's operator can do if this member's data is corrupt. */
    default String wayOut() {
        return "replace this member";
    }

    /** Called when a leader's first entry is applied, and with it all entries of earlier terms. Must not block. */
    default void onTerm(long term, long firstIndex) {}

    /** Called with the members as of the last applied entry: at the start, and whenever they may have changed. Must not block. */
    default void onMembers(Configuration members) {}
}
