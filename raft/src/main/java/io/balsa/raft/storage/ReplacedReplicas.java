package io.balsa.raft.storage;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.LogStorage;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The replicas of a host that restores have replaced. Each is laid out like the data directory of a stopped host with one group, so {@link
 * StoppedGroup} reads it. One thread at a time per group.
 *
 * <p>{@code replaced/group-NAME/latest} is the last one. If that took no command or snapshot after its own restore, it may never have served, so {@code
 * earlier} keeps the last one that did. A failed restore can therefore be retried any number of times.
 */
public final class ReplacedReplicas {
    private static final Log LOG = Log.of(ReplacedReplicas.class);
    private static final long READ_BYTES = 4 << 20;

    private final Path host;
    private final SharedGroupLogs logs;
    private final EncryptionKeys keys;

    private enum Content {
        NONE,
        /** It shows no command since its group began. */
        UNUSED,
        USED
    }

    public ReplacedReplicas(Path host, SharedGroupLogs logs, EncryptionKeys keys) {
        this.host = host;
        this.logs = logs;
        this.keys = keys;
    }

    /**
     * Opens {@code latest} or {@code earlier}, or a copy of it.
     *
     * @throws IllegalArgumentException if the directory is neither
     */
    public static StoppedGroup open(Path kept, EncryptionKeys keys) throws IOException {
        List<Path> groups = SnapshotFiles.list(kept, "group-*");
        Optional<DataDirectory.Identity> owner =
                groups.size() == 1 ? StoppedNode.ownerOf(groups.get(0)) : Optional.empty();
        if (owner.isEmpty()) {
            throw new IllegalArgumentException(
                    kept + " is neither a backup nor a replaced replica, such as replaced/group-NAME/latest");
        }
        return new StoppedGroup(groups.get(0), owner.get(), keys);
    }

    private Path directoryOf(String group) {
        return GroupLayout.directoryOf(host.resolve("replaced"), group);
    }

    public boolean has(String group) {
        return Files.exists(directoryOf(group));
    }

    /**
     * Copies the log of a stopped replica, and moves its directory, unless it is empty. The move comes last, so this can be repeated after a
     * crash. The caller then erases what is left.
     */
    public void add(String group) {
        Path replica = GroupLayout.directoryOf(host, group);
        if (!Files.exists(replica) || !logs.has(group)) {
            return;
        }
        Path latest = directoryOf(group).resolve("latest");
        try (LogStorage log = logs.of(group, logs.storeIdOf(group).orElseThrow())) {
            Content content = contentOf(replica, log);
            if (content == Content.NONE) {
                return;
            }
            vacate(latest, group, content);
            copy(log, group, GroupLayout.logsOf(latest));
            Files.move(replica, GroupLayout.directoryOf(latest, group), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.forceDirectory(latest);
            DurableFiles.forceDirectory(host);
            LOG.info(
                    "a restore replaces group '{}'; its data up to entry {} stays in {}",
                    group,
                    log.lastIndex(),
                    latest);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create", latest, e);
        }
    }

    private void vacate(Path latest, String group, Content next) throws IOException {
        Path earlier = latest.resolveSibling("earlier");
        if (next == Content.USED) {
            StoreDirectory.delete(earlier);
        } else if (!Files.exists(earlier) && Files.exists(GroupLayout.directoryOf(latest, group))) {
            Files.move(latest, earlier, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.forceDirectory(latest.getParent());
        }
        StoreDirectory.delete(latest);
    }

    private Content contentOf(Path replica, LogStorage log) {
        boolean[] hasCommand = {false};
        read(log, entries -> hasCommand[0] |= entries.stream().anyMatch(entry -> entry.type() == EntryType.COMMAND));
        Optional<DataDirectory.Identity> owner = StoppedNode.ownerOf(replica);
        if (owner.isEmpty()) {
            return Content.UNUSED;
        }
        try (DataDirectory directory = DataDirectory.openOfGroup(
                        replica, owner.get().clusterId(), NodeId.of(owner.get().nodeId()));
                FileSnapshotStorage snapshots = directory.useKeysToRead(keys).openSnapshots()) {
            if (hasCommand[0]) {
                return Content.USED;
            } else if (snapshots.latest().isEmpty()) {
                return log.lastIndex() == 0 ? Content.NONE : Content.UNUSED;
            }
            try (BufferedInputStream state =
                    new BufferedInputStream(snapshots.read(snapshots.latest().orElseThrow()))) {
                return FormerLog.ownerAt(state).isPresent() ? Content.UNUSED : Content.USED;
            }
        } catch (IOException | StorageException | DataDirectoryException corrupt) {
            // That may be the reason for the restore.
            return Content.UNUSED;
        }
    }

    /** The copy has the store ID of the host's log, which the replica's directory names. */
    private void copy(LogStorage log, String group, Path target) throws IOException {
        DataDirectory.Identity owner = StoppedNode.ownerOf(GroupLayout.logsOf(host))
                .orElseThrow(() -> new IOException("can't read the owner of " + GroupLayout.logsOf(host)));
        NodeId id = NodeId.of(owner.nodeId());
        DataDirectory.open(target, owner.clusterId(), id).close();
        DirectoryIdentity.create(
                target, owner.clusterId(), id, KeyUses.of(keys), HexFormat.of().parseHex(logs.storeId()));
        try (DataDirectory directory = DataDirectory.open(target, owner.clusterId(), id);
                SharedGroupLogs shared = SharedGroupLogs.open(directory.useKeys(keys));
                LogStorage copy = shared.of(group, logs.storeIdOf(group).orElseThrow())) {
            copy.reset(log.firstIndex());
            read(log, entries -> {
                copy.append(entries);
                copy.sync();
            });
        }
    }

    /** Stops at a corrupt entry, which must not hold up the restore. */
    private static void read(LogStorage log, Consumer<List<LogEntry>> reader) {
        for (long next = log.firstIndex(); next <= log.lastIndex(); ) {
            List<LogEntry> entries;
            try {
                entries = log.read(next, log.lastIndex(), READ_BYTES);
            } catch (StorageException corrupt) {
                LOG.warn("a replaced replica loses its entries from {} on: {}", next, corrupt.getMessage());
                return;
            }
            reader.accept(entries);
            next += entries.size();
        }
    }

    /** Deletes those of a group, durably. */
    public void erase(String group) {
        try {
            StoreDirectory.delete(directoryOf(group));
            DurableFiles.forceDirectory(directoryOf(group).getParent());
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete", directoryOf(group), e);
        }
    }
}
