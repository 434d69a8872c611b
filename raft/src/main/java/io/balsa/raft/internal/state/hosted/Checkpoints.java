package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.Clock;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A snapshot storage whose own snapshots only mark how far a store is durable. It makes the files for a follower on demand. Thread-safe. */
public interface Checkpoints {
    /** The last entry that the store had when it was opened, which is therefore committed. */
    default long openedIndex() {
        return 0;
    }

    /** Whether a checkpoint is being made. Never blocks. */
    default boolean isCheckpointing() {
        return false;
    }

    /** Whether commands wait for a copy of the store that hardly grows. Never blocks. */
    default boolean isCopyStalled() {
        return false;
    }

    /**
     * What the storage needs of its node.
     *
     * @param wakeup causes a call of {@link #work}
     * @param takeSnapshot may be ignored while another snapshot is written
     * @param applier runs an action between the other calls to the state; an exception halts the node
     */
    record Node(Clock clock, Runnable wakeup, Runnable takeSnapshot, Executor applier) {}

    /** A checkpoint that is being received. */
    interface Incoming extends SnapshotStorage.Receiving {
        /** Lets the store verify and open the complete checkpoint. It may be published only if the result is true. */
        CompletableFuture<Boolean> validate() throws IOException;
    }

    /** Called once, before the node starts. */
    void attach(Node node);

    /**
     * Does the slow part of making checkpoints, on a thread for which nothing else waits.
     *
     * @return the nanoseconds until the next call; {@link Long#MAX_VALUE} to wait for a wakeup
     */
    long work();

    /** Ends {@link #work} early, since the node stops. */
    void stop();

    /**
     * Asks for a checkpoint that is at least as new as the latest snapshot. Failed attempts are retried.
     *
     * @return the open checkpoint. The caller must cancel the future, or close its result
     */
    CompletableFuture<SnapshotStorage.Source> request();

    /**
     * Like {@link #request}, for a checkpoint with the entries up to an index, in the form that a client saves as a backup. It fails with the
     * first attempt that fails.
     */
    CompletableFuture<SnapshotStorage.Source> requestBackup(long minIndex);

    /** Notes that a follower's store can't use a checkpoint of this member. */
    void rejectedBy(NodeId follower);

    /** Notes that a follower has installed a checkpoint of this member. */
    void accepted();

    /** The size of the latest checkpoint, or of the store while one is copied; 0 if none was made since the start. Never blocks. */
    long checkpointBytes();

    /** The size of the store at its latest snapshot; 0 without one. Never blocks. */
    long storeBytes();

    /**
     * Why this member can't send or receive a checkpoint, and what to do about it; empty once it has recovered. A leader with such a problem
     * still serves, but a follower that needs a checkpoint catches up only under another leader. Never blocks.
     */
    default Optional<String> checkpointProblem() {
        return Optional.empty();
    }
}
