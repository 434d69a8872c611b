package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.port.StorageException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The logs of many groups in one log on disk, so that one sync covers the entries of all groups. It has a data directory of
 * its own. Each group also has one, for its vote and snapshots, and opens its log with {@code
 * DataDirectory.openLog(SharedGroupLogs, String)}. Thread-safe.
 *
 * <p>Its size on disk is limited to twice the size of the groups' logs and a few segments ({@link JournalCompaction}).
 * Opening it reads all of it once.
 *
 * <p>After a failed write or sync, each method that writes throws {@link StorageException}, for all groups.
 */
public final class SharedGroupLogs implements GroupLogs, AutoCloseable {
    private static final int READ_BYTES = 1 << 20;

    /** Under load there is always more to do, and the syncs take it over. */
    private static final int MAX_COMPACTION_STEPS = 1024;

    private final String where;
    private final String storeId;
    private final Journal journal;
    private final boolean encrypts;
    private final JournalCompaction compaction;
    private final Map<String, GroupState> groups = new ConcurrentHashMap<>();
    private final AtomicInteger lastNumber = new AtomicInteger();
    /** The names of the logs that are open, being opened or being removed. */
    private final Set<String> open = ConcurrentHashMap.newKeySet();

    private SharedGroupLogs(LogStorage log, String where, String storeId, int segmentBytes) {
        this.where = where;
        this.storeId = storeId;
        JournalSize size = new JournalSize(segmentBytes);
        JournalScan scan = new JournalScan();
        Collection<JournalScan.Found> found = read(log, scan, size);
        lastNumber.set(scan.lastNumber());
        journal = new Journal(log, where, size);
        encrypts = log.encrypts();
        compaction = new JournalCompaction(journal, groups.values(), lastNumber::incrementAndGet, segmentBytes);
        compaction.onRemoved(scan.removedAt());
        for (JournalScan.Found each : found) {
            groups.put(
                    each.name(),
                    new GroupState(
                            journal,
                            each.name(),
                            each.storeId(),
                            each.number(),
                            each.index(),
                            each.factsAt(),
                            each.lastAt(),
                            compaction::onFreed));
        }
        // Write this before the journal can be truncated behind the beginnings of these copies.
        scan.unfinishedCopies().forEach(copy -> journal.append(GroupRecord.encode(new GroupRecord.Remove(copy))));
    }

    private Collection<JournalScan.Found> read(LogStorage log, JournalScan scan, JournalSize size) {
        long next = log.firstIndex();
        try {
            while (next <= log.lastIndex()) {
                for (LogEntry entry : log.read(next, log.lastIndex(), READ_BYTES)) {
                    scan.take(entry);
                    size.append(next, Journal.lengthOf(entry.payload().length));
                    next++;
                }
            }
            return scan.groups();
        } catch (DamagedRecordException e) {
            String place = next > log.lastIndex() ? "" : "entry " + next + ": ";
            throw new StorageException("damaged shared log in " + where + ": " + place + e.getMessage(), e);
        }
    }

    /**
     * Opens the shared log in a log.
     *
     * @param log closed by this, also if opening fails
     * @param where the path, for messages
     * @param segmentBytes the size of the log's segments
     */
    public static SharedGroupLogs open(LogStorage log, String where, String storeId, int segmentBytes) {
        try {
            return new SharedGroupLogs(log, where, storeId, segmentBytes);
        } catch (RuntimeException | Error e) {
            try {
                log.close();
            } catch (StorageException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** The path, for messages. */
    public String where() {
        return where;
    }

    /** The store id of its data directory. */
    public String storeId() {
        return storeId;
    }

    /** The failed write or sync after which no group can write. Does not block. */
    public Optional<StorageException> failure() {
        return journal.failure();
    }

    /** The names of the groups whose logs are here. */
    public SortedSet<String> groups() {
        return new TreeSet<>(groups.keySet());
    }

    /** Whether the log of a group is here. */
    public boolean has(String group) {
        return groups.containsKey(group);
    }

    /** The store id of a group's data directory. Empty if this log has no such group. */
    public Optional<String> storeIdOf(String group) {
        return Optional.ofNullable(groups.get(group)).map(GroupState::storeId);
    }

    /**
     * Opens the log of a group, or creates it. All its entries are durable when this returns.
     *
     * @param groupStoreId the store id of the group's data directory
     * @throws DataDirectoryException if the log belongs to another data directory
     * @throws IllegalStateException if it is open already
     */
    public LogStorage of(String group, String groupStoreId) {
        GroupNames.check(group);
        journal.checkUsable();
        if (!open.add(group)) {
            throw new IllegalStateException("the log of group '" + group + "' is open already; close that one first");
        }
        boolean isOpen = false;
        try {
            LogStorage opened = opened(group, groupStoreId);
            isOpen = true;
            return opened;
        } finally {
            if (!isOpen) {
                open.remove(group);
            }
        }
    }

    private LogStorage opened(String group, String groupStoreId) {
        if (!groups.containsKey(group)) {
            // With the disk lock, so that compaction does not delete the first record of a group that is not in the map
            // yet.
            journal.atDisk(() -> groups.put(
                    group,
                    GroupState.begin(journal, group, groupStoreId, lastNumber.incrementAndGet(), compaction::onFreed)));
        }
        GroupState state = groups.get(group);
        if (!state.storeId().equals(groupStoreId)) {
            throw new DataDirectoryException(
                    Reason.OTHER_LOG,
                    "the log of group '" + group + "' in " + where + " belongs to the data directory with store id "
                            + state.storeId() + ", not to the one with store id " + groupStoreId
                            + ": this directory lacks the votes that belong to the log. If the other directory is lost, remove this"
                            + " member from that group, and add it again; with a RaftHost, first call SharedGroupLogs.remove");
        }
        // A log that was just opened must be durable, since the node counts its entries as stored.
        if (journal.durableIndex() < state.lastAt()) {
            GroupLog.shielded(() -> journal.sync(state.lastAt()));
        }
        return new GroupLog(this, state);
    }

    void closed(GroupState state) {
        open.remove(state.name());
    }

    /**
     * Deletes the log of a group that this host has left. Does nothing if there is no such log. The deletion is durable when
     * this returns. The group's data directory can't be used any more.
     *
     * @throws IllegalStateException if the log is open
     */
    public void remove(String group) {
        journal.checkUsable();
        if (!open.add(group)) {
            throw new IllegalStateException("the log of group '" + group + "' is open; close it first");
        }
        try {
            GroupState removed = groups.get(group);
            if (removed != null) {
                journal.atDisk(() -> {
                    removed.remove();
                    groups.remove(group);
                    compaction.onRemoved(removed.lastAt());
                    journal.syncAll();
                });
            }
        } finally {
            open.remove(group);
        }
    }

    /** Frees the space of removed logs now, since a host without traffic has no idle turns. Syncs go on between its steps. */
    public void compact() {
        // One at a time, so that the callers that have waited share one purge.
        synchronized (compaction) {
            journal.atDisk(() -> compaction.purge(0));
            // A purge of large logs is left to purgeSome, which lets the syncs in between.
            for (int step = 0;
                    step < MAX_COMPACTION_STEPS && compaction.isDue() && !compaction.isInLongPurge();
                    step++) {
                journal.atDisk(compaction::step);
            }
        }
    }

    /**
     * Takes one step toward deleting the records of removed logs, where {@link #compact} had too much to copy. Call it periodically.
     *
     * @param budgetBytes how much it may copy per call, on average
     */
    public void purgeSome(long budgetBytes) {
        if (journal.isUsable() && compaction.hasRemovedRecords()) {
            journal.atDiskIfFree(() -> {
                compaction.purge(budgetBytes);
                compaction.step();
            });
        }
    }

    @Override
    public void sync() {
        sync(journal.lastIndex());
    }

    void sync(long upTo) {
        journal.sync(upTo);
        if (compaction.isOverdue()) {
            journal.atDiskIfFree(compaction::step);
        }
    }

    @Override
    public boolean hasIdleWork() {
        return journal.isUsable()
                && (journal.hasIdleWork() || journal.durableIndex() < journal.lastIndex() || compaction.isDue());
    }

    @Override
    public void idle() {
        if (hasIdleWork()) {
            journal.atDiskIfFree(this::doIdleWork);
        }
    }

    private void doIdleWork() {
        if (journal.durableIndex() < journal.lastIndex()) {
            journal.syncAll();
        }
        journal.idle();
        if (compaction.isDue()) {
            compaction.step();
        }
    }

    /** See {@link LogStorage#encrypts}. */
    boolean encrypts() {
        return encrypts;
    }

    /**
     * Closes the files. Close the nodes first: logs that are still open can't be written to any more. Closing twice does
     * nothing.
     */
    @Override
    public void close() {
        journal.close();
    }
}
