package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.SpareCopies;
import io.balsa.raft.internal.storage.log.LogOptions;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The replicas of a host that restores have replaced. Each is laid out like the data directory of a stopped host with one group, so {@link
 * StoppedGroup} reads it. One thread at a time per group.
 *
 * <p>{@code replaced/group-NAME/latest} is the last one. {@code earlier} is the one before it, except that a replica which took no
 * command or snapshot after its own restore displaces no other. So retrying a restore whose replica never starts keeps the data from before.
 * A command in the log may never have been applied, so {@code earlier} moves on to {@code oldest}, which only a replica that has served
 * displaces. When the disk lacks space and the group serves, all but the last one that has served may be deleted.
 */
public final class ReplacedReplicas {
    private static final Log LOG = Log.of(ReplacedReplicas.class);
    private static final long READ_BYTES = 4 << 20;
    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The empty file that marks a kept replica as {@link Content#USED}. */
    private static final String USED_MARKER = "used";

    /** The empty file in a restored replica's own directory that shows that it has executed a command of the application. */
    private static final String SERVED_MARKER = "served";

    private final Path host;
    private final SharedGroupLogs logs;
    private final EncryptionKeys keys;
    private final DiskSpace space;
    private final LongSupplier nanoTime;
    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();

    /** The sources of the restores in flight. Guarded by this, like the names of the kept replicas. */
    private final List<Path> pinned = new ArrayList<>();

    private record Failure(RuntimeException cause, long atNanos, long backoffNanos) {}

    private enum Content {
        NONE,
        /** It shows no command since its group began. */
        UNUSED,
        /** It has taken a command, or is corrupt and may have. */
        USED
    }

    public ReplacedReplicas(Path host, SharedGroupLogs logs, EncryptionKeys keys) {
        this(host, logs, keys, DiskSpace.of(host), SystemClock.INSTANCE::nanoTime);
    }

    ReplacedReplicas(Path host, SharedGroupLogs logs, EncryptionKeys keys, DiskSpace space, LongSupplier nanoTime) {
        this.host = host;
        this.logs = logs;
        this.keys = keys;
        this.space = space;
        this.nanoTime = nanoTime;
    }

    /**
     * Opens a replaced replica, such as {@code latest}, or a copy of it.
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

    /** Records that the running replica of a group has executed a command of the application. For any thread. */
    public void markServed(String group) {
        Path marker = GroupLayout.directoryOf(host, group).resolve(SERVED_MARKER);
        try {
            if (Files.notExists(marker)) {
                PrivateFiles.create(marker);
                DurableFiles.forceDirectory(marker.getParent());
            }
        } catch (IOException e) {
            LOG.warn("can't create {}; back up group '{}' before you restore it again", marker, group, e);
        }
    }

    /**
     * Copies the log of a stopped replica, and moves its directory, unless it is empty. The move comes last, so this can be repeated after a
     * crash. The caller then erases what is left. After a failure, it rethrows that until a backoff has passed.
     */
    public void add(String group) {
        Failure last = failures.get(group);
        if (last != null && nanoTime.getAsLong() - last.atNanos() < last.backoffNanos()) {
            throw last.cause();
        }
        try {
            setAside(group);
            failures.remove(group);
        } catch (RuntimeException e) {
            long backoff = last == null ? MIN_BACKOFF_NANOS : Math.min(MAX_BACKOFF_NANOS, 2 * last.backoffNanos());
            failures.put(group, new Failure(e, nanoTime.getAsLong(), backoff));
            throw e;
        }
    }

    /** The replicas that {@link #add} has failed to keep, with the remedy. For any thread. */
    public List<String> problems(NodeId self) {
        return failures.entrySet().stream()
                .map(failed -> "host " + self + " can't set aside its replaced replica of group '" + failed.getKey()
                        + "', and keeps trying: " + failed.getValue().cause().getMessage()
                        + ". Remove the cause, or give up that data by deleting "
                        + GroupLayout.directoryOf(host, failed.getKey()))
                .toList();
    }

    /** Throws a {@link DiskFullException} unless there is space to {@link #add} a stopped replica. */
    public void checkSpace(String group) {
        if (hasReplica(group)) {
            try (LogStorage log = logs.of(group, logs.storeIdOf(group).orElseThrow())) {
                space.release(claimSpace(log));
            }
        }
    }

    /** What to append to the message of a failure on a host: empty unless space lacks, and replaced replicas take some. */
    public static String remedyFor(Throwable failure, Path host) {
        return DiskSpace.isShortage(failure)
                        || String.valueOf(failure.getMessage()).contains("disk full")
                ? remedyIn(host)
                : "";
    }

    private static String remedyIn(Path host) {
        long bytes = DiskSpace.sizeOf(host.resolve("replaced"));
        return bytes == 0
                ? ""
                : ". Earlier restores keep " + bytes + " bytes in replaced/ of " + host
                        + "; move or delete the copies that you no longer need";
    }

    /** Keeps the source of a restore from giving way, until the result is run. For any thread. */
    public synchronized Runnable pin(Path source) throws IOException {
        Path real = source.toRealPath();
        pinned.add(real);
        return () -> {
            synchronized (this) {
                pinned.remove(real);
            }
        };
    }

    /**
     * The replaced replicas of a group, as far as they may give way.
     *
     * @param serves whether the live group does; asked only if space lacks
     */
    public SpareCopies spareOf(String group, BooleanSupplier serves) {
        return new SpareCopies() {
            @Override
            public boolean free(long usableBytes) {
                return space.usableBytes().getAsLong() < usableBytes
                        && has(group)
                        && serves.getAsBoolean()
                        && deleteSpare(group, usableBytes);
            }

            @Override
            public String remedy() {
                return remedyIn(host);
            }
        };
    }

    /** Lets {@linkplain #spareOf spare copies} give way to a restore from this file or directory. For any thread. */
    public void makeSpace(String group, Path source, BooleanSupplier serves) {
        long bytes = Files.isDirectory(source)
                ? restoredBytesOf(source)
                : source.toFile().length();
        spareOf(group, serves).free(space.neededFor(bytes + LogOptions.DEFAULT.allocationBytes()));
    }

    /** A restore copies a replica's store, but not the checkpoints beside it. */
    private static long restoredBytesOf(Path source) {
        File[] kept = source.toFile()
                .listFiles((parent, name) -> GroupLayout.groupOf(name).isPresent());
        Path store = GroupLayout.storeOf(kept == null || kept.length == 0 ? source : kept[0].toPath())
                .store();
        return DiskSpace.sizeOf(source) - DiskSpace.sizeOf(store.getParent()) + DiskSpace.sizeOf(store);
    }

    private synchronized boolean deleteSpare(String group, long usableBytes) {
        Path discarded = directoryOf(group).resolve("discarded");
        boolean hasDeleted = Files.exists(discarded);
        try {
            StoreDirectory.delete(discarded);
            List<Path> spare = findSpare(group);
            long spareBytes = diskUsageOf(spare);
            for (Path copy : spare) {
                long missingBytes = usableBytes - space.usableBytes().getAsLong();
                if (missingBytes <= 0 || missingBytes > spareBytes) {
                    break;
                }
                LOG.info(
                        "group '{}' serves and lacks {} bytes of disk space, so its replaced copy {} is deleted",
                        group,
                        missingBytes,
                        copy);
                // Renamed first, so that a crash leaves no half of a replica to restore.
                moveOver(copy, discarded);
                StoreDirectory.delete(discarded);
                hasDeleted = true;
            }
        } catch (IOException e) {
            LOG.warn("can't free space in {}", directoryOf(group), e);
        }
        return hasDeleted;
    }

    /** Counts a file once, although a store's checkpoints may have hard links to it. */
    private static long diskUsageOf(List<Path> copies) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        for (Path copy : copies) {
            for (Map.Entry<Path, Long> file : DiskSpace.fileSizes(copy).entrySet()) {
                sizes.put(PlatformFiles.identityOf(file.getKey()), file.getValue());
            }
        }
        return sizes.values().stream().mapToLong(size -> size).sum();
    }

    /** Oldest first. If none is marked as served, the oldest stays: only restored replicas get that marker. */
    private List<Path> findSpare(String group) throws IOException {
        List<Path> copies = Stream.of("oldest", "earlier", "latest")
                .map(directoryOf(group).toRealPath()::resolve)
                .filter(copy -> Files.exists(GroupLayout.directoryOf(copy, group)))
                .toList();
        Optional<Path> lastServed = copies.stream().reduce((older, newer) -> hasServed(newer, group) ? newer : older);
        return copies.stream()
                .filter(copy -> !lastServed.equals(Optional.of(copy))
                        && pinned.stream().noneMatch(source -> source.startsWith(copy)))
                .toList();
    }

    private static boolean hasServed(Path copy, String group) {
        return Files.exists(GroupLayout.directoryOf(copy, group).resolve(SERVED_MARKER));
    }

    private boolean hasReplica(String group) {
        return Files.exists(GroupLayout.directoryOf(host, group)) && logs.has(group);
    }

    /** Returns the bytes to release. */
    private long claimSpace(LogStorage log) {
        long[] bytes = {LogOptions.DEFAULT.allocationBytes()};
        read(log, entries -> entries.forEach(entry -> bytes[0] += entry.sizeInBytes()));
        try {
            space.claim(bytes[0]);
            return bytes[0];
        } catch (IOException full) {
            throw new DiskFullException("not enough disk space to keep the replica's log of " + bytes[0]
                    + " bytes; free twice that much on the disk of " + host + remedyIn(host));
        }
    }

    private void setAside(String group) {
        if (!hasReplica(group)) {
            return;
        }
        Path replica = GroupLayout.directoryOf(host, group);
        Path latest = directoryOf(group).resolve("latest");
        Path kept = GroupLayout.directoryOf(latest, group);
        try (LogStorage log = logs.of(group, logs.storeIdOf(group).orElseThrow())) {
            Content content = contentOf(replica, log);
            if (content == Content.NONE) {
                return;
            }
            deleteIfPartial(latest, kept);
            long claimed = claimSpace(log);
            try {
                vacate(group, latest, kept);
                copy(log, group, GroupLayout.logsOf(latest));
                GroupFiles.copyEntry(host, latest, group);
                if (content == Content.USED) {
                    PrivateFiles.create(latest.resolve(USED_MARKER));
                    DurableFiles.forceDirectory(latest);
                }
                PlatformFiles.rename(replica, kept);
            } finally {
                space.release(claimed);
                deleteIfPartial(latest, kept);
            }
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

    private static void deleteIfPartial(Path latest, Path kept) throws IOException {
        if (Files.notExists(kept)) {
            StoreDirectory.delete(latest);
        }
    }

    private synchronized void vacate(String group, Path latest, Path kept) throws IOException {
        Path earlier = latest.resolveSibling("earlier");
        if (Files.exists(kept) && (Files.exists(latest.resolve(USED_MARKER)) || !Files.exists(earlier))) {
            Path oldest = latest.resolveSibling("oldest");
            if (hasServed(earlier, group) || (Files.exists(earlier) && !Files.exists(oldest))) {
                moveOver(earlier, oldest);
            }
            moveOver(latest, earlier);
        }
        StoreDirectory.delete(latest);
    }

    private static void moveOver(Path source, Path target) throws IOException {
        StoreDirectory.delete(target);
        PlatformFiles.rename(source, target);
        DurableFiles.forceDirectory(target.getParent());
    }

    private Content contentOf(Path replica, LogStorage log) {
        boolean[] hasCommand = {false};
        boolean isIntact = read(
                log, entries -> hasCommand[0] |= entries.stream().anyMatch(entry -> entry.type() == EntryType.COMMAND));
        Optional<DataDirectory.Identity> owner = StoppedNode.ownerOf(replica);
        if (hasCommand[0] || !isIntact || owner.isEmpty()) {
            return Content.USED;
        }
        try (DataDirectory directory = DataDirectory.openOfGroup(
                        replica, owner.get().clusterId(), NodeId.of(owner.get().nodeId()));
                FileSnapshotStorage snapshots = directory.useKeysToRead(keys).openSnapshots()) {
            if (snapshots.latest().isEmpty()) {
                if (log.firstIndex() > 1) {
                    // Its snapshot is lost.
                    return Content.USED;
                }
                return log.lastIndex() == 0 ? Content.NONE : Content.UNUSED;
            }
            try (BufferedInputStream state =
                    new BufferedInputStream(snapshots.read(snapshots.latest().orElseThrow()))) {
                return FormerLog.ownerAt(state).isPresent() ? Content.UNUSED : Content.USED;
            }
        } catch (IOException | StorageException | DataDirectoryException corrupt) {
            // That may be the reason for the restore.
            return Content.USED;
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
                SharedGroupLogs shared = directory.useKeys(keys).openSharedLogs();
                LogStorage copy = shared.of(group, logs.storeIdOf(group).orElseThrow())) {
            copy.reset(log.firstIndex());
            read(log, entries -> {
                copy.append(entries);
                copy.sync();
            });
        }
    }

    /** Stops at a corrupt entry, which must not hold up the restore, and then returns false. */
    private static boolean read(LogStorage log, Consumer<List<LogEntry>> reader) {
        for (long next = log.firstIndex(); next <= log.lastIndex(); ) {
            List<LogEntry> entries;
            try {
                entries = log.read(next, log.lastIndex(), READ_BYTES);
            } catch (StorageException corrupt) {
                LOG.warn("a replaced replica loses its entries from {} on: {}", next, corrupt.getMessage());
                return false;
            }
            reader.accept(entries);
            next += entries.size();
        }
        return true;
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
