package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.BootstrapPromises;
import io.balsa.raft.internal.storage.metadata.KnownMembersFile;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files of each group in the data directory of a host: its entry in the catalog, and the directory of its replica. Thread-safe. */
public final class GroupFiles {
    private static final Log LOG = Log.of(GroupFiles.class);
    private static final String HEADER = "balsa-catalog 1";
    private static final String ENTRY = ".group";
    private static final String CATALOG = "catalog";
    private static final String FIRST_ENTRY = "first-catalog-entry";
    private static final String ROSTER = "hosts";
    private static final String ROSTER_HEADER = "balsa-hosts 1";
    private static final String RESTORES = "restores";
    private static final String FAILURE = "failure";
    private static final String FAILURE_HEADER = "balsa-failed-restore 1";

    private final Path directory;
    private final Path catalog;
    private final SharedGroupLogs logs;

    /** @throws StorageException if the directory of the catalog can't be created */
    public GroupFiles(Path directory, SharedGroupLogs logs) {
        this.directory = directory;
        this.catalog = directory.resolve(CATALOG);
        this.logs = logs;
        try {
            DurableFiles.createDirectories(catalog);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create", catalog, e);
        }
    }

    /** Whether the host with this data directory knows a group of this name, also one that is elsewhere or was deleted. */
    public static boolean isKnown(Path directory, String group) {
        return Files.exists(entryFile(directory.resolve(CATALOG), group));
    }

    /** The file of a group's entry in the catalog, if it has one. */
    public Optional<Path> entryFileOf(String group) {
        return Optional.of(entryFile(catalog, group)).filter(Files::exists);
    }

    public SharedGroupLogs logs() {
        return logs;
    }

    public Path directoryOf(String group) {
        return GroupLayout.directoryOf(directory, group);
    }

    /** The groups that have a log or a replica's directory, or were just restored. Other directories with such a name, such as an operator's copy, are left alone. */
    public SortedSet<String> withData() {
        SortedSet<String> groups = logs.groups();
        for (String name : namesIn(directory)) {
            GroupLayout.groupOf(name)
                    .filter(group -> !groups.contains(group))
                    .filter(group -> isKnown(directory, group) || isRestored(directoryOf(group)))
                    .ifPresent(group -> groups.add(group));
        }
        return groups;
    }

    /** Its first start gives it a part of the shared log. */
    private static boolean isRestored(Path replica) {
        return StoppedNode.ownerOf(replica).isPresent()
                && StoppedGroup.nameOf(replica).isEmpty();
    }

    static SortedSet<String> namesIn(Path parent) {
        try (Stream<Path> files = Files.list(parent)) {
            return new TreeSet<>(
                    files.map(file -> file.getFileName().toString()).toList());
        } catch (IOException e) {
            throw new StorageException("can't list " + parent + ": " + e.getMessage(), e);
        }
    }

    /** The entries of the catalog, by group. A corrupt one of a group without data here has no bytes, since the other hosts have it too. */
    public Map<String, byte[]> entries() {
        Map<String, byte[]> entries = new TreeMap<>();
        for (String group : groupsIn(catalog)) {
            try {
                entries.put(group, read(entryFile(catalog, group)));
            } catch (StorageException corrupt) {
                if (logs.has(group) || Files.exists(directoryOf(group))) {
                    throw corrupt;
                }
                LOG.warn("{}; this host gets the entry from the others", corrupt.getMessage());
                entries.put(group, new byte[0]);
            }
        }
        for (String group : withData()) {
            Path first = directoryOf(group).resolve(FIRST_ENTRY);
            if (!entries.containsKey(group) && Files.exists(first)) {
                entries.put(group, read(first));
            }
        }
        return entries;
    }

    /** The entries of a host that has lost its shared log; otherwise none. */
    public static List<byte[]> entriesWithoutLog(Path directory) {
        Path logs = GroupLayout.logsOf(directory);
        Path catalog = directory.resolve(CATALOG);
        return Files.exists(catalog)
                        && (Files.notExists(logs.resolve(DataDirectory.LOG)) || RecreatedDirectory.isLost(logs))
                ? groupsIn(catalog).stream()
                        .map(group -> read(entryFile(catalog, group)))
                        .toList()
                : List.of();
    }

    private static Path entryFile(Path parent, String group) {
        return PortableNames.resolve(parent, "", group, ENTRY);
    }

    /** Gives restored data the entry with which its host first starts it. It lies with the data, so that deleting that cancels the restore. */
    public static void saveFirstEntry(Path replica, byte[] entry) {
        write(replica.resolve(FIRST_ENTRY), entry);
    }

    /** Like {@link #entryIn}, where a corrupt entry must not keep the data from being rescued. */
    static Optional<byte[]> intactEntryIn(Path directory, String group) {
        try {
            return entryIn(directory, group);
        } catch (StorageException corrupt) {
            LOG.warn("{}; the copy of group '{}' lacks its properties and hosts", corrupt.getMessage(), group);
            return Optional.empty();
        }
    }

    /** Copies the entry of a group to another directory that is laid out like a host's. */
    static void copyEntry(Path from, Path to, String group) throws IOException {
        Optional<byte[]> entry = intactEntryIn(from, group);
        if (entry.isPresent()) {
            DurableFiles.createDirectories(to.resolve(CATALOG));
            write(entryFile(to.resolve(CATALOG), group), entry.get());
        }
    }

    private static List<String> groupsIn(Path parent) {
        return namesIn(parent).stream()
                .filter(name -> name.endsWith(ENTRY))
                .map(name -> PortableNames.nameOf(name.substring(0, name.length() - ENTRY.length())))
                .toList();
    }

    /** The entry of a group in the data directory of a stopped host. */
    public static Optional<byte[]> entryIn(Path directory, String group) {
        return Optional.of(entryFile(directory.resolve(CATALOG), group))
                .filter(Files::exists)
                .map(GroupFiles::read);
    }

    private static byte[] read(Path file) {
        try {
            return Base64.getDecoder().decode(String.join("", LinesFile.read(file, HEADER)));
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException("can't read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Replaces an entry, atomically and durably. */
    public void save(String group, byte[] entry) {
        try {
            // A host whose files were deleted must still take part in the replacement of the others.
            if (Files.notExists(catalog) && Files.exists(directory)) {
                DurableFiles.createDirectories(catalog);
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create", catalog, e);
        }
        write(entryFile(catalog, group), entry);
    }

    private static void write(Path file, byte[] entry) {
        write(file, HEADER, List.of(Base64.getEncoder().encodeToString(entry)));
    }

    private static void write(Path file, String header, List<String> lines) {
        try {
            LinesFile.write(file, header, lines, Syncer.DISK);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write", file, e);
        }
    }

    /** The lines of the roster in a host's data directory; empty if it has none. */
    public static Optional<List<String>> rosterIn(Path directory) {
        Path file = directory.resolve(ROSTER);
        try {
            return Files.exists(file) ? Optional.of(LinesFile.read(file, ROSTER_HEADER)) : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException("can't read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Replaces the roster, atomically and durably. */
    public void saveRoster(List<String> lines) {
        write(directory.resolve(ROSTER), ROSTER_HEADER, lines);
    }

    /** Where restored data waits until the hosts have given it the name of its group. */
    public static Path restoredIn(Path directory, String group) {
        return GroupLayout.directoryOf(directory.resolve(RESTORES), group);
    }

    /** Leaves the order for the data in {@link #restoredIn}, which must be complete. */
    public static void orderRestore(Path directory, String group, byte[] order) {
        write(entryFile(directory.resolve(RESTORES), group), order);
    }

    /** The orders to restore, by group. */
    public Map<String, byte[]> restores() {
        Path restores = directory.resolve(RESTORES);
        Map<String, byte[]> orders = new TreeMap<>();
        if (Files.exists(restores)) {
            groupsIn(restores).forEach(group -> orders.put(group, read(entryFile(restores, group))));
        }
        return orders;
    }

    static boolean hasRestoreOrders(Path directory) {
        Path restores = directory.resolve(RESTORES);
        return Files.isDirectory(restores) && !groupsIn(restores).isEmpty();
    }

    /** The order to restore a group, in a host's data directory. */
    public static Optional<byte[]> restoreIn(Path directory, String group) {
        return Optional.of(entryFile(directory.resolve(RESTORES), group))
                .filter(Files::exists)
                .map(GroupFiles::read);
    }

    /** Deletes an order, and then its data. */
    public static void discardRestore(Path directory, String group) {
        forgetRestore(directory, group);
        try {
            StoreDirectory.delete(restoredIn(directory, group));
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete", restoredIn(directory, group), e);
        }
    }

    /** Records why a restore has failed, in the directory of its data. Its order must be deleted. */
    public void saveRestoreFailure(String group, List<String> lines) {
        Path restored = restoredIn(directory, group);
        try {
            DurableFiles.createDirectories(restored);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create", restored, e);
        }
        write(restored.resolve(FAILURE), FAILURE_HEADER, lines);
    }

    /** What {@link #saveRestoreFailure} has recorded, by group. */
    public Map<String, List<String>> restoreFailures() {
        Path restores = directory.resolve(RESTORES);
        Map<String, List<String>> failures = new TreeMap<>();
        for (String name : Files.exists(restores) ? namesIn(restores) : List.<String>of()) {
            try {
                List<String> lines = LinesFile.read(restores.resolve(name).resolve(FAILURE), FAILURE_HEADER);
                GroupLayout.groupOf(name).ifPresent(group -> failures.put(group, lines));
            } catch (IOException | IllegalArgumentException none) {
                // It is an order, or data that waits.
            }
        }
        return failures;
    }

    public boolean hasRestored(String group) {
        return Files.exists(restoredIn(directory, group));
    }

    /** Makes the restored data that of the replica, unless it is already. */
    public void useRestored(String group) {
        try {
            if (hasRestored(group)) {
                PlatformFiles.rename(restoredIn(directory, group), directoryOf(group));
                DurableFiles.forceDirectory(directory);
                DurableFiles.forceDirectory(directory.resolve(RESTORES));
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create", directoryOf(group), e);
        }
    }

    /** Deletes an order that has been carried out or cancelled. */
    public void forgetRestore(String group) {
        forgetRestore(directory, group);
    }

    /** The same in the data directory of a stopped host. */
    public static void forgetRestore(Path directory, String group) {
        Path file = entryFile(directory.resolve(RESTORES), group);
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.forceDirectory(file.getParent());
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete", file, e);
        }
    }

    /** Deletes the log and the directory of a replica that has stopped, durably, and frees their space. */
    public void erase(String group) {
        logs.remove(group);
        try {
            StoreDirectory.delete(directoryOf(group));
            Files.deleteIfExists(BootstrapPromises.fileIn(directory, group));
            DurableFiles.forceDirectory(directory);
            Files.deleteIfExists(KnownMembersFile.fileBeside(directory, group));
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete", directoryOf(group), e);
        }
        logs.compact();
    }
}
