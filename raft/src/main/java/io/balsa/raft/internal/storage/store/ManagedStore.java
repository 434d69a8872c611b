package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.RunningCopy;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StorageException;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Holds the application's open {@link DiskState} and its position, and decides when it is closed and opened again: to
 * try or install a checkpoint, or after a failure that an interrupted read or a checkpoint on a full disk has caused.
 * {@link DiskMachine} decides which entries the store gets.
 *
 * <p>Used by the thread that starts the node, and then by the applier, unless a method says otherwise.
 *
 * @param <S> the type of the store
 */
final class ManagedStore<S extends DiskState> {
    private static final Log LOG = Log.of(ManagedStore.class);
    private static final long CLOSE_SECONDS = 30;

    private final DiskState.Opener<S> opener;
    private final StoreDirectory directory;
    private final String group;
    private final String wayOut;
    private final LongSupplier appliedIndex;

    /** Shared by the calls beside the applier, so that the store is not closed under them. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private CheckpointStorage snapshots;
    private CommandReplay replay;

    /** Whether the store has passed the checks of the start. */
    private boolean isAccepted;

    /** The group that has written the store, until a restored group has taken a snapshot of its own. */
    private Optional<String> formerGroup = Optional.empty();

    /** Null while it is closed. */
    private volatile S store;

    private volatile Class<?> type;

    private StorePosition position = StorePosition.EMPTY;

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

    /** An interrupted read sets it, and the applier clears it, so that at most one {@link #probe} is queued. */
    private final AtomicBoolean isProbeDue = new AtomicBoolean();

    /** @param appliedIndex the last entry that the node has applied, up to which a reopened store may be replayed */
    ManagedStore(
            DiskState.Opener<S> opener,
            StoreDirectory directory,
            String group,
            String wayOut,
            LongSupplier appliedIndex) {
        this.opener = opener;
        this.directory = directory;
        this.group = group;
        this.wayOut = wayOut;
        this.appliedIndex = appliedIndex;
    }

    /** Called once, before the store is first opened or closed. */
    void attach(CheckpointStorage snapshots, CommandReplay replay) {
        this.snapshots = snapshots;
        this.replay = replay;
    }

    /** Called before the store is first opened, if an import or a restore has brought it. */
    void inheritFrom(String group) {
        formerGroup = Optional.of(group);
    }

    boolean isInherited() {
        return formerGroup.isPresent();
    }

    boolean isImported() {
        return formerGroup.filter(FormerLog.IMPORTED::equals).isPresent();
    }

    /** Called when the open store has passed the checks of the start. */
    void accept() {
        openedIndex = position.index();
        visibleIndex = openedIndex;
        isAccepted = true;
    }

    /** Null while it is closed. From any thread. */
    S current() {
        return store;
    }

    /** See {@link DiskMachine#storeType}. From any thread. */
    Class<?> type() {
        return type;
    }

    StorePosition position() {
        return position;
    }

    /** See {@link DiskMachine#visibleIndex}. From any thread. */
    long visibleIndex() {
        return visibleIndex;
    }

    /** See {@link DiskMachine#openedIndex}. From any thread. */
    long openedIndex() {
        return openedIndex;
    }

    /** See {@link DiskMachine#readConcurrently}. From any thread. */
    boolean readConcurrently(Consumer<? super S> action) {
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

    /** See {@link DiskMachine#runRead}. From any thread that keeps the store open. */
    <T, R> R runRead(Function<? super T, ? extends R> query, T open, boolean isShared) {
        StoreInterrupts current = interrupts;
        if (isShared) {
            current.beginSharedRead();
        }
        try {
            return query.apply(open);
        } catch (Throwable failure) {
            // Without an interrupt, the function may have met a closed channel of its own.
            if (current.noteFailedRead(failure)) {
                if (!current.noteOwnInterrupt(failure)) {
                    requestReopenAfter(current.explainFailedRead(failure));
                } else if (!isProbeDue.getAndSet(true)) {
                    snapshots.runOnApplier(this::recoverFromInterrupt);
                }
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

    void open() {
        survivedOverflows = RunningCopy.overflows();
        interrupts = new StoreInterrupts();
        closedChannel.set(null);
        isProbeDue.set(false);
        store = call("open", () -> Objects.requireNonNull(opener.open(directory.store()), "the opener returned null"));
        type = store.getClass();
        byte[] stored = call("return its position", store::position);
        position = StorePosition.decode(stored, group)
                .or(() -> formerGroup.flatMap(former -> StorePosition.decode(stored, former)))
                .or(() -> Optional.of(StorePosition.EMPTY).filter(any -> isImported()))
                .orElseThrow(() ->
                        unusable("belongs to another group, or position() does not return what apply() was given"));
        visibleIndex = Math.max(visibleIndex, position.index());
    }

    /** For a store whose position covers no command. Its files may hold copied data, or commands that would be applied twice. */
    void reopenEmpty() throws IOException {
        closeStore();
        StoreOrigin.setAside(directory);
        StoreOrigin.forget(directory);
        open();
    }

    /**
     * Gives the store the commands of some entries. It survives an interrupted read, and a checkpoint that fills the
     * disk.
     *
     * @return the results; empty if the store has failed after it had written the batch
     */
    Optional<List<byte[]>> apply(List<DiskState.Command> commands, List<LogEntry> entries, StorePosition last) {
        visibleIndex = last.index();
        return write(commands, entries, last, false);
    }

    /**
     * Does the work of {@link #apply}, also for a replay.
     *
     * @param isReplay whether the entries have had their responses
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
        } catch (Exception | IOError failure) {
            String name = store.getClass().getSimpleName();
            if ((interrupts.mayHaveCaused(failure) || RunningCopy.hasCaused(failure, survivedOverflows))
                    && reopenAt(before, before.index(), failure)) {
                if (position.equals(before)) {
                    // The store may have changed the bytes of the first attempt.
                    return write(replay.commandsOf(entries, before.index()), entries, last, isReplay);
                } else if (position.equals(last)
                        && (isReplay || entries.stream().allMatch(ManagedStore::mayLoseResult))) {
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

    /** From any thread that keeps the store open. It does not recover from a failure. */
    void sync() {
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
        } catch (Exception | IOError failure) {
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

    void syncOnApplier() {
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

    /** From any thread that keeps the store open. Only the applier can recover, so a full disk fails the snapshot. */
    void syncBesideApplier() {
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

    /** Asks the store for its position, and reopens it if an interrupted read has made that fail. */
    byte[] readPosition() {
        try {
            return call("return its position", store::position);
        } catch (StorageException failure) {
            if (!interrupts.mayHaveCaused(failure) || !reopenAt(position, appliedIndex.getAsLong(), failure)) {
                throw failure;
            }
            return readPosition();
        }
    }

    /** Reopens the store if a failure on another thread has asked for that, or if these entries can't risk one. */
    void recoverBefore(List<LogEntry> entries) {
        recoverFromSync();
        // A store may meet the closed channel after it has written the batch. Without sessions, that halts the member.
        Optional<Throwable> suspicion = interrupts.suspicion();
        if (suspicion.isPresent() && !entries.stream().allMatch(ManagedStore::mayLoseResult)) {
            closedChannel.compareAndSet(null, suspicion.get());
        }
        recoverFromInterrupt();
    }

    /** Reopens a store whose sync has failed because a checkpoint filled the disk, and returns whether it did. */
    private boolean recoverFromSync() {
        // The sessions have not yet filtered the commands of a store that is ahead.
        if (!hasCopyFailedSync() || position.index() != appliedIndex.getAsLong()) {
            return false;
        }
        long overflows = RunningCopy.overflows();
        if (!reopenAt(position, appliedIndex.getAsLong(), syncFailure)) {
            throw syncFailure;
        }
        syncFailure = null;
        syncedOverflows = overflows;
        return true;
    }

    /**
     * Has the store write its position again, to find a closed channel before a command or another read does. Unlike a
     * sync, an empty batch is quick, and any failure of it is safe to recover from.
     */
    private void probe() {
        try {
            store.position();
            if (position.index() > 0) {
                store.apply(List.of(), position.encode(group));
            }
        } catch (Exception | IOError | AssertionError failure) {
            closedChannel.compareAndSet(null, failure);
        }
    }

    /** Reopens a store whose channel a read has closed, and syncs it. */
    private void recoverFromInterrupt() {
        if (isProbeDue.getAndSet(false) && closedChannel.get() == null) {
            probe();
        }
        Throwable cause = closedChannel.get();
        if (cause == null) {
            return;
        }
        IllegalStateException failure = new IllegalStateException(describe("reopen after an interrupt", cause), cause);
        // The sessions have not yet filtered the commands of a store that is ahead, so those can't be replayed.
        if (!reopenAt(position, appliedIndex.getAsLong(), failure)) {
            throw failure;
        }
        if (position.index() > 0) {
            // A sync that keeps failing must halt the member now, before another read can be blamed for it.
            syncOnApplier();
        }
    }

    /**
     * Does what a restart would: drops what a failed batch has left in the store, and applies the commands again that the store has lost with it.
     *
     * @param lastIndex of the entries that may be replayed
     * @param failure gets further failures as suppressed ones
     * @return whether the store is open, at that position or beyond
     */
    private boolean reopenAt(StorePosition target, long lastIndex, Throwable failure) {
        lock.writeLock().lock();
        boolean isRepaired = false;
        try {
            if (!isClosing) {
                LOG.warn(
                        "the store in {} is reopened, since an interrupted read or a full disk has made it fail: {}",
                        directory.store(),
                        Objects.requireNonNullElse(closedChannel.get(), failure).toString());
                closeAfter(failure);
                open();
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

    /** Why the store finds a received checkpoint corrupt. */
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
     * support two stores at once.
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
            open();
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

    void install(SnapshotMetadata snapshot) {
        lock.writeLock().lock();
        try {
            closeStore();
            directory.install(snapshot.index());
            open();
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

    /** From any thread, when the applier has stopped. */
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

    private void closeAfter(Throwable failure) {
        try {
            closeStore();
        } catch (StorageException another) {
            failure.addSuppressed(another);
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
        } catch (Exception | IOError failure) {
            if (!interrupts.mayHaveCaused(failure)) {
                throw new StorageException(describe("close", failure), failure);
            }
            // The log has all that the store has not synced.
            LOG.warn("{}, after an interrupted read", describe("close", failure));
        }
    }

    StorageException isOlder(long markedIndex, String whyNoRepair) {
        return unusable("is at entry " + position.index() + ", but was synced at entry " + markedIndex + ", and "
                + whyNoRepair + ": the store was deleted or is an older copy, or sync() is not durable");
    }

    StorageException unusable(String why) {
        return new StorageException("the store in " + directory.store() + " " + why
                + ". Put the right store back. If it is lost and a majority of the members have theirs, " + wayOut);
    }

    private <T> T call(String what, Callable<T> call) {
        try {
            return call.call();
        } catch (Exception | IOError failure) {
            throw new StorageException(describe(what, failure), failure);
        }
    }

    private String describe(String what, Throwable failure) {
        return "the application's store in " + directory.store() + " failed to " + what + ": " + failure;
    }
}
