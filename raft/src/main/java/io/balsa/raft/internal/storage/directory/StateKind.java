package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.internal.storage.store.CheckpointStorage;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The kinds of state that run on a data directory, and which of them may follow another.
 *
 * <p>All states of an application take the same commands, but each reads only its own snapshots. So the kind may change only where the log rebuilds the
 * state. A snapshot shows whether it is that of a store, but a {@code StateMachine} may write any bytes. So the file {@code state-kind} records the kind
 * that ran last, and for a store also the kind before it, whose snapshot may still be the latest. A directory that was restored,
 * or that an earlier version wrote, gets it at its next start.
 */
public enum StateKind {
    COORDINATION("the coordination service"),
    REPLICATED_STATE("a ReplicatedState"),
    STATE_MACHINE("a StateMachine"),
    DISK_STATE("a DiskState");

    static final String FILE = "state-kind";
    private static final String HEADER = "balsa-state-kind 1";

    private final String text;

    StateKind(String text) {
        this.text = text;
    }

    /**
     * Checks that this kind gets the whole state from a directory. If it can't read the snapshots, and the log replaces
     * them, they are deleted.
     *
     * @throws StorageException if it does not; nothing is changed then
     */
    public void check(Path directory, LogStorage log, SnapshotStorage snapshots) {
        List<StateKind> recorded = recordedIn(directory);
        Optional<StateKind> former = recorded.stream().findFirst();
        Optional<SnapshotDescription> latest = snapshots.latest();
        boolean hasData = latest.isPresent() || log.lastIndex() > 0;
        if (hasData && former.isPresent() && (former.get() == COORDINATION) != (this == COORDINATION)) {
            throw rejection("the data", former.get().text, directory, unlessCompatible(directory));
        }
        if (latest.isEmpty() || former.equals(Optional.of(this))) {
            return;
        }
        try (BufferedInputStream snapshot = new BufferedInputStream(snapshots.read(latest.get()))) {
            Optional<String> owner = FormerLog.ownerAt(snapshot);
            String data = owner.isPresent() ? "the restored data" : "the snapshot";
            boolean isOfStore = owner.isPresent() ? !owner.get().isEmpty() : isMarker(snapshot, directory);
            if (isOfStore && this != DISK_STATE) {
                throw rejection(data, DISK_STATE.text, directory, "");
            }
            Optional<StateKind> writer =
                    recorded.stream().filter(kind -> kind != DISK_STATE).findFirst();
            boolean follows = this == DISK_STATE
                    ? usesStore(directory) || covers(log, latest.get())
                    : writer.orElse(this) == this
                            || (this == REPLICATED_STATE
                                    && isOfReplicatedState(
                                            snapshot, latest.get().metadata()));
            if (isOfStore || follows) {
                return;
            }
            if (!covers(log, latest.get())) {
                String kind = writer.map(ran -> ran.text).orElse("a state in memory");
                throw rejection(data, kind, directory, this == DISK_STATE ? "" : unlessCompatible(directory));
            }
        } catch (IOException unreadable) {
            // Without a record, the node reads it next, and reports the corruption or falls back to the log.
            if (former.isPresent()) {
                throw rejection("the snapshot", former.get().text, directory, "");
            }
            return;
        }
        // Every data directory keeps its snapshots in files.
        ((FileSnapshotStorage) snapshots).deleteAll();
    }

    private static boolean covers(LogStorage log, SnapshotDescription snapshot) {
        SnapshotMetadata last = snapshot.metadata();
        return log.firstIndex() == 1 && log.lastIndex() >= last.index() && log.termAt(last.index()) == last.term();
    }

    /** A {@code StateMachine} may wrap a {@code ReplicatedStateMachine}, whose snapshots begin with their format, index and time. */
    private static boolean isOfReplicatedState(BufferedInputStream snapshot, SnapshotMetadata metadata)
            throws IOException {
        byte[] header = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(1)
                .putLong(metadata.index())
                .putLong(metadata.timeMillis())
                .array();
        return Arrays.equals(header, new GroupSessions().restore(snapshot).readNBytes(header.length));
    }

    /** A marker without sessions is four bytes, which a {@code StateMachine} may have written too. */
    private static boolean isMarker(BufferedInputStream snapshot, Path directory) throws IOException {
        if (!CheckpointStorage.skipMarker(snapshot)) {
            return false;
        }
        GroupSessions sessions = new GroupSessions();
        return sessions.restore(snapshot).read() < 0 && (sessions.isUsed() || usesStore(directory));
    }

    private StorageException rejection(String data, String formerKind, Path directory, String more) {
        return new StorageException(
                data + " is that of " + formerKind + ", so " + text + " can't start from " + directory
                        + ". The data is unchanged: start this node with its former kind of state. To change the kind, start a new"
                        + " group in other directories, and propose the data there" + more);
    }

    private static String unlessCompatible(Path directory) {
        return ". Only if this state reads the same commands and snapshots, delete " + directory.resolve(FILE);
    }

    /** Records durably that this kind runs on a directory. Call it once the state is restored, so that a failed start leaves no wrong record. */
    public void recordIn(Path directory) {
        Optional<StateKind> former = lastIn(directory);
        if (!former.equals(Optional.of(this))) {
            List<String> lines = this == DISK_STATE && former.isPresent()
                    ? List.of(name(), former.get().name())
                    : List.of(name());
            try {
                LinesFile.write(directory.resolve(FILE), HEADER, lines, Syncer.DISK);
            } catch (IOException e) {
                throw DurableFiles.writeFailure("write", directory.resolve(FILE), e);
            }
        }
    }

    /** Whether this kind ran last on a directory, or before its store. */
    public boolean isRecordedIn(Path directory) {
        return recordedIn(directory).contains(this);
    }

    /** Whether a directory has a store, and no other kind of state has run there since. */
    static boolean usesStore(Path directory) {
        return Files.isDirectory(GroupLayout.storeOf(directory).store().getParent())
                && lastIn(directory).orElse(DISK_STATE) == DISK_STATE;
    }

    private static Optional<StateKind> lastIn(Path directory) {
        return recordedIn(directory).stream().findFirst();
    }

    private static List<StateKind> recordedIn(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            return Files.exists(file)
                    ? LinesFile.read(file, HEADER).stream()
                            .map(StateKind::valueOf)
                            .toList()
                    : List.of();
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException(
                    "can't read " + file + ": " + e
                            + ". If the kind of state has not changed, delete the file, and the node"
                            + " writes it again",
                    e);
        }
    }
}
