package io.balsa.raft.internal.node.driver;

import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps new entries out of the log while its disk or the snapshot writer is behind. A leader rejects commands, and a follower drops
 * entries. Heartbeats, votes and a leader's keep-alives are not affected. A follower can't tell keep-alives from other commands, so it
 * lets its log grow further than a leader does. Used by the driver only.
 */
public final class Backpressure {
    /** The log is asked for its size after this many bytes. */
    private static final long SIZE_CHECK_BYTES = 1 << 20;

    /** A sync may pad the log up to the end of a block. */
    private static final long PADDING_BYTES = 4096;

    /** Room in a follower's log for the keep-alives and no-ops that a leader with a full log still appends. */
    private static final long UPKEEP_BYTES = 16 << 20;

    private static final Optional<ClientResponse> DISK_IS_BEHIND = Optional.of(new ClientResponse.Busy(
            "too many bytes wait for the leader's disk, which is too slow for them; check that disk"));
    private static final Optional<ClientResponse> SNAPSHOT_IS_BEHIND = Optional.of(
            new ClientResponse.Busy(
                    "commands arrive faster than the leader writes its snapshot; a retry can succeed. If this persists, check its disk"));

    private final LogWriter logWriter;
    private final Optional<SnapshotWriter> snapshotWriter;
    private final BooleanSupplier isApplying;

    private long uncheckedBytes;
    /** The latest snapshot when the size of the log was checked. */
    private long checkedSnapshotIndex = -1;

    private long excessBytes;

    /** @param isApplying whether committed entries wait for the state machine */
    public Backpressure(LogWriter logWriter, Optional<SnapshotWriter> snapshotWriter, BooleanSupplier isApplying) {
        this.logWriter = logWriter;
        this.snapshotWriter = snapshotWriter;
        this.isApplying = isApplying;
    }

    /** Notes that the log grows. */
    void appended(Ready.Append append) {
        uncheckedBytes += Entries.sizeOf(append.entries()) + PADDING_BYTES;
    }

    /** The response to an ordinary command, if it must not be appended now. */
    public Optional<ClientResponse> rejection() {
        if (logWriter.isFull()) {
            // The followers may commit without this disk, so the core's limit does not cover what waits for it.
            return DISK_IS_BEHIND;
        }
        // Before the applier has to wait, since keep-alives would then wait too.
        boolean retainsMuch = snapshotWriter.isPresent() && snapshotWriter.get().retainsMuch();
        return retainsMuch || awaitsSnapshot(0) ? SNAPSHOT_IS_BEHIND : Optional.empty();
    }

    boolean writesSnapshot() {
        return snapshotWriter.isPresent() && snapshotWriter.get().isBusy();
    }

    /** Whether this member would reject commands as a leader, until its snapshot is written. */
    boolean isHeldBySnapshot() {
        return writesSnapshot() && (snapshotWriter.orElseThrow().retainsMuch() || awaitsSnapshot(0));
    }

    /**
     * Whether a message must be ignored, since its entries must wait for a snapshot. A response would make the leader send them again at
     * once, for as long as the snapshot takes. Without one, its heartbeats pace the retries.
     */
    boolean discards(Message message) {
        return hasEntries(message) && awaitsSnapshot(logWriter.maxQueuedBytes() + UPKEEP_BYTES);
    }

    /** Whether a message has entries that must wait for the disk. */
    boolean dropsEntriesOf(Message.AppendEntries append) {
        return hasEntries(append) && logWriter.isFull();
    }

    private static boolean hasEntries(Message message) {
        return message instanceof Message.AppendEntries append
                && !append.entries().isEmpty();
    }

    /** The heartbeat in a message. To the leader it looks as if the entries had been lost on the network, and it sends them again. */
    static Message withoutEntries(Message.AppendEntries append) {
        return new Message.AppendEntries(
                append.from(),
                append.to(),
                append.term(),
                append.prevLogIndex(),
                append.prevLogTerm(),
                List.of(),
                append.leaderCommit(),
                append.matchIndex(),
                append.round());
    }

    /**
     * Whether the log is full by a margin, and a snapshot that will shorten it is on its way. Only work that finishes without further
     * entries is waited for, so this can't deadlock. A node whose snapshots fail keeps running, and its log grows.
     * So does one whose snapshot is being read back, since that may wait for another group.
     */
    private boolean awaitsSnapshot(long marginBytes) {
        if (snapshotWriter.isEmpty()) {
            return false;
        }
        SnapshotWriter writer = snapshotWriter.get();
        return excessBytes(writer.retention()) >= marginBytes
                && !writer.hasFailed()
                && !writer.isChecking()
                && (writer.isBusy() || isApplying.getAsBoolean());
    }

    private long excessBytes(LogRetention retention) {
        long snapshotIndex = retention.snapshotIndex();
        if (uncheckedBytes >= SIZE_CHECK_BYTES || snapshotIndex != checkedSnapshotIndex) {
            uncheckedBytes = 0;
            checkedSnapshotIndex = snapshotIndex;
            excessBytes = retention.excessBytes();
        }
        return excessBytes;
    }
}
