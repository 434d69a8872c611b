package io.balsa.raft.storage;

import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files of each group in the data directory of a host: its entry in the catalog, and the directory of its replica. Thread-safe. */
public final class GroupFiles {
    private static final String HEADER = "balsa-catalog 1";
    private static final String ENTRY = ".group";
    private static final String CATALOG = "catalog";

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
        return Files.exists(directory.resolve(CATALOG).resolve(group + ENTRY));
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

    private static SortedSet<String> namesIn(Path parent) {
        try (Stream<Path> files = Files.list(parent)) {
            return new TreeSet<>(
                    files.map(file -> file.getFileName().toString()).toList());
        } catch (IOException e) {
            throw new StorageException("can't list " + parent + ": " + e.getMessage(), e);
        }
    }

    /** The entries of the catalog, by group. */
    public Map<String, byte[]> entries() {
        Map<String, byte[]> entries = new TreeMap<>();
        for (String name : namesIn(catalog)) {
            if (name.endsWith(ENTRY)) {
                entries.put(name.substring(0, name.length() - ENTRY.length()), read(catalog.resolve(name)));
            }
        }
        return entries;
    }

    private static byte[] read(Path file) {
        try {
            return Base64.getDecoder().decode(String.join("", LinesFile.read(file, HEADER)));
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException(
                    "can't read " + file + ": " + e.getMessage()
                            + "; if it stays unreadable, move this host's replicas to another host",
                    e);
        }
    }

    /** Replaces an entry, atomically and durably. */
    public void save(String group, byte[] entry) {
        Path file = catalog.resolve(group + ENTRY);
        try {
            LinesFile.write(file, HEADER, List.of(Base64.getEncoder().encodeToString(entry)), Syncer.DISK);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write", file, e);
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
