package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** The intact snapshots that the application has failed to read, newest first, each with its failure. */
    private final Map<SnapshotDescription, Throwable> unreadable = new LinkedHashMap<>();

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

    /**
     * Deletes the older snapshots, except the oldest from which the log continues. A snapshot on close deletes no log,
     * so that one and the log can replace it if the next build can't read it.
     */
    public static void deleteOlderExceptBase(SnapshotStorage snapshots, LogStorage log) {
        long base = -1;
        Optional<SnapshotDescription> next = snapshots.latest();
        while (next.isPresent() && next.get().metadata().index() >= log.firstIndex() - 1) {
            base = next.get().metadata().index();
            next = snapshots.before(next.get());
        }
        snapshots.deleteOlderExcept(base);
    }

    private Optional<SnapshotMetadata> restore() {
        Optional<SnapshotDescription> candidate = snapshots.latest();
        while (candidate.isPresent()) {
            SnapshotDescription description = candidate.get();
            Optional<SnapshotDescription> older = olderThatTheLogGoesOnFrom(description);
            if (isReplaceable(description) && !isWhole(description)) {
                logger.warn("Going back to {} and the log", nameOf(older));
                snapshots.discard(description);
            } else if (tryRestore(description)) {
                break;
            }
            candidate = older;
        }
        // Only now, so that a start that fails has changed nothing.
        String instead = nameOf(candidate);
        unreadable.forEach((description, failure) -> {
            String kept = snapshots.setAsideUnreadable(description);
            logger.warn(
                    "Replaying the log from {}, as withoutSnapshotOnClose() allows, since {}."
                            + " That snapshot is kept in {}; delete it once you have checked the state",
                    instead,
                    describe(description, failure),
                    kept);
        });
        Optional<SnapshotMetadata> restored = candidate.map(SnapshotDescription::metadata);
        restored.ifPresent(this::continueFrom);
        return restored;
    }

    private static String nameOf(Optional<SnapshotDescription> snapshot) {
        return snapshot.map(
                        present -> "the snapshot at index " + present.metadata().index())
                .orElse("an empty state");
    }

    private void continueFrom(SnapshotMetadata restored) {
        if (!reaches(restored)) {
            // The last run ended between making a leader's snapshot durable and resetting the log.
            snapshots.deleteOlder();
            log.reset(restored.index() + 1);
        } else if (stateMachine instanceof HostedMachine hosted && !hosted.isOnDisk()) {
            deleteOlderExceptBase(snapshots, log);
        } else {
            snapshots.deleteOlder();
        }
    }

    /** Returns false if the state is empty again, and what precedes this snapshot must take its place. */
    private boolean tryRestore(SnapshotDescription description) {
        try (InputStream input = snapshots.read(description)) {
            if (stateMachine instanceof HostedMachine hosted) {
                hosted.restoreAtStart(description, input);
            } else {
                stateMachine.restore(input);
            }
            return true;
        } catch (IOException damage) {
            throw new StorageException(
                    "the snapshot at index " + description.metadata().index() + " is damaged, and "
                            + whyTheLogDoesNotReplace(description.metadata()) + ": " + damage.getMessage()
                            + wayOut(stateMachine),
                    damage);
        } catch (RuntimeException | Error failure) {
            if (stateMachine instanceof HostedMachine hosted
                    && hosted.isUnreadable(failure)
                    && (isReplaceable(description) || hosted.replaysIfUnreadable())) {
                prepareReplay(hosted, description, failure);
                return false;
            }
            throw failure;
        }
    }

    /** Never replays unasked: the application may reject a newer format on purpose. */
    private void prepareReplay(HostedMachine hosted, SnapshotDescription description, Throwable failure) {
        if (!hosted.replaysIfUnreadable()) {
            throw startFailure(
                    description,
                    failure,
                    "To replay the log instead, start this member with withoutSnapshotOnClose(),"
                            + " provided that this build gives the old commands the same meaning");
        }
        if (!isReplaceable(description)) {
            throw startFailure(
                    description,
                    failure,
                    "withoutSnapshotOnClose() can't replace this snapshot by a replay, since "
                            + whyTheLogDoesNotReplace(description.metadata()));
        }
        unreadable.put(description, failure);
        if (!hosted.startOver()) {
            List<String> kept = unreadable.keySet().stream()
                    .map(snapshots::setAsideUnreadable)
                    .toList();
            throw startFailure(
                    description,
                    failure,
                    "As withoutSnapshotOnClose() allows, the snapshot was set aside in " + String.join(" and ", kept)
                            + ". The state may still hold a part of it, so restart the process to replay the log");
        }
    }

    /** Keeps the type of a failure of {@code readState}. */
    private static RuntimeException startFailure(SnapshotDescription description, Throwable failure, String remedy) {
        String message = describe(description, failure) + ". " + remedy;
        return failure instanceof IllegalStateException
                ? new IllegalStateException(message, failure)
                : new StorageException(message, failure);
    }

    private static String describe(SnapshotDescription description, Throwable failure) {
        return "the application can't read the snapshot at index "
                + description.metadata().index() + ": "
                + Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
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
