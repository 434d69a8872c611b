package io.balsa.raft.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.LogStorage;
import io.balsa.raft.internal.port.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** Restores the state machine from snapshot and log when a server starts, wherever the last run was interrupted. */
public final class Recovery {
    private static final String WAY_OUT =
            "; nothing on this disk can replace it. If the data came from a backup or a copy, restore that again. If most other"
                    + " members have their data, they have what is missing: ";

    /** A message names at most this many damaged snapshots, the newest. */
    private static final int MAX_NAMED = 3;

    private final Log logger = Log.ofReplica(Recovery.class);
    private final SnapshotStorage snapshots;
    private final LogStorage log;
    private final StateMachine stateMachine;

    private Recovery(SnapshotStorage snapshots, LogStorage log, StateMachine stateMachine) {
        this.snapshots = snapshots;
        this.log = log;
        this.stateMachine = stateMachine;
    }

    /**
     * Restores the latest snapshot. If the log ends before the snapshot, the log is reset to begin after it.
     *
     * @return the restored snapshot; empty if the state begins with the log's first entry
     * @throws StorageException if entries are missing between the latest whole snapshot and the log, or after the log
     */
    public static Optional<SnapshotMetadata> recover(
            Optional<SnapshotStorage> snapshots, LogStorage log, StateMachine stateMachine) {
        snapshots.ifPresent(storage -> requireWhatWasDiscarded(storage, log, stateMachine));
        Optional<SnapshotMetadata> restored =
                snapshots.flatMap(storage -> new Recovery(storage, log, stateMachine).restore());
        long needed = restored.map(SnapshotMetadata::index).orElse(0L) + 1;
        if (log.firstIndex() > needed) {
            throw new StorageException("the log begins at entry " + log.firstIndex() + ", but "
                    + restored.map(snapshot -> "the latest whole snapshot ends at entry " + snapshot.index())
                            .orElse("there is no whole snapshot of the entries before")
                    + snapshots.map(Recovery::whatIsThere).orElse("")
                    + wayOut(stateMachine));
        }
        return restored;
    }

    /**
     * A snapshot beyond the log came from a leader or a backup, and the last run ended before the log was reset. If it is damaged, its
     * entries are nowhere else on this disk.
     */
    private static void requireWhatWasDiscarded(SnapshotStorage snapshots, LogStorage log, StateMachine stateMachine) {
        long present = Math.max(
                log.lastIndex(),
                snapshots.latest().map(latest -> latest.metadata().index()).orElse(0L));
        if (snapshots.discardedIndex() > present) {
            throw new StorageException("the snapshot of the entries up to " + snapshots.discardedIndex()
                    + " is damaged, and without it the data end at entry " + present + whatIsThere(snapshots)
                    + wayOut(stateMachine));
        }
    }

    private static String wayOut(StateMachine stateMachine) {
        return WAY_OUT
                + (stateMachine instanceof HostedMachine hosted
                        ? hosted.wayOut()
                        : "move this node's data aside with 'balsa data discard', start it again, and let it back in with 'balsa member restore'");
    }

    private static String whatIsThere(SnapshotStorage snapshots) {
        List<String> damaged = snapshots.discarded();
        List<String> newest = damaged.subList(Math.max(0, damaged.size() - MAX_NAMED), damaged.size());
        return " in " + snapshots.where() + (newest.isEmpty() ? "" : ": " + String.join("; ", newest));
    }

    private Optional<SnapshotMetadata> restore() {
        Optional<SnapshotDescription> latest = snapshots.latest();
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        SnapshotDescription description = latest.get();
        while (isReplaceable(description) && !isWhole(description)) {
            Optional<SnapshotDescription> older = olderThatTheLogGoesOnFrom(description);
            logger.warn(
                    "Going back to {} and the log",
                    older.map(instead -> "the snapshot at index "
                                    + instead.metadata().index())
                            .orElse("an empty state"));
            snapshots.discard(description);
            if (older.isEmpty()) {
                return Optional.empty();
            }
            description = older.get();
        }
        try (InputStream input = snapshots.read(description)) {
            stateMachine.restore(input);
        } catch (IOException damage) {
            throw new StorageException(
                    "the snapshot at index " + description.metadata().index() + " is damaged, and "
                            + whyTheLogDoesNotReplace(description.metadata()) + ": " + damage.getMessage()
                            + wayOut(stateMachine),
                    damage);
        }
        snapshots.deleteOlder();
        SnapshotMetadata metadata = description.metadata();
        if (!reaches(metadata)) {
            // The last run ended between making a leader's snapshot durable and resetting the log.
            log.reset(metadata.index() + 1);
        }
        return Optional.of(metadata);
    }

    /**
     * Whether an older snapshot, or none, and the log together have the same entries as this snapshot. If the log ends before the snapshot,
     * it came from a leader, and its entries are nowhere else on this disk.
     */
    private boolean isReplaceable(SnapshotDescription description) {
        long index = description.metadata().index();
        return index >= log.firstIndex()
                && reaches(description.metadata())
                && (log.firstIndex() == 1
                        || olderThatTheLogGoesOnFrom(description).isPresent());
    }

    private Optional<SnapshotDescription> olderThatTheLogGoesOnFrom(SnapshotDescription description) {
        return snapshots.before(description).filter(older -> older.metadata().index() >= log.firstIndex() - 1);
    }

    private String whyTheLogDoesNotReplace(SnapshotMetadata metadata) {
        if (metadata.index() > log.lastIndex()) {
            return "the log ends before it, at entry " + log.lastIndex();
        }
        if (log.firstIndex() > 1) {
            return "the log before entry " + log.firstIndex() + " is gone";
        }
        return reaches(metadata) ? "it was readable a moment ago" : "the log has other entries in its place";
    }

    private boolean isWhole(SnapshotDescription description) {
        byte[] buffer = new byte[64 << 10];
        try (InputStream input = snapshots.read(description)) {
            int read = 0;
            while (read >= 0) {
                read = input.read(buffer);
            }
            return true;
        } catch (IOException damage) {
            logger.warn(
                    "The snapshot at index {} can't be used: {}",
                    description.metadata().index(),
                    damage.getMessage());
            return false;
        }
    }

    /** Whether the log begins after a snapshot, or has its last entry. */
    private boolean reaches(SnapshotMetadata metadata) {
        long index = metadata.index();
        return index < log.firstIndex() || (index <= log.lastIndex() && log.termAt(index) == metadata.term());
    }
}
