package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.adapter.MissingRuntimeFlagsException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.MarkedDirectory;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.EncryptedLogStorage;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.internal.storage.log.LogOptions;
import io.balsa.raft.internal.storage.log.SegmentedLogStorage;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.FileHardStateStorage;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Opens the data directory of a node, and what is in it. The directory is locked until this is closed. The package description lists
 * its files.
 *
 * <p>{@code node.properties} ({@link DirectoryIdentity}) is written last when a directory is formatted. If it exists, a missing log or
 * vote is an error and never a new node. If it is missing, the rest must be empty: it was left by an interrupted format, which is
 * repeated. {@link RecreatedDirectory} first empties or rejects a directory that was deleted while its node ran.
 */
public final class DataDirectory implements MarkedDirectory, AutoCloseable {
    static final String LOG = "log";
    static final String SNAPSHOTS = "snapshots";
    static final String HARD_STATE = "hard-state";
    static final String KNOWN_PEERS = "known-peers";

    private final Path directory;
    private final DirectoryLock lock;
    private final RestartFiles restartFiles;
    private DirectoryIdentity identity;
    private DataEncryption encryption;
    /** Null until the keys are known. */
    private KeyRegister keyRegister;

    private DataDirectory(Path directory, NodeId nodeId, DirectoryLock lock) {
        this.directory = directory;
        this.lock = lock;
        this.restartFiles = new RestartFiles(directory, nodeId);
    }

    /** The node that owns a directory. */
    public record Identity(String clusterId, String nodeId) {}

    /**
     * Opens and locks the directory of a node. A directory that is empty or does not exist is formatted for the node.
     *
     * @param clusterId of the node's cluster, one line that is not blank
     * @throws DataDirectoryException if it is in use, belongs to another node, is damaged, or can't be written
     */
    public static DataDirectory open(Path directory, String clusterId, NodeId nodeId) {
        // The members are unknown here. But under the same id, only a sole voter would get past its peers.
        boolean mayBeAlone = RecreatedDirectory.wasLostBy(directory, nodeId);
        return open(directory, clusterId, nodeId, false, 0, there -> lockForStart(there, mayBeAlone));
    }

    /** Like {@link #open}, for a tool. It rejects a directory that was recreated, and moves nothing in it. */
    public static DataDirectory openStopped(Path directory, String clusterId, NodeId nodeId) {
        return open(directory, clusterId, nodeId, false, 0, DirectoryLock::forNode);
    }

    private static DirectoryLock lockForStart(Path directory, boolean mayBeAlone) {
        DirectoryLock lock = DirectoryLock.forNode(directory);
        try {
            RecreatedDirectory.setAsideNode(directory, mayBeAlone);
            return lock;
        } catch (RuntimeException failure) {
            DurableFiles.closeAfter(failure, lock::close);
            throw failure;
        }
    }

    /**
     * Locks the directories of all groups of a host, until the result is closed.
     *
     * @throws DataDirectoryException if they are in use
     */
    public static AutoCloseable lockGroups(Path host) {
        return DirectoryLock.forGroups(host);
    }

    /** Like {@link #open}, for a directory that the caller has locked with {@link #lockGroups}. It keeps no file open. */
    public static DataDirectory openOfGroup(Path directory, String clusterId, NodeId nodeId) {
        return openOfGroup(directory, clusterId, nodeId, Duration.ZERO);
    }

    /** The same for a group that starts next. A new directory records its election timeout, so the node need not write that file again. */
    public static DataDirectory openOfGroup(Path directory, String clusterId, NodeId nodeId, Duration electionTimeout) {
        return open(directory, clusterId, nodeId, false, electionTimeout.toMillis(), DirectoryLock::forGroup);
    }

    /**
     * Like {@link #open}, but the server may have come back under its name without its earlier data. It must use {@link #nodeId()} as its
     * id.
     */
    public static DataDirectory openByName(Path directory, String clusterId, NodeId name) {
        return openByName(directory, clusterId, name, false);
    }

    /** The same, but it rejects the directory of a sole voter that was deleted while that ran. */
    public static DataDirectory openByName(Path directory, String clusterId, NodeId name, boolean isSoleVoter) {
        return open(directory, clusterId, name, true, 0, there -> lockForStart(there, isSoleVoter));
    }

    private static DataDirectory open(
            Path directory,
            String clusterId,
            NodeId nodeId,
            boolean byName,
            long promiseMillis,
            Function<Path, DirectoryLock> locking) {
        if (clusterId.isBlank()
                || !clusterId.equals(clusterId.strip())
                || clusterId.lines().count() != 1) {
            throw new IllegalArgumentException(
                    "a cluster id is one line without blanks around it, not '" + clusterId + "'");
        }
        Objects.requireNonNull(nodeId, "nodeId");
        DirectoryFailures.requireWritable(directory);
        try {
            DurableFiles.createDirectories(directory);
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
        DataDirectory opened = new DataDirectory(directory, nodeId, locking.apply(directory));
        try {
            if (!Files.exists(DirectoryIdentity.fileIn(directory))) {
                opened.format(clusterId, nodeId, promiseMillis);
            }
            opened.identity =
                    DirectoryIdentity.open(directory, clusterId, nodeId, byName, opened.restartFiles::isLogDeleted);
            opened.checkNothingIsMissing();
            PrivateFiles.warnIfOpenToOthers(directory);
            return opened;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private void format(String clusterId, NodeId nodeId, long promiseMillis) {
        checkHoldsNoData();
        try {
            Files.deleteIfExists(hardStateFile());
            FileHardStateStorage.create(hardStateFile(), promiseMillis);
            SegmentedLogStorage.create(logDirectory());
            DirectoryIdentity.create(directory, clusterId, nodeId);
            DurableFiles.forceDirectory(directory.toAbsolutePath().getParent());
        } catch (IOException | StorageException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /** An interrupted format leaves no term, vote, entry or snapshot. If there are any, node.properties was lost. */
    private void checkHoldsNoData() {
        Path missing = DirectoryIdentity.fileIn(directory);
        try {
            if (SegmentedLogStorage.holdsRecords(logDirectory())) {
                throw DirectoryFailures.damaged(directory, "it has a log, but " + missing + " is missing", null);
            }
            if (Files.exists(hardStateFile())
                    && !FileHardStateStorage.open(hardStateFile()).load().equals(HardState.INITIAL)) {
                throw DirectoryFailures.damaged(
                        directory, "it has a term and vote, but " + missing + " is missing", null);
            }
            Path snapshots = directory.resolve(SNAPSHOTS);
            if (Files.isDirectory(snapshots)
                    && !SnapshotFiles.list(snapshots, "*" + SnapshotFiles.SUFFIX)
                            .isEmpty()) {
                throw DirectoryFailures.damaged(directory, "it has a snapshot, but " + missing + " is missing", null);
            }
        } catch (StorageException e) {
            throw DirectoryFailures.damaged(directory, e.getMessage(), e);
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    private void checkNothingIsMissing() {
        if (!Files.exists(hardStateFile())) {
            throw DirectoryFailures.damaged(
                    directory, "the term and vote are missing, there is no " + hardStateFile(), null);
        }
        if (!Files.isDirectory(logDirectory())) {
            throw DirectoryFailures.damaged(directory, "the log is missing, there is no " + logDirectory(), null);
        }
    }

    private Path hardStateFile() {
        return directory.resolve(HARD_STATE);
    }

    private Path logDirectory() {
        return directory.resolve(LOG);
    }

    /** The directory's path. */
    public Path path() {
        return directory;
    }

    @Override
    public String storeId() {
        return identity.storeId();
    }

    /** The id of the server on this directory; see {@link #openByName}. */
    public NodeId nodeId() {
        return identity.nodeId();
    }

    /**
     * Lets the server come back under its name, as a new member, at its next start. Only for a directory without data, whose server the
     * others refuse because they know another directory by its name.
     *
     * @throws DataDirectoryException if it can't be written
     */
    public void becomeNewDisk() {
        identity.becomeNewDisk();
    }

    @Override
    public Lineage addMark() {
        return identity.addMark();
    }

    /**
     * Marks the directory for a start of its server, durably. Unlike with {@link #addMark}, no number of calls makes an old copy
     * unrecognizable. The caller must call {@link #addMark} about once a minute while the log grows.
     *
     * @throws DataDirectoryException if the mark can't be written, or the current one is corrupt
     */
    public Lineage markStart() {
        return identity.markStart();
    }

    /**
     * Opens the node's term and vote.
     *
     * @throws StorageException if they are missing or damaged
     */
    public FileHardStateStorage openHardState() {
        return FileHardStateStorage.openPrepared(hardStateFile(), restartFiles::recreateDirectories);
    }

    /**
     * Opens the node's log, written as {@link LogStorageKind#SEGMENT}.
     *
     * @throws StorageException if it is missing or damaged
     */
    public LogStorage openLog() {
        return openLog(LogStorageKind.SEGMENT);
    }

    /**
     * Opens the node's log. Each kind reads the logs of all kinds.
     *
     * @throws DataDirectoryException if its log is in {@link SharedGroupLogs}, or the directory holds a shared log
     * @throws StorageException if it is missing or damaged
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that this kind needs
     */
    public LogStorage openLog(LogStorageKind kind) {
        refuseIfOfGroups();
        identity.sharedLog().ifPresent(shared -> {
            throw otherLog("has its log in the shared log with store id " + shared.storeId() + ", as group '"
                    + shared.group() + "'; open it with openLog(SharedGroupLogs, group)");
        });
        return openOwnLog(kind, LogOptions.DEFAULT);
    }

    /**
     * Sets the keys for the log and the snapshots. Call it before these are opened. Otherwise they are not encrypted.
     *
     * @param keys all that the data in the directory needs
     * @return this
     * @throws DataDirectoryException if a key is missing. Nothing was changed then
     */
    public DataDirectory useKeys(EncryptionKeys keys) {
        keyRegister = KeyRegister.open(directory, identity, keys);
        encryption = new DataEncryption(keys, identity.clusterId(), directory);
        return this;
    }

    /** Like {@link #useKeys}, for a node that does not run: if something is written, it needs the key that was used last. */
    public DataDirectory useKeysToRead(EncryptionKeys keys) {
        return useKeys(identity.keyUses().keepingCurrent(keys));
    }

    private void requireKeys() {
        if (keyRegister == null) {
            useKeys(EncryptionKeys.NONE);
        }
    }

    private LogStorage openOwnLog(LogStorageKind kind, LogOptions options) {
        requireKeys();
        boolean isPlain = keyRegister.isPlain();
        SegmentedLogStorage log =
                LogKinds.open(kind, logDirectory(), isPlain ? options : encryptedOptions(options), Syncer.DISK);
        restartFiles.watchLog(log, Optional.of(log.neededFiles()));
        if (isPlain) {
            return log;
        }
        try {
            keyRegister.logOpened(log);
            return new EncryptedLogStorage(log, encryption, options, keyRegister::review);
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    /** Deleted segments are not kept for reuse while they may hold entries that are not encrypted, or need an earlier key. */
    private LogOptions encryptedOptions(LogOptions options) {
        try {
            if (!keyRegister.hasEarlier() || !SegmentedLogStorage.holdsRecords(logDirectory())) {
                return options.ofEncrypted(true);
            }
            SegmentedLogStorage.deleteSpares(logDirectory());
            return options.ofEncrypted(false);
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /**
     * Opens the log of a group in the shared log of its host. From the first time on, the directory can't have a log of its own.
     *
     * @param group its name, without control characters
     * @throws DataDirectoryException if the directory has entries in a log of its own, if its log belongs to another group or is in
     *     another shared log, or if the log there belongs to another data directory or was removed
     * @throws IllegalStateException if it is open already
     * @throws StorageException if the shared log failed
     */
    public LogStorage openLog(SharedGroupLogs logs, String group) {
        requireKeys();
        LogStorage log = openSharedLog(logs, group);
        try {
            keyRegister.logIsElsewhere();
            restartFiles.watchLog(log, Optional.empty());
            return log;
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    private LogStorage openSharedLog(SharedGroupLogs logs, String group) {
        GroupNames.checkPlain(group);
        refuseIfOfGroups();
        Optional<DirectoryIdentity.SharedLog> shared = identity.sharedLog();
        if (shared.isEmpty()) {
            return beginSharedLog(logs, group);
        }
        if (!logs.storeId().equals(shared.get().storeId())) {
            throw otherLog("has its log in the shared log with store id "
                    + shared.get().storeId() + ", not in " + logs.where() + ", whose store id is " + logs.storeId());
        }
        if (!group.equals(shared.get().group())) {
            throw otherLog("is that of group '" + shared.get().group() + "', not of '" + group + "'");
        }
        if (logs.storeIdOf(group).isEmpty()) {
            throw otherLog("has its log in " + logs.where() + ", but that has no log of group '" + group
                    + "': it was removed there, or that directory is an old copy. Discard this directory, and let this server"
                    + " join the group under a new name");
        }
        return logs.of(group, storeId());
    }

    private LogStorage beginSharedLog(SharedGroupLogs logs, String group) {
        refuseIfLogHoldsRecords();
        LogStorage log = logs.of(group, storeId());
        try {
            identity.setSharedLog(new DirectoryIdentity.SharedLog(logs.storeId(), group));
            return log;
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    /** Opens the shared log, written as {@link LogStorageKind#SEGMENT}. */
    public SharedGroupLogs openSharedLogs() {
        return openSharedLogs(LogStorageKind.SEGMENT);
    }

    /**
     * Opens the shared log, and recovers it if it was not closed. This directory is used for nothing else.
     *
     * @param kind how to write it; each kind reads the logs of all kinds
     * @throws DataDirectoryException if the directory is that of a node
     * @throws StorageException if the log is missing or damaged
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that this kind needs
     */
    public SharedGroupLogs openSharedLogs(LogStorageKind kind) {
        LogOptions options = LogOptions.DEFAULT;
        LogStorage log = openForGroups(kind, options);
        return SharedGroupLogs.open(log, directory.toString(), storeId(), options.segmentBytes());
    }

    /** Opens the log that holds the logs of groups. From the first time on, the directory serves no other purpose. */
    LogStorage openForGroups(LogStorageKind kind, LogOptions options) {
        identity.sharedLog().ifPresent(shared -> {
            throw otherLog("is that of group '" + shared.group()
                    + "', and can't hold the logs of all groups; give these a directory of their own");
        });
        if (!identity.isOfGroups()) {
            refuseIfLogHoldsRecords();
            identity.setOfGroups();
        }
        return openOwnLog(kind, options.ofGroups());
    }

    private void refuseIfOfGroups() {
        if (identity.isOfGroups()) {
            throw otherLog("holds the logs of many groups, not that of one node; open it with SharedGroupLogs.open");
        }
    }

    private void refuseIfLogHoldsRecords() {
        try {
            if (SegmentedLogStorage.holdsRecords(logDirectory())) {
                throw otherLog(
                        "has a log of its own in " + logDirectory() + ", which can't be moved into a shared log");
            }
        } catch (IOException e) {
            throw DirectoryFailures.damaged(directory, "cannot read " + logDirectory() + ": " + e, e);
        }
    }

    private DataDirectoryException otherLog(String what) {
        return DirectoryFailures.otherLog(directory, what);
    }

    /**
     * Opens the node's snapshots.
     *
     * @throws StorageException if they can't be read
     */
    public FileSnapshotStorage openSnapshots() {
        requireKeys();
        FileSnapshotStorage snapshots =
                FileSnapshotStorage.open(directory.resolve(SNAPSHOTS), Syncer.DISK, encryption, () -> {
                    restartFiles.noteStore();
                    keyRegister.review();
                });
        restartFiles.watchSnapshots(snapshots);
        return snapshots;
    }

    /**
     * Checks the files that a restart needs. It also creates deleted directories again, so that the node can still vote
     * and write a snapshot for a backup. From any thread that may wait for the disk.
     *
     * @return one that was deleted, moved or replaced
     */
    public Optional<Path> checkFiles() {
        return restartFiles.check();
    }

    /** Names the directory of the host whose shared log this one holds, for {@link #checkFiles}. */
    public void setHost(Path host) {
        restartFiles.setRoot(host);
    }

    /** Tells the directory of a group which one holds its shared log, for {@link #checkFiles}. */
    public void setLogOwner(DataDirectory owner) {
        restartFiles.setLogOwner(owner.restartFiles);
    }

    /**
     * Opens the file that remembers the data directories of the other nodes.
     *
     * @throws StorageException if it is damaged
     */
    public KnownPeers openKnownPeers() {
        return KnownPeers.open(directory.resolve(KNOWN_PEERS));
    }

    /** Unlocks the directory. Close everything that was opened from it first. Closing twice does nothing. */
    @Override
    public void close() {
        restartFiles.close();
        try {
            lock.close();
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }
}
