package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;

/** A complete snapshot of another server that the state machine will be restored from. */
public final class ReceivedSnapshot {
    private final SnapshotStorage storage;
    private final SnapshotDescription description;
    private final Runnable onSettled;

    /** @param onSettled called when it is installed */
    ReceivedSnapshot(SnapshotStorage storage, SnapshotDescription description, Runnable onSettled) {
        this.storage = storage;
        this.description = description;
        this.onSettled = onSettled;
    }

    public SnapshotMetadata metadata() {
        return description.metadata();
    }

    /** Replaces the state of a state machine. After a failure that state is undefined. */
    public void restore(StateMachine stateMachine) {
        try (InputStream input = storage.read(description)) {
            stateMachine.restore(input);
            if (stateMachine instanceof HostedMachine hosted) {
                hosted.restored(metadata());
            }
        } catch (IOException | RuntimeException failure) {
            throw new IllegalStateException(
                    "the state machine could not be restored from the snapshot at index "
                            + metadata().index() + ": " + failure,
                    failure);
        }
    }

    /** Notes that it is installed. Older snapshots are deleted, and another may be received. */
    public void settled() {
        storage.deleteOlder();
        onSettled.run();
    }
}
