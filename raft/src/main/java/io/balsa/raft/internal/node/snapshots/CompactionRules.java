package io.balsa.raft.internal.node.snapshots;

import static io.balsa.raft.node.CompactionPolicy.DEFAULT;

import io.balsa.raft.node.CompactionPolicy;

/** What a {@link CompactionPolicy} demands for a state of a given size. Pure functions. */
final class CompactionRules {
    private CompactionRules() {}

    /** Whether a snapshot is due, by the bytes and entries that were applied since the last one, and by its size. */
    static boolean isDue(CompactionPolicy policy, long bytes, long entries, long snapshotBytes) {
        return bytes >= intervalBytes(policy, snapshotBytes)
                || (entries >= policy.maxLogEntries()
                        && (policy.maxLogEntries() != DEFAULT.maxLogEntries() || bytes >= snapshotBytes));
    }

    /** After how many bytes of entries the next snapshot is due at the latest. */
    static long intervalBytes(CompactionPolicy policy, long snapshotBytes) {
        long maxLogBytes = policy.maxLogBytes();
        return maxLogBytes == DEFAULT.maxLogBytes() ? Math.max(maxLogBytes, snapshotBytes) : maxLogBytes;
    }

    /** Whether the kept entries are limited in bytes too. */
    static boolean limitsKeptBytes(CompactionPolicy policy) {
        return policy.keptEntries() == DEFAULT.keptEntries();
    }

    /** The first index that stays in the log after a snapshot, whatever the size of the entries. */
    static long firstIndexToKeep(CompactionPolicy policy, long snapshotIndex) {
        return Math.max(1, snapshotIndex + 1 - policy.keptEntries());
    }
}
