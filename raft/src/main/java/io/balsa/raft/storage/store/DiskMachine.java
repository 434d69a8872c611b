package io.balsa.raft.storage.store;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.SnapshotDescription;
import io.balsa.raft.core.SnapshotMetadata;
import io.balsa.raft.hosted.HostedMachine;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.LogStorage;
import io.balsa.raft.port.SnapshotStorage;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.sessions.GroupSessions;
import io.balsa.raft.sessions.SessionCommand;
import io.balsa.raft.storage.files.DiskSpace;
import io.balsa.raft.storage.files.DurableFiles;
import io.balsa.raft.storage.files.RunningCopy;
import io.balsa.raft.storage.files.SpareCopies;
import io.balsa.raft.storage.snapshot.FormerLog;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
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
 * @param <S> the type of the store
 */
public final class DiskMachine<S extends DiskState> implements HostedMachine {
    private static final Log LOG = Log.of(DiskMachine.class);
    private static final long CLOSE_SECONDS = 30;

    private final DiskState.Opener<S> opener;
    private final StoreDirectory directory;
    private final String group;
    private final String wayOut;

    /** Shared by the calls beside the applier, so that the store is not closed under them. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** As of {@link #appliedIndex}. Markers store them, and the entries that the store skips still pass through them. */
    private final GroupSessions sessions = new GroupSessions();

    private CheckpointStorage snapshots;
    private CommandReplay replay;
    private boolean isConcurrent;

    /** Whether the store has passed the checks of the start. */
    private boolean isAccepted;

    /** The group that has written the store, until a restored group has taken a snapshot of its own. */
    private Optional<String> formerGroup = Optional.empty();

    /** Null while it is closed. */
    private volatile S store;

    private StorePosition position = StorePosition.EMPTY;

    /** The last entry that the node has applied or restored. It is below the position while entries are skipped. */
    private long appliedIndex;

    /** The {@link RunningCopy#overflows} before the store last worked. It may report a failure of its own threads only at its next write. */
    private long survivedOverflows;

    private volatile boolean isClosing;
    private volatile long visibleIndex;
    private volatile long openedIndex;

    /** The {@link RunningCopy#overflows} before the last sync, or the recovery from it. */
    private volatile long syncedOverflows = RunningCopy.overflows();

    /** A sync that is retried can succeed although data was lost, so only {@link #recoverFromSync} clears this. */
    private volatile RuntimeException syncFailure;

    /** Of the open store. */
    private volatile StoreInterrupts interrupts = new StoreInterrupts();

    /** The failure that has shown that a read has closed a channel of the open store; null if there is none. */
    private final AtomicReference<Throwable> closedChannel = new AtomicReference<>();

    /** @param group the same on all members, and different for other groups */
    public DiskMachine(DiskState.Opener<S> opener, StoreDirectory directory, String group, String wayOut) {
        this.opener = opener;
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
        return store;
    }

    /** The last entry that a read may have seen so far. The store is ahead of the node during a batch, and after a restart. From any thread. */
    public long visibleIndex() {
        return visibleIndex;
    }

    /** The store's position when the node started. Every read sees at least this entry, also before the node has replayed it. From any thread. */
    public long openedIndex() {
        return openedIndex;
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
        lock.readLock().lock();
        try {
            if (store != null) {
                action.accept(store);
            }
            return store != null;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Runs a function of the application on the open store, which is reopened if the function meets a channel that
     * an interrupt has closed.
     *
     * @param isShared whether the current thread is the application's, which may interrupt it
     */
    public <T, R> R runRead(Function<? super T, ? extends R> query, T open, boolean isShared) {
        StoreInterrupts current = interrupts;
        if (isShared) {
            current.beginSharedRead();
        }
        try {
            return query.apply(open);
        } catch (Throwable failure) {
            // Without an interrupt, the function may have met a closed channel of its own.
            if (current.noteFailedRead(failure)) {
                requestReopenAfter(failure);
            }
            throw failure;
        } finally {
            current.noteStatus();
        }
    }

    /**
     * Has the applier reopen the store if a call has met a channel that a read has closed, and returns whether that is
     * the case. From any thread that keeps the store open.
     */
    boolean requestReopenAfter(Throwable failure) {
        boolean isClosedByRead = interrupts.hasClosedChannel(failure);
        if (isClosedByRead && closedChannel.compareAndSet(null, failure)) {
            snapshots.runOnApplier(this::recoverFromInterrupt);
        }
        return isClosedByRead;
    }

    /** Reopens a store whose channel a read has closed, and syncs it. By the applier only. */
    private void recoverFromInterrupt() {
        Throwable cause = closedChannel.get();
        if (cause == null) {
            return;
        }
        IllegalStateException failure = new IllegalStateException(describe("reopen after an interrupt", cause), cause);
        // The sessions have not yet filtered the commands of a store that is ahead, so those can't be replayed.
        if (!reopenAt(position, appliedIndex, failure)) {
            throw failure;
        }
        if (position.index() > 0) {
            // A sync that keeps failing must halt the member now, before another read can be blamed for it.
            syncOnApplier();
        }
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
        snapshots = new CheckpointStorage(markers, directory, this, wayOut);
        replay = new CommandReplay(log);
        try {
            directory.recover(marked.map(SnapshotMetadata::index).orElse(0L));
        } catch (IOException e) {
            throw DurableFiles.writeFailure("prepare", directory.store(), e);
        }
        try {
            formerGroup = FormerLog.storeOwner(markers);
            openFirst(log, marked);
            isConcurrent = store.isConcurrent();
            if (formerGroup.isPresent()
                    && position.index() < marked.orElseThrow().index()) {
                beginGeneration(markers);
            }
            verifyPosition(log, marked);
            marked.filter(snapshot -> snapshot.index() > position.index())
                    .ifPresent(snapshot -> replayUpTo(snapshot, log));
            openedIndex = position.index();
            visibleIndex = openedIndex;
            isAccepted = true;
            directory.deleteReplaced();
            return snapshots;
        } catch (RuntimeException failure) {
            try {
                close();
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
            if (isImported() && origin == StoreOrigin.NO_FILES) {
                throw unusable("was imported, and has lost its files");
            }
            if (origin != StoreOrigin.FOREIGN) {
                StoreOrigin.forget(directory);
            }
            openStore();
            if (position.index() > 0 && !(origin == StoreOrigin.FOREIGN && hasAppliedNoCommand(log))) {
                StoreOrigin.forget(directory);
            } else if (formerGroup.isPresent()) {
                if (isImported() && log.lastIndex() > marked.orElseThrow().index()) {
                    throw unusable("has lost the position that it got after its import");
                }
            } else if (origin == StoreOrigin.FOREIGN) {
                throw new StorageException("the store in " + directory.store()
                        + " has files that no command has written, so its data is not in the log, and other members would never get it."
                        + " Move the files away, and propose their data as commands, or begin a new group with them:"
                        + " balsa data import");
            } else if (origin == StoreOrigin.UNKNOWN || (origin == StoreOrigin.OWN && log.lastIndex() > 0)) {
                verifyPosition(log, marked);
                reopenEmpty();
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("prepare", directory.store(), e);
        }
    }

    /** For a store whose position covers no command. Its files may hold copied data, or commands that would be applied twice. */
    private void reopenEmpty() throws IOException {
        closeStore();
        StoreOrigin.setAside(directory);
        StoreOrigin.forget(directory);
        openStore();
    }

    private boolean hasAppliedNoCommand(LogStorage log) {
        return formerGroup.isEmpty()
                && log.firstIndex() == 1
                && position.index() <= log.lastIndex()
                && LongStream.rangeClosed(1, position.index())
                        .noneMatch(index -> replay.read(index - 1, index).get(0).type() == EntryType.COMMAND);
    }

    private boolean isImported() {
        return formerGroup.filter(FormerLog.IMPORTED::equals).isPresent();
    }

    private void openStore() {
        survivedOverflows = RunningCopy.overflows();
        interrupts = new StoreInterrupts();
        closedChannel.set(null);
        store = call("open", () -> Objects.requireNonNull(opener.open(directory.store()), "the opener returned null"));
        byte[] stored = call("return its position", store::position);
        position = StorePosition.decode(stored, group)
                .or(() -> formerGroup.flatMap(former -> StorePosition.decode(stored, former)))
                .or(() -> Optional.of(StorePosition.EMPTY).filter(any -> isImported()))
                .orElseThrow(() ->
                        unusable("belongs to another group, or position() does not return what apply() was given"));
        visibleIndex = Math.max(visibleIndex, position.index());
    }

    /** Gives a restored store the position at which the new log begins. */
    private void beginGeneration(SnapshotStorage markers) {
        if (isImported() && position.index() > 0) {
            throw new StorageException("the imported store in " + directory.store()
                    + " is from a group of the same name; import it again with a new cluster ID or group name");
        }
        if (!FormerLog.replay(markers, position.index(), this::restore, this::applyAll)) {
            throw new StorageException("the restored store in " + directory.store() + " is at entry " + position.index()
                    + ", from which the restored log does not continue; restore it again, or from other data");
        }
        sync();
        appliedIndex = 0;
    }

    private void verifyPosition(LogStorage log, Optional<SnapshotMetadata> marked) {
        long index = position.index();
        boolean isInLog = index >= log.firstIndex() && index <= log.lastIndex();
        if (marked.filter(position::isAt).isPresent() && !(isInLog && log.termAt(index) == position.term())) {
            // The log begins after the snapshot, or the node resets it next.
            return;
        }
        long markedIndex = marked.map(SnapshotMetadata::index).orElse(0L);
        if (index > log.lastIndex() && index > markedIndex) {
            throw unusable("is at entry " + index + ", but the log ends at entry " + log.lastIndex()
                    + ": the store is from another member, or the log is an older copy");
        }
        boolean canReplay = markedIndex <= log.lastIndex() && (isInLog || (index == 0 && log.firstIndex() == 1));
        if (index < markedIndex && !canReplay) {
            throw isOlder(markedIndex, "the log no longer has the entries between");
        }
        if (index > 0
                && !(isInLog
                        && position.equals(
                                StorePosition.of(replay.read(index - 1, index).get(0))))) {
            throw unusable("has applied another entry " + index
                    + " than this log has: it belongs to another group of the same name");
        }
    }

    /** Repairs a store that is older than the snapshot, from a log that still has the entries. */
    private void replayUpTo(SnapshotMetadata marked, LogStorage log) {
        if (log.termAt(marked.index()) != marked.term()) {
            throw unusable("is at entry " + position.index() + ", and the log does not lead to the snapshot at "
                    + marked.index());
        }
        // Only a whole log says which commands of sessions are duplicates.
        boolean isWhole = log.firstIndex() == 1;
        appliedIndex = isWhole ? 0 : position.index();
        replay.forgetUpTo(appliedIndex);
        while (appliedIndex < marked.index()) {
            List<LogEntry> entries = replay.read(appliedIndex, marked.index());
            if (!isWhole && entries.stream().anyMatch(entry -> SessionCommand.isIn(entry.payload()))) {
                throw isOlder(marked.index(), "the log no longer begins at its first entry");
            }
            applyAll(entries);
        }
        sync();
        appliedIndex = 0;
    }

    private StorageException isOlder(long markedIndex, String whyNoRepair) {
        return unusable("is at entry " + position.index() + ", but was synced at entry " + markedIndex + ", and "
                + whyNoRepair + ": the store was deleted or is an older copy, or sync() is not durable");
    }

    private StorageException unusable(String why) {
        return new StorageException("the store in " + directory.store() + " " + why
                + ". Put the right store back. If it is lost and a majority of the members have theirs, " + wayOut);
    }

    @Override
    public List<byte[]> applyAll(List<LogEntry> entries) {
        recoverFromSync();
        recoverFromInterrupt();
        List<DiskState.Command> commands = new ArrayList<>(entries.size());
        List<GroupSessions.Step> steps = new ArrayList<>(entries.size());
        for (LogEntry logged : entries) {
            GroupSessions.Step step = sessions.take(logged);
            steps.add(step);
            LogEntry entry = step.entry();
            replay.note(logged, entry);
            if (entry.type() == EntryType.COMMAND && entry.index() > position.index()) {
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
        if (last.index() > position.index()) {
            visibleIndex = last.index();
            long storedIndex = position.index();
            Optional<Iterator<byte[]>> returned =
                    write(commands, entries, last, false).map(List::iterator);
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

    /**
     * Gives the store the commands of some entries. It survives an interrupted read, and a checkpoint that fills the
     * disk.
     *
     * @param isReplay whether the entries have had their responses
     * @return the results; empty if the store has failed after it had written the batch
     */
    private Optional<List<byte[]>> write(
            List<DiskState.Command> commands, List<LogEntry> entries, StorePosition last, boolean isReplay) {
        RunningCopy.awaitSpace();
        long overflows = RunningCopy.overflows();
        StorePosition before = position;
        try {
            List<byte[]> results = store.apply(Collections.unmodifiableList(commands), last.encode(group));
            if (results == null || results.size() != commands.size()) {
                throw new IllegalStateException(
                        "apply must return one result for each of its " + commands.size() + " commands");
            }
            position = last;
            survivedOverflows = overflows;
            return Optional.of(results);
        } catch (Exception failure) {
            String name = store.getClass().getSimpleName();
            if ((interrupts.mayHaveCaused(failure) || RunningCopy.hasCaused(failure, survivedOverflows))
                    && reopenAt(before, before.index(), failure)) {
                if (position.equals(before)) {
                    // The store may have changed the bytes of the first attempt.
                    return write(replay.commandsOf(entries, before.index()), entries, last, isReplay);
                } else if (position.equals(last)
                        && (isReplay || entries.stream().allMatch(DiskMachine::mayLoseResult))) {
                    return Optional.empty();
                }
            }
            throw new CommandFailedException(
                    name + " failed on the entries " + entries.get(0).index() + " to " + last.index()
                            + " with " + failure
                            + ". Remove the cause, and start this member again; it then applies them again",
                    failure);
        }
    }

    /** Only a session can report that a result is lost. */
    private static boolean mayLoseResult(LogEntry entry) {
        return entry.type() != EntryType.COMMAND || SessionCommand.isIn(entry.payload());
    }

    /**
     * Does what a restart would: drops what a failed batch has left in the store, and applies the commands again that the store has lost with it.
     *
     * @param lastIndex of the entries that may be replayed
     * @param failure gets further failures as suppressed ones
     * @return whether the store is open, at that position or beyond
     */
    private boolean reopenAt(StorePosition target, long lastIndex, Exception failure) {
        lock.writeLock().lock();
        boolean isRepaired = false;
        try {
            if (!isClosing) {
                LOG.warn(
                        "the store in {} is reopened, since an interrupted read or a full disk has made it fail: {}",
                        directory.store(),
                        Objects.requireNonNullElse(closedChannel.get(), failure).toString());
                closeAfter(failure);
                openStore();
                replayLost(lastIndex);
                isRepaired = position.index() >= target.index();
            }
        } catch (IOException | RuntimeException another) {
            failure.addSuppressed(another);
        } finally {
            try {
                if (!isRepaired) {
                    // No read may see it, since it lacks commands that were acknowledged.
                    closeAfter(failure);
                }
            } finally {
                lock.writeLock().unlock();
            }
        }
        return isRepaired;
    }

    private void replayLost(long lastIndex) throws IOException {
        if (formerGroup.isPresent() && !isAccepted) {
            // The data of an import or a restore is not in this log.
            return;
        }
        if (position.index() == 0 && replay.hasAllAfter(0)) {
            reopenEmpty();
        }
        while (position.index() < lastIndex && replay.hasAllAfter(position.index()) && !isClosing) {
            List<LogEntry> entries = replay.read(position.index(), lastIndex);
            StorePosition last = StorePosition.of(entries.get(entries.size() - 1));
            write(replay.commandsOf(entries, position.index()), entries, last, true);
        }
    }

    private void closeAfter(Exception failure) {
        try {
            closeStore();
        } catch (StorageException another) {
            failure.addSuppressed(another);
        }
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

    private void sync() {
        if (syncFailure != null) {
            throw syncFailure;
        }
        Runnable finish = RunningCopy.beginSync();
        long overflows = RunningCopy.overflows();
        try {
            Runnable survived = interrupts.beginSync();
            store.sync();
            survived.run();
            syncedOverflows = overflows;
        } catch (Exception failure) {
            // A closed channel, unlike other errors, does not mean that the operating system has dropped writes.
            if (requestReopenAfter(failure)) {
                throw new StorageException(describe("sync", failure), failure);
            }
            // No StorageException, which the snapshot writer would take for a reason to try again.
            syncFailure = new IllegalStateException(describe("sync", failure), failure);
            throw syncFailure;
        } finally {
            finish.run();
        }
    }

    private void syncOnApplier() {
        try {
            sync();
        } catch (IllegalStateException failure) {
            if (!recoverFromSync()) {
                throw failure;
            }
            syncOnApplier();
        } catch (StorageException closedByRead) {
            recoverFromInterrupt();
        }
    }

    /** Only the applier can recover, so a full disk fails this snapshot. */
    private void syncBesideApplier() {
        try {
            sync();
        } catch (IllegalStateException failure) {
            if (!hasCopyFailedSync()) {
                throw failure;
            }
            snapshots.runOnApplier(this::recoverFromSync);
            throw new StorageException(failure.getMessage(), failure);
        }
    }

    /** Any other error may mean that the operating system has dropped writes, which a reopened store would still find in the page cache. */
    private boolean hasCopyFailedSync() {
        RuntimeException failure = syncFailure;
        return failure != null && DiskSpace.isShortage(failure) && RunningCopy.hasCaused(failure, syncedOverflows);
    }

    /** Reopens a store whose sync has failed because a checkpoint filled the disk, and returns whether it did. By the applier only. */
    private boolean recoverFromSync() {
        // The sessions have not yet filtered the commands of a store that is ahead.
        if (!hasCopyFailedSync() || position.index() != appliedIndex) {
            return false;
        }
        long overflows = RunningCopy.overflows();
        if (!reopenAt(position, appliedIndex, syncFailure)) {
            throw syncFailure;
        }
        syncFailure = null;
        syncedOverflows = overflows;
        return true;
    }

    private byte[] storedPosition() {
        try {
            return call("return its position", store::position);
        } catch (StorageException failure) {
            if (!interrupts.mayHaveCaused(failure) || !reopenAt(position, appliedIndex, failure)) {
                throw failure;
            }
            return storedPosition();
        }
    }

    @Override
    public Snapshot cutSnapshot() {
        if (!Arrays.equals(storedPosition(), position.encode(group))) {
            throw new IllegalStateException(
                    store.getClass().getSimpleName()
                            + ".position() does not return what the last apply() was given. Store the position with every batch, also an empty one");
        }
        if (!isConcurrent) {
            syncOnApplier();
        }
        replay.trim();
        byte[] sessionBytes = sessions.toBytes();
        // A store that is ahead would be ahead of the receiver's log too.
        boolean hasCheckpoint = position.index() == appliedIndex && snapshots.begin(store, sessionBytes);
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
            if (isConcurrent && !readConcurrently(open -> syncBesideApplier())) {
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
        if (position.index() < snapshot.index()) {
            install(snapshot);
        }
        appliedIndex = snapshot.index();
        replay.forgetUpTo(appliedIndex);
    }

    /** Why the store finds a received checkpoint corrupt. By the applier only. */
    Optional<Throwable> verifyCheckpoint(Path files) {
        try {
            store.verifyCheckpoint(files);
            return Optional.empty();
        } catch (Exception | Error corrupt) {
            return Optional.of(corrupt);
        }
    }

    /**
     * Opens a received checkpoint, and then goes on with the former store. That is closed meanwhile, since an opener need not
     * support two stores at once. By the applier only.
     *
     * @return why the checkpoint can't be used
     * @throws TimeoutException if another thread still uses the store after {@code lockNanos}
     */
    Optional<Throwable> tryCheckpoint(Path files, SnapshotMetadata snapshot, long lockNanos) throws TimeoutException {
        if (!tryLock(lockNanos)) {
            throw new TimeoutException("a read, a digest or a checkpoint still uses the store in " + directory.store());
        }
        try {
            StorePosition before = position;
            if (before.index() > 0) {
                syncOnApplier();
            }
            closeStore();
            Optional<Throwable> failure = tryToOpen(files, snapshot);
            openStore();
            if (!position.equals(before)) {
                throw isOlder(before.index(), "was only closed since");
            }
            return failure;
        } finally {
            lock.writeLock().unlock();
        }
    }

    private Optional<Throwable> tryToOpen(Path files, SnapshotMetadata snapshot) {
        try {
            S candidate = opener.open(files);
            try {
                StorePosition found =
                        StorePosition.decode(candidate.position(), group).orElse(StorePosition.EMPTY);
                return found.isAt(snapshot)
                        ? Optional.empty()
                        : Optional.of(new StorageException("it " + describeMismatch(snapshot, found)));
            } finally {
                candidate.close();
            }
        } catch (Exception | Error failure) {
            // Corrupt files can exhaust the heap or the stack, or fault in a mapping.
            return Optional.of(failure);
        }
    }

    private static String describeMismatch(SnapshotMetadata snapshot, StorePosition found) {
        return "is a checkpoint of entry " + snapshot.index() + ", but its position is entry " + found.index()
                + ": checkpoint() must include all writes, also those that are not synced";
    }

    private void install(SnapshotMetadata snapshot) {
        lock.writeLock().lock();
        try {
            closeStore();
            directory.install(snapshot.index());
            openStore();
        } catch (IOException e) {
            throw DurableFiles.writeFailure("install a checkpoint as", directory.store(), e);
        } finally {
            lock.writeLock().unlock();
        }
        if (!position.isAt(snapshot)) {
            throw unusable(describeMismatch(snapshot, position));
        }
        directory.deleteReplaced();
        snapshots.problems().installed();
    }

    private boolean tryLock(long nanos) {
        try {
            return lock.writeLock().tryLock(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted, so the store in " + directory.store() + " is left open", e);
        }
    }

    void close() {
        isClosing = true;
        if (!tryLock(TimeUnit.SECONDS.toNanos(CLOSE_SECONDS))) {
            throw new IllegalStateException(
                    "a read does not return, so the store in " + directory.store() + " is left open");
        }
        try {
            boolean isOwn = isAccepted && store != null;
            closeStore();
            if (isOwn) {
                StoreOrigin.remember(directory);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void closeStore() {
        snapshots.abandon();
        S open = store;
        store = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (Exception failure) {
            if (!interrupts.mayHaveCaused(failure)) {
                throw new StorageException(describe("close", failure), failure);
            }
            // The log has all that the store has not synced.
            LOG.warn("{}, after an interrupted read", describe("close", failure));
        }
    }

    private <T> T call(String what, Callable<T> call) {
        try {
            return call.call();
        } catch (Exception failure) {
            throw new StorageException(describe(what, failure), failure);
        }
    }

    private String describe(String what, Throwable failure) {
        return "the application's store in " + directory.store() + " failed to " + what + ": " + failure;
    }
}
