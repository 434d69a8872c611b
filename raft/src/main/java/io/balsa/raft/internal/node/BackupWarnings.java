package io.balsa.raft.internal.node;

import java.util.Optional;

/** The warnings on the backups that a node has begun to send. Thread-safe. */
public record BackupWarnings(RaftNode node) {
    /** Why the state may be unable to read the snapshot at this index; empty if there is no such suspicion. */
    public Optional<String> at(long index) {
        return node.machinery.snapshotWriter.flatMap(writer -> writer.suspects().warningAt(index));
    }
}
