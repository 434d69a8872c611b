package io.balsa.raft.node;

import io.balsa.raft.hosted.Checkpoints;
import java.lang.reflect.Field;

/** Gives tests in other packages the checkpoints of a node. */
public final class NodeCheckpoints {
    private NodeCheckpoints() {}

    public static Checkpoints of(RaftNode node) throws ReflectiveOperationException {
        Field description = RaftNode.class.getDeclaredField("description");
        description.setAccessible(true);
        return (Checkpoints) ((NodeDescription) description.get(node)).snapshots.orElseThrow();
    }
}
