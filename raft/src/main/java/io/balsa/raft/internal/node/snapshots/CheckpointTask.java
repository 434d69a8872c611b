package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.state.hosted.Checkpoints;

/** Copies, verifies and checksums checkpoints. It is a task of its own, so that the log is compacted however long that takes. */
public final class CheckpointTask implements Task {
    private final Checkpoints checkpoints;
    private long idleNanos;

    public CheckpointTask(Checkpoints checkpoints, Checkpoints.Node node) {
        this.checkpoints = checkpoints;
        checkpoints.attach(node);
    }

    @Override
    public int doWork() {
        idleNanos = checkpoints.work();
        return 0;
    }

    @Override
    public long idleNanos() {
        return idleNanos;
    }
}
