package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.StateMachine;
import java.util.Optional;

/** Brings a state machine to the end of the log of a node that does not run. */
public final class StoppedReplay {
    private static final long READ_BYTES = 4 << 20;

    private StoppedReplay() {}

    /**
     * Restores the latest snapshot, and applies all entries after it. The last entries may not be committed: a stopped node can't know
     * that.
     *
     * @param founders the members, if neither the snapshots nor the log name any
     * @return the last entry, and the members at that entry; empty if the node has no entries
     * @throws io.balsa.raft.port.StorageException if the log or its snapshot is damaged
     */
    public static Optional<SnapshotMetadata> replay(
            SnapshotStorage snapshots, LogStorage log, StateMachine stateMachine, Configuration founders) {
        Optional<SnapshotMetadata> restored = Recovery.recover(Optional.of(snapshots), log, stateMachine);
        Configuration members = restored.map(SnapshotMetadata::configuration).orElse(founders);
        long next = restored.map(SnapshotMetadata::index).orElse(0L) + 1;
        LogEntry last = null;
        while (next <= log.lastIndex()) {
            for (LogEntry entry : log.read(next, log.lastIndex(), READ_BYTES)) {
                stateMachine.apply(entry);
                if (entry.type() == EntryType.CONFIGURATION) {
                    members = Configuration.decode(entry.payload());
                }
                last = entry;
                next = entry.index() + 1;
            }
        }
        return last == null
                ? restored
                : Optional.of(new SnapshotMetadata(last.index(), last.term(), last.timeMillis(), members));
    }
}
