package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.node.CompactionPolicy;
import java.util.List;
import java.util.Optional;

/**
 * Bounds the log in terms of the state's size: applies a {@link CompactionPolicy} to the actual sizes of the log and of the latest
 * snapshot. The log has three parts, and each has a limit: the entries that are kept before the snapshot, those after it, and those that a
 * follower will need once it has received an older snapshot. Thread-safe.
 */
public final class LogRetention {
    /** The log may always grow by this much while a snapshot is written or sent, however short the policy's interval is. */
    static final long MIN_SLACK_BYTES = 64L << 20;

    /** A log in memory that has a few large entries is not compacted before it has this size. */
    static final long MIN_COSTLY_BYTES = 8L << 20;

    /** For the logs of all groups of a host. One group alone stays below it. */
    public static final long HOST_BYTES = 128L << 20;

    private final CompactionPolicy policy;
    private final LogStorage log;
    private final SnapshotStorage snapshots;

    // Copies, since the storage holds its lock while it waits for the disk.
    private volatile long snapshotIndex;
    private volatile long snapshotBytes;
    private volatile SnapshotMetadata snapshot;

    /** The host has no space for the entries below this index, even if a follower lacks them. */
    private volatile long trimmedBelow;

    // The part of the log that the restored snapshot could have deleted. Zero once there is a later snapshot.
    private volatile long uncompactedBytes;
    private volatile long uncompactedEntries;

    public LogRetention(CompactionPolicy policy, LogStorage log, SnapshotStorage snapshots) {
        this.policy = policy;
        this.log = log;
        this.snapshots = snapshots;
        snapshotChanged();
    }

    /** Notes that a snapshot was written or installed. */
    synchronized void snapshotChanged() {
        snapshots.latest().ifPresent(this::note);
    }

    /**
     * Counts the log before the latest snapshot toward the next one. A snapshot on close deletes none of it, so a
     * member that restarts often would otherwise never compact its log.
     */
    public void countUncompacted() {
        long firstToKeep = firstIndexToKeep(snapshotIndex);
        if (firstToKeep > log.firstIndex()) {
            uncompactedEntries = firstToKeep - log.firstIndex();
            uncompactedBytes = log.sizeInBytes(log.firstIndex(), firstToKeep - 1);
        }
    }

    /** See {@link Recovery#deleteOlderExceptBase}. */
    void deleteSnapshotsExceptBase() {
        Recovery.deleteOlderExceptBase(snapshots, log);
    }

    private void note(SnapshotDescription latest) {
        uncompactedBytes = 0;
        uncompactedEntries = 0;
        snapshot = latest.metadata();
        snapshotBytes = latest.sizeBytes();
        snapshotIndex = latest.metadata().index();
    }

    /** The last entry in the latest snapshot; 0 without one. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    /** Whether the policy demands a snapshot, by the bytes and entries that were applied since the last one. */
    boolean isDue(long bytes, long entries) {
        return CompactionRules.isDue(policy, bytes + uncompactedBytes, entries + uncompactedEntries, snapshotBytes);
    }

    /** The size of the latest snapshot; 0 without one. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Whether a tenth more log would make a snapshot due. */
    public boolean isNearlyDue() {
        long bytes = log.sizeInBytes(snapshotIndex + 1, Long.MAX_VALUE);
        long entries = Math.max(0, log.lastIndex() - snapshotIndex);
        return isDue(bytes + bytes / 10, entries + entries / 10) || isCostly(bytes + bytes / 10, entries);
    }

    /** Whether the log costs more than a snapshot, and a snapshot would delete much of it. */
    boolean isCostly(long bytes, long entries) {
        return entries >= policy.keptEntries() ? bytes >= snapshots.costlyLogBytes() : bytes >= intervalBytes();
    }

    /** Whether a range of entries takes the space of a whole interval. With padding, they take much more than their own size. */
    boolean fillsInterval(long fromIndex, long toIndex) {
        return log.sizeInBytes(fromIndex, toIndex) >= CompactionRules.intervalBytes(policy, snapshotBytes);
    }

    private long intervalBytes() {
        long interval = CompactionRules.intervalBytes(policy, snapshotBytes);
        return CompactionRules.limitsKeptBytes(policy)
                ? Math.min(interval, Math.max(MIN_COSTLY_BYTES, snapshots.costlyLogBytes()))
                : interval;
    }

    /** The first index that stays in the log after a snapshot. */
    long firstIndexToKeep(long index) {
        long first = CompactionRules.firstIndexToKeep(policy, index);
        return CompactionRules.limitsKeptBytes(policy) ? firstIndexWithin(first, index, intervalBytes() / 2) : first;
    }

    /**
     * What counts toward {@link #HOST_BYTES}. Twice the state's size is free, so that snapshots cost less than the log that they delete. So is the log
     * of a policy that the application has chosen.
     *
     * @param maxHeapBytes the limit for logs in memory, which count accordingly more
     */
    public long chargedBytes(long maxHeapBytes) {
        if (!policy.equals(CompactionPolicy.DEFAULT)) {
            return 0;
        }
        long bytes = Math.max(0, log.sizeInBytes(1, Long.MAX_VALUE) - 2 * Math.max(snapshotBytes, storeBytes()));
        return snapshots.costlyLogBytes() == Long.MAX_VALUE
                ? bytes
                : Math.max(bytes, bytes * HOST_BYTES / maxHeapBytes);
    }

    /** Keeps a quarter of the log before the latest snapshot. Empty without one, or if it was received and is not installed yet. */
    public Optional<Input.SnapshotTaken> trim(long appliedIndex) {
        SnapshotMetadata latest = snapshot;
        if (latest == null || latest.index() > appliedIndex) {
            return Optional.empty();
        }
        long maxBytes = Math.max(storeBytes(), log.sizeInBytes(1, latest.index()) / 4);
        long below = firstIndexWithin(1, latest.index(), maxBytes);
        trimmedBelow = below;
        return Optional.of(new Input.SnapshotTaken(latest, below, true));
    }

    /** Deletes the log up to an index. Empty if there is no snapshot, or it was received and is not installed yet. */
    Optional<Input.SnapshotTaken> cutThrough(long index, long appliedIndex) {
        return Optional.ofNullable(snapshot)
                .filter(latest -> latest.index() <= appliedIndex)
                .map(latest -> new Input.SnapshotTaken(latest, index + 1, false));
    }

    /** The index below which the host has no space for entries. */
    public long trimmedBelow() {
        return trimmedBelow;
    }

    /** What a follower of a state on disk must receive if its entries are gone. */
    private long storeBytes() {
        return snapshots instanceof Checkpoints store ? Math.max(store.storeBytes(), store.checkpointBytes()) : 0;
    }

    private long firstIndexWithin(long minIndex, long index, long maxBytes) {
        long low = minIndex;
        long high = index + 1;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (log.sizeInBytes(middle, index) <= maxBytes) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Whether the log after the latest snapshot has reached its limit, because the next snapshot is late. */
    boolean isFull() {
        return excessBytes() >= 0;
    }

    /** By how much the log after the latest snapshot exceeds its limit; negative below the limit. */
    public long excessBytes() {
        return excessBytesAfter(snapshotIndex);
    }

    /** Whether a snapshot was replaced so long ago that the log can't keep the entries after it any longer. */
    public boolean isObsolete(long index) {
        return index < snapshotIndex && excessBytesAfter(index) >= checkpointBytes();
    }

    /**
     * By how much the log of a state on disk may exceed its limit for a follower's sake. Beyond that, a new checkpoint is cheaper than the
     * entries. 0 for a state in memory, whose limit already grows with its snapshot.
     */
    long checkpointBytes() {
        return snapshots instanceof Checkpoints checkpoints ? checkpoints.checkpointBytes() : 0;
    }

    /**
     * Keeps the entries that followers of a state on disk lack, up to the same limit as during a transfer. A follower that has installed a large
     * checkpoint needs many intervals to catch up. If the next snapshot deleted its entries, it would need one checkpoint after another.
     *
     * @param firstIndex where the log begins now
     */
    public Input.SnapshotTaken spare(List<MemberProgress> followers, long firstIndex, Input.SnapshotTaken taken) {
        long below = taken.compactBelow();
        for (MemberProgress follower : checkpointBytes() > 0 ? followers : List.<MemberProgress>of()) {
            if (follower.matchIndex() + 1 >= Math.max(firstIndex, trimmedBelow) && !isObsolete(follower.matchIndex())) {
                below = Math.min(below, follower.matchIndex() + 1);
            }
        }
        return new Input.SnapshotTaken(taken.metadata(), below, taken.isEarly());
    }

    private long excessBytesAfter(long index) {
        long slack = Math.max(MIN_SLACK_BYTES, snapshotBytes);
        // An interval may be Long.MAX_VALUE, so only a size that is not negative can't overflow.
        return Math.max(0, log.sizeInBytes(index + 1, Long.MAX_VALUE) - slack) - intervalBytes();
    }
}
