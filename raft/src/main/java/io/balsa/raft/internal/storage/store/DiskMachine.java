package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.SpareCopies;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Runs a {@link DiskState} as the state machine of a node.
 *
 * <p>The store's position lies between the latest snapshot and the end of the durable log. It is not below, because a snapshot is published
 * only after the store is synced. It is not above, because the node applies only entries that its own log has synced. So a start can verify the
 * position against the log, and anything else is an error. The node begins at its snapshot as always, and this class skips what the store has.
 *
 * <p>{@link ManagedStore} holds the open store, and reopens it.
 *
 * @param <S> the type of the store
 */
public final class DiskMachine<S extends DiskState> implements HostedMachine {
    private final ManagedStore<S> managed;
    private final StoreDirectory directory;
    private final String group;
    private final String wayOut;

    /** As of {@link #appliedIndex}. Markers store them, and the entries that the store skips still pass through them. */
    private final GroupSessions sessions = new GroupSessions();

    private CheckpointStorage snapshots;
    private CommandReplay replay;
    private boolean isConcurrent;

    /** The last entry that the node has applied or restored. It is below the position while entries are skipped. */
    private long appliedIndex;

    /** @param group the same on all members, and different for other groups */
    public DiskMachine(DiskState.Opener<S> opener, StoreDirectory directory, String group, String wayOut) {
        this.managed = new ManagedStore<>(opener, directory, group, wayOut, () -> appliedIndex);
        this.directory = directory;
        this.group = group;
        this.wayOut = wayOut;
    }

    /** Lets these copies give way to the checkpoints that this member makes or receives. */
    public void takeSpaceFrom(SpareCopies spare) {
        directory.takeSpaceFrom(spare);
    }

    /** The open store, for the thread that applies entries. After an install it is another object. */
    public S store() {
        return managed.current();
    }

    /** The class of the store, also while it is being reopened. From any thread, once the node has started. */
    public Class<?> storeType() {
        return managed.type();
    }

    /** The last entry that a read may have seen so far. The store is ahead of the node during a batch, and after a restart. From any thread. */
    public long visibleIndex() {
        return managed.visibleIndex();
    }

    /** The store's position when the node started. Every read sees at least this entry, also before the node has replayed it. From any thread. */
    public long openedIndex() {
        return managed.openedIndex();
    }

    /** For tests. */
    ManagedStore<S> managed() {
        return managed;
    }

    public GroupSessions sessions() {
        return sessions;
    }

    /**
     * Runs an action on the store beside the thread that applies entries.
     *
     * @return false if the store is closed
     */
    public boolean readConcurrently(Consumer<? super S> action) {
        return managed.readConcurrently(action);
    }

    /**
     * Runs a function of the application on the open store, which is reopened if the function meets a channel that
     * the interrupt of another read has closed. After its own interrupt, the store is only probed.
     *
     * @param isShared whether the current thread is the application's, which may interrupt it
     */
    public <T, R> R runRead(Function<? super T, ? extends R> query, T open, boolean isShared) {
        return managed.runRead(query, open, isShared);
    }

    @Override
    public boolean isOnDisk() {
        return true;
    }

    @Override
    public boolean allowsConcurrentReads() {
        return isConcurrent;
    }

    @Override
    public SnapshotStorage open(LogStorage log, SnapshotStorage markers) {
        Optional<SnapshotMetadata> marked = markers.latest().map(SnapshotDescription::metadata);
        snapshots = new CheckpointStorage(markers, directory, managed, wayOut);
        replay = new CommandReplay(log);
        managed.attach(snapshots, replay);
        try {
            directory.recover(marked.map(SnapshotMetadata::index).orElse(0L));
        } catch (IOException e) {
            throw DurableFiles.writeFailure("prepare", directory.store(), e);
        }
        try {
            FormerLog.storeOwner(markers).ifPresent(managed::inheritFrom);
            openFirst(log, marked);
            isConcurrent = managed.current().isConcurrent();
            if (managed.isInherited()
                    && managed.position().index() < marked.orElseThrow().index()) {
                beginGeneration(markers);
            }
            verifyPosition(log, marked);
            marked.filter(snapshot -> snapshot.index() > managed.position().index())
                    .ifPresent(snapshot -> replayUpTo(snapshot, log));
            managed.accept();
            directory.deleteReplaced();
            return snapshots;
        } catch (RuntimeException failure) {
            try {
                managed.close();
            } catch (RuntimeException another) {
                failure.addSuppressed(another);
            }
            throw failure;
        }
    }

    /** Opens the store at a start. One that has applied no command must hold no data, unless it was just imported or restored. */
    private void openFirst(LogStorage log, Optional<SnapshotMetadata> marked) {
        try {
            StoreOrigin origin = StoreOrigin.of(directory);
            if (managed.isImported() && origin == StoreOrigin.NO_FILES) {
                throw managed.unusable("was imported, and has lost its files");
            }
            if (origin != StoreOrigin.FOREIGN) {
                StoreOrigin.forget(directory);
            }
            managed.open();
            if (managed.position().index() > 0 && !(origin == StoreOrigin.FOREIGN && hasAppliedNoCommand(log))) {
                StoreOrigin.forget(directory);
            } else if (managed.isInherited()) {
                if (managed.isImported()
                        && log.lastIndex() > marked.orElseThrow().index()) {
                    throw managed.unusable("has lost the position that it got after its import");
                }
            } else if (origin == StoreOrigin.FOREIGN) {
                throw new StorageException("the store in " + directory.store()
                        + " has files that no command has written, so its data is not in the log, and other members would never get it."
                        + " Move the files away, and propose their data as commands, or begin a new group with them:"
                        + " balsa data import");
            } else if (origin == StoreOrigin.UNKNOWN || (origin == StoreOrigin.OWN && log.lastIndex() > 0)) {
                verifyPosition(log, marked);
                managed.reopenEmpty();
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("prepare", directory.store(), e);
        }
    }

    private boolean hasAppliedNoCommand(LogStorage log) {
        return !managed.isInherited()
                && log.firstIndex() == 1
                && managed.position().index() <= log.lastIndex()
                && LongStream.rangeClosed(1, managed.position().index())
                        .noneMatch(index -> replay.read(index - 1, index).get(0).type() == EntryType.COMMAND);
    }

    /** Gives a restored store the position at which the new log begins. */
    private void beginGeneration(SnapshotStorage markers) {
        if (managed.isImported() && managed.position().index() > 0) {
            throw new StorageException("the imported store in " + directory.store()
                    + " is from a group of the same name; import it again with a new cluster ID or group name");
        }
        if (!FormerLog.replay(markers, managed.position().index(), this::restore, this::applyAll)) {
            throw new StorageException("the restored store in " + directory.store() + " is at entry "
                    + managed.position().index()
                    + ", from which the restored log does not continue; restore it again, or from other data");
        }
        managed.sync();
        appliedIndex = 0;
    }

    private void verifyPosition(LogStorage log, Optional<SnapshotMetadata> marked) {
        StorePosition position = managed.position();
        long index = position.index();
        boolean isInLog = index >= log.firstIndex() && index <= log.lastIndex();
        if (marked.filter(position::isAt).isPresent() && !(isInLog && log.termAt(index) == position.term())) {
            // The log begins after the snapshot, or the node resets it next.
            return;
        }
        long markedIndex = marked.map(SnapshotMetadata::index).orElse(0L);
        if (index > log.lastIndex() && index > markedIndex) {
            throw managed.unusable("is at entry " + index + ", but the log ends at entry " + log.lastIndex()
                    + ": the store is from another member, or the log is an older copy");
        }
        boolean canReplay = markedIndex <= log.lastIndex() && (isInLog || (index == 0 && log.firstIndex() == 1));
        if (index < markedIndex && !canReplay) {
            throw managed.isOlder(markedIndex, "the log no longer has the entries between");
        }
        if (index > 0
                && !(isInLog
                        && position.equals(
                                StorePosition.of(replay.read(index - 1, index).get(0))))) {
            throw managed.unusable("has applied another entry " + index
                    + " than this log has: it belongs to another group of the same name");
        }
    }

    /** Repairs a store that is older than the snapshot, from a log that still has the entries. */
    private void replayUpTo(SnapshotMetadata marked, LogStorage log) {
        if (log.termAt(marked.index()) != marked.term()) {
            throw managed.unusable("is at entry " + managed.position().index()
                    + ", and the log does not lead to the snapshot at " + marked.index());
        }
        // Only a whole log says which commands of sessions are duplicates.
        boolean isWhole = log.firstIndex() == 1;
        appliedIndex = isWhole ? 0 : managed.position().index();
        replay.forgetUpTo(appliedIndex);
        while (appliedIndex < marked.index()) {
            List<LogEntry> entries = replay.read(appliedIndex, marked.index());
            if (!isWhole && entries.stream().anyMatch(entry -> SessionCommand.isIn(entry.payload()))) {
                throw managed.isOlder(marked.index(), "the log no longer begins at its first entry");
            }
            applyAll(entries);
        }
        managed.sync();
        appliedIndex = 0;
    }

    @Override
    public List<byte[]> applyAll(List<LogEntry> entries) {
        managed.recoverBefore(entries);
        long storedIndex = managed.position().index();
        List<DiskState.Command> commands = new ArrayList<>(entries.size());
        List<GroupSessions.Step> steps = new ArrayList<>(entries.size());
        for (LogEntry logged : entries) {
            GroupSessions.Step step = sessions.take(logged);
            steps.add(step);
            LogEntry entry = step.entry();
            replay.note(logged, entry);
            if (entry.type() == EntryType.COMMAND && entry.index() > storedIndex) {
                // A copy, because the log still holds the entry and sends it to other members.
                commands.add(new DiskState.Command(
                        entry.index(),
                        entry.term(),
                        entry.timeMillis(),
                        entry.payload().clone()));
            }
        }
        StorePosition last = StorePosition.of(entries.get(entries.size() - 1));
        byte[][] results = new byte[entries.size()][];
        if (last.index() > storedIndex) {
            Optional<Iterator<byte[]>> returned =
                    managed.apply(commands, entries, last).map(List::iterator);
            for (int i = 0; i < results.length; i++) {
                LogEntry entry = steps.get(i).entry();
                boolean isCommand = entry.type() == EntryType.COMMAND;
                if (entry.index() > storedIndex && (returned.isPresent() || !isCommand)) {
                    results[i] = sessions.respond(
                            steps.get(i), isCommand ? returned.get().next() : null);
                }
            }
            snapshots.problems().advanced();
        }
        appliedIndex = last.index();
        return Arrays.asList(results);
    }

    @Override
    public byte[] apply(LogEntry entry) {
        return applyAll(List.of(entry)).get(0);
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        throw new UnsupportedOperationException("a state on disk is read by functions, with RaftGroup.read");
    }

    @Override
    public long nextDeadlineMillis() {
        return NO_DEADLINE;
    }

    @Override
    public Snapshot cutSnapshot() {
        if (!Arrays.equals(managed.readPosition(), managed.position().encode(group))) {
            throw new IllegalStateException(
                    managed.type().getSimpleName()
                            + ".position() does not return what the last apply() was given. Store the position with every batch, also an empty one");
        }
        if (!isConcurrent) {
            managed.syncOnApplier();
        }
        replay.trim();
        byte[] sessionBytes = sessions.toBytes();
        // A store that is ahead would be ahead of the receiver's log too.
        boolean hasCheckpoint =
                managed.position().index() == appliedIndex && snapshots.begin(managed.current(), sessionBytes);
        return new Cut(appliedIndex, sessionBytes, hasCheckpoint);
    }

    /** A marker. It does not depend on the checkpoint that may have begun with it, so the log is compacted also if that fails or hangs. */
    private final class Cut implements Snapshot {
        private final long index;
        private final byte[] sessionBytes;
        private boolean hasCheckpoint;

        Cut(long index, byte[] sessionBytes, boolean hasCheckpoint) {
            this.index = index;
            this.sessionBytes = sessionBytes;
            this.hasCheckpoint = hasCheckpoint;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public void writeTo(OutputStream output) throws IOException {
            if (isConcurrent && !readConcurrently(open -> managed.syncBesideApplier())) {
                throw new IOException("the store in " + directory.store() + " is closed");
            }
            directory.deleteReceivedUpTo(index);
            if (hasCheckpoint) {
                hasCheckpoint = false;
                snapshots.proceed();
            }
            byte[] marker = CheckpointStorage.markerWith(sessionBytes);
            output.write(marker, 0, marker.length);
        }

        @Override
        public void close() {
            if (hasCheckpoint) {
                readConcurrently(open -> snapshots.abandon());
            }
        }
    }

    /**
     * Takes only the sessions of a snapshot: the store is at its index or beyond, or a checkpoint was received. It is a marker, or the snapshot of a
     * state in memory that this store has replaced, which begins with the sessions. A {@link FormerLog} has none.
     */
    @Override
    public void restore(InputStream input) throws IOException {
        BufferedInputStream snapshot = new BufferedInputStream(input);
        CheckpointStorage.skipMarker(snapshot);
        sessions.restore(snapshot).transferTo(OutputStream.nullOutputStream());
    }

    @Override
    public void restored(SnapshotMetadata snapshot) {
        if (managed.position().index() < snapshot.index()) {
            managed.install(snapshot);
        }
        appliedIndex = snapshot.index();
        replay.forgetUpTo(appliedIndex);
    }
}
