package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** A state machine that runs an application's code, which may be slow, block or throw. */
public interface HostedMachine extends StateMachine {
    /** The application's calls in progress, to which the node adds its own. Called once. */
    default Activities activities() {
        return new Activities();
    }

    /** Whether a read may run on the thread that submits it, which may be that of the network. */
    default boolean isQuick() {
        return false;
    }

    /** What the application's operator can do if this member's data is corrupt. */
    default String wayOut() {
        return "replace this member";
    }

    /**
     * Whether the state stores itself. It then gets its entries by {@link #applyAll}, and only once they are durable in this node's log. Its
     * snapshot storage is {@link Checkpoints}.
     */
    default boolean isOnDisk() {
        return false;
    }

    /** Called once, before everything else. Returns the snapshot storage that the node uses and closes. */
    default SnapshotStorage open(LogStorage log, SnapshotStorage snapshots) {
        return snapshots;
    }

    /** Called once, before the node starts, with its service for the functions that read the state. */
    default void onBatchService(BatchService service) {}

    /** Applies consecutive entries, and returns the result of each. */
    default List<byte[]> applyAll(List<LogEntry> entries) {
        return entries.stream().map(this::apply).toList();
    }

    /** What the node calls instead of {@link #cutSnapshot()}. */
    default Snapshot cutSnapshot(SnapshotTarget target) {
        return cutSnapshot();
    }

    /** Whether the entry that was just applied asks for a snapshot. Asked once after each. */
    default boolean wantsSnapshot() {
        return false;
    }

    /** False while a snapshot might keep effects that the callers of its commands were not told. */
    default boolean allowsSnapshot() {
        return true;
    }

    /** An entry at which a snapshot is due whatever the policy says. Asked once, at the start. */
    default Optional<Long> snapshotDueIndex() {
        return Optional.empty();
    }

    /** Completes "node n1 …" while the state's snapshots can't replace its log. From any thread. */
    default Optional<String> snapshotWarning() {
        return Optional.empty();
    }

    /** Whether the snapshot that the node has restored at its start is the one that an import wrote. */
    default boolean isImported() {
        return false;
    }

    /** Whether an orderly close may take a snapshot, which deletes no log. */
    default boolean snapshotsOnClose() {
        return false;
    }

    /**
     * Called when the node closes, after it has transferred its leadership. No failure of a later snapshot may halt the
     * node.
     *
     * @param snapshotIndex that of the latest snapshot
     * @return empty if this close takes no snapshot
     */
    default Optional<CloseBudget> beginLastSnapshot(long snapshotIndex) {
        return Optional.empty();
    }

    /** Restores a snapshot at the start. It is not the latest if the application has failed to read that one. */
    default void restoreAtStart(SnapshotDescription snapshot, InputStream input) throws IOException {
        restore(input);
    }

    /** Whether a failure of {@link #restore} is that of the application's code for a state in memory. */
    default boolean isUnreadable(Throwable failure) {
        return false;
    }

    /** Whether the application has asked for a replay of the log in place of a snapshot that it can't read. */
    default boolean replaysIfUnreadable() {
        return false;
    }

    /**
     * Returns to the empty state, after {@link #restore} has failed at the start.
     *
     * @return false if there is no new object that is free of what that call has read
     */
    default boolean startOver() {
        return false;
    }

    /** Called after {@link #restore}, with the snapshot that it has read. */
    default void restored(SnapshotMetadata snapshot) {}

    /** Whether reads run elsewhere. The node then only confirms that their index is applied, without waiting for the current entries. */
    default boolean allowsConcurrentReads() {
        return false;
    }

    /** How many entries so far had no command for the application. They say nothing about what its commands cost. */
    default long skippedEntries() {
        return 0;
    }

    /** The heap of the results that are stored for retries. Any thread may ask, and may get an older value. */
    default long resultBytes() {
        return 0;
    }

    /** Drops those results. */
    default void dropResults() {}

    /** Called with the members as of the last applied entry: at the start, and whenever they may have changed. Must not block. */
    default void onMembers(Configuration members) {}
}
