package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The data of a stopped member of an application's group, up to the end of its log. The last entries may not be committed. The member can't
 * start while this is open. Its files stay as they are, except that a torn end of the log is cut.
 */
public final class StoppedGroup implements FormerGroup, AutoCloseable {
    private static final long READ_BYTES = 4 << 20;

    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Path directory;
    private final DataDirectory.Identity owner;
    private final String group;
    private final boolean isOnRunningHost;
    private final LogStorage log;
    private final FileSnapshotStorage snapshots;
    private final Optional<SnapshotMetadata> snapshot;
    private final SnapshotMetadata last;

    /**
     * Opens the data directory of a {@code RaftGroup}, or that of one group below the directory of a {@code RaftGroups}.
     *
     * @throws io.balsa.raft.adapter.DataDirectoryException if it is in use, or a key is missing
     * @throws StorageException if it is corrupt or empty
     */
    public StoppedGroup(Path directory, DataDirectory.Identity owner, EncryptionKeys keys) {
        this(directory, owner, keys, Optional.empty());
    }

    /** The same on a running host, whose shared log stays open. */
    public StoppedGroup(
            Path directory, DataDirectory.Identity owner, EncryptionKeys keys, Optional<SharedGroupLogs> ofHost) {
        this.isOnRunningHost = ofHost.isPresent();
        this.directory = directory;
        this.owner = owner;
        this.group = nameOf(directory);
        try {
            DataDirectory opened = open(directory, owner, keys);
            log = group.isEmpty()
                    ? opened.openLog()
                    : opened.openLog(ofHost.orElseGet(() -> openSharedLog(keys)), group);
            closers.push(log::close);
            snapshots = opened.openSnapshots();
            closers.push(snapshots::close);
            snapshot = snapshots.latest().map(SnapshotDescription::metadata);
            last = findLast();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Whether the files of a directory show that it is an application's. That of a {@code RaftGroup} in memory does not. */
    public static boolean hasStoreOrSharedLog(Path directory) {
        return StateKind.usesStore(directory) || !nameOf(directory).isEmpty();
    }

    /** The name of the group on a host of many groups; empty for other directories. */
    public static String nameOf(Path directory) {
        return DirectoryIdentity.peekSharedLog(directory)
                .map(DirectoryIdentity.SharedLog::group)
                .orElse("");
    }

    private DataDirectory open(Path path, DataDirectory.Identity of, EncryptionKeys keys) {
        DataDirectory opened = isOnRunningHost
                ? DataDirectory.openOfGroup(path, of.clusterId(), NodeId.of(of.nodeId()))
                : DataDirectory.openStopped(path, of.clusterId(), NodeId.of(of.nodeId()));
        closers.push(opened::close);
        return opened.useKeysToRead(keys);
    }

    private SharedGroupLogs openSharedLog(EncryptionKeys keys) {
        Path path = GroupLayout.logsOf(directory.toAbsolutePath().normalize().getParent());
        DataDirectory.Identity host = StoppedNode.ownerOf(path)
                .orElseThrow(() ->
                        new StorageException("the log of group '" + group + "' is in " + path + ", which is missing"));
        SharedGroupLogs logs = open(path, host, keys).openSharedLogs();
        closers.push(logs::close);
        return logs;
    }

    /** False also if the member stopped between receiving a snapshot and resetting its log. */
    private boolean logContinuesSnapshot() {
        long index = snapshot.map(SnapshotMetadata::index).orElse(0L);
        if (log.firstIndex() > index + 1 || snapshots.discardedIndex() > Math.max(index, log.lastIndex())) {
            throw new StorageException(directory + " has no intact snapshot that its log continues");
        }
        return log.lastIndex() > index
                && (index < log.firstIndex()
                        || log.termAt(index) == snapshot.orElseThrow().term());
    }

    private SnapshotMetadata findLast() {
        if (logContinuesSnapshot()) {
            LogEntry entry =
                    log.read(log.lastIndex(), log.lastIndex(), READ_BYTES).get(0);
            // The new generation has members of its own.
            return new SnapshotMetadata(
                    entry.index(),
                    entry.term(),
                    entry.timeMillis(),
                    Configuration.of(List.of(NodeId.of(owner.nodeId()))));
        }
        if (StateKind.usesStore(directory) && FormerLog.storeOwner(snapshots).isPresent()) {
            throw new StorageException(directory + " was restored, and has not run since");
        }
        return snapshot.orElseThrow(() -> new StorageException(directory + " has no entries"));
    }

    @Override
    public SnapshotMetadata last() {
        return last;
    }

    @Override
    public Optional<byte[]> catalogEntry() {
        return group.isEmpty()
                ? Optional.empty()
                : GroupFiles.intactEntryIn(
                        directory.toAbsolutePath().normalize().getParent(), group);
    }

    @Override
    public void seed(Path target, SnapshotMetadata first, OutputStream output) throws IOException {
        long snapshotIndex = snapshot.map(SnapshotMetadata::index).orElse(0L);
        String storeOwner = "";
        if (StateKind.usesStore(directory)) {
            storeOwner = GroupLayout.storeOwner(owner.clusterId(), group);
            GroupLayout.storeOf(directory).copyTo(GroupLayout.storeOf(target), snapshotIndex);
        }
        FormerLog.Writer writer;
        try (InputStream state = snapshot.isEmpty()
                ? InputStream.nullInputStream()
                : snapshots.read(snapshots.latest().orElseThrow())) {
            writer = new FormerLog.Writer(output, storeOwner, snapshotIndex, last.index(), state);
        }
        long next = snapshotIndex + 1;
        while (next <= last.index()) {
            for (LogEntry entry : log.read(next, last.index(), READ_BYTES)) {
                writer.add(entry);
                next++;
            }
        }
        writer.finish(first);
    }

    @Override
    public void close() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
