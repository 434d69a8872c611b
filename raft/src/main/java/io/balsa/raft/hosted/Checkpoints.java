package io.balsa.raft.hosted;

import io.balsa.raft.port.SnapshotStorage;
import java.util.concurrent.CompletableFuture;

/** A snapshot storage whose own snapshots only mark how far a store is durable. It makes the files for a follower on demand. Thread-safe. */
public interface Checkpoints {
    /**
     * Asks for a checkpoint that is at least as new as the latest snapshot. If there is none, the next snapshot makes one.
     *
     * @return the open checkpoint. The caller must cancel the future, or close its result
     */
    CompletableFuture<SnapshotStorage.Source> request();

    /** Like {@link #request}, for a checkpoint with the entries up to an index, in the form that a client saves as a backup. */
    CompletableFuture<SnapshotStorage.Source> requestBackup(long minIndex);

    /** The size of the latest checkpoint, known before it is checksummed; 0 if none was made since the start. Never blocks. */
    long checkpointBytes();
}
