package io.balsa.raft.internal.node;

import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.node.RaftOptions;

/**
 * Divides the shares {@link MemoryBudget.Use#LOG} and {@link MemoryBudget.Use#SNAPSHOTS} among the queues of a node. All figures are bytes.
 *
 * <p>The limits on entries count payloads, and add up to half of their share: G1 gives a large array whole regions, up to twice its size.
 * A leader holds uncommitted entries, entries for the applier, and messages to the followers that lag. A follower has its inbox instead of
 * those messages.
 *
 * @param maxUncommittedBytes entries that wait for a majority or for the disk. The cache is the end of the same list
 * @param maxCachedBytes the cache, and also the committed entries that wait for the applier
 * @param maxMessageBytes the entries in one message; eight messages may be in flight to each follower
 * @param inboxBytes messages of peers that wait for the driver
 * @param maxRetainedBytes what the snapshot that is being written may retain of the former state
 * @param backupBytes the chunks that are on their way to all clients that save a backup. The last quarter of the share is for the chunks
 *     that are sent to followers or received from a leader
 */
record MemoryLimits(
        long maxUncommittedBytes,
        long maxCachedBytes,
        long maxMessageBytes,
        long inboxBytes,
        long maxRetainedBytes,
        long backupBytes) {
    private static final int MESSAGES_IN_FLIGHT = 8;

    /** The limits of a node without a budget. */
    static MemoryLimits of(RaftOptions options) {
        return new MemoryLimits(
                options.maxUncommittedBytes(),
                options.maxCachedBytes(),
                CoreOptions.USUAL_MESSAGE_BYTES,
                options.inboxBytes(),
                Long.MAX_VALUE,
                Long.MAX_VALUE);
    }

    /** The limits of the options, lowered to fit into a budget. The largest command always fits. */
    static MemoryLimits of(RaftOptions options, MemoryBudget budget) {
        long log = budget.share(MemoryBudget.Use.LOG).limitBytes();
        long snapshots = budget.share(MemoryBudget.Use.SNAPSHOTS).limitBytes();
        long twoCommands = 2L * options.maxCommandBytes();
        long inFlight = log / 12;
        return new MemoryLimits(
                Math.min(options.maxUncommittedBytes(), Math.max(twoCommands, log / 4)),
                Math.min(options.maxCachedBytes(), log / 12),
                Math.min(CoreOptions.USUAL_MESSAGE_BYTES, inFlight / MESSAGES_IN_FLIGHT),
                Math.min(options.inboxBytes(), inFlight + twoCommands),
                snapshots / 2,
                snapshots / 4);
    }
}
