package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records, per group, the hosts to which this one has agreed to bootstrap it. They may be running the group since, so the record must outlast
 * a restart with another member list. Thread-safe.
 */
public final class BootstrapPromises {
    private static final String HEADER = "balsa-bootstrap 1";

    private final Optional<Path> directory;
    private final Map<String, SortedSet<NodeId>> promises = new HashMap<>();

    /** @param directory the data directory of the host; empty to keep the records in memory */
    public BootstrapPromises(Optional<Path> directory) {
        this.directory = directory;
    }

    /**
     * The hosts that have this one's promise for a group.
     *
     * @throws StorageException if the record can't be read
     */
    public synchronized SortedSet<NodeId> of(String group) {
        return new TreeSet<>(promises.computeIfAbsent(group, this::read));
    }

    private SortedSet<NodeId> read(String group) {
        SortedSet<NodeId> hosts = new TreeSet<>();
        Optional<Path> file = fileOf(group).filter(Files::exists);
        try {
            if (file.isPresent()) {
                LinesFile.read(file.get(), HEADER).forEach(line -> hosts.add(NodeId.of(line)));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException(
                    "can't read " + file.get() + ": " + e.getMessage() + "; if no other host has group '" + group
                            + "' with other members, delete that file",
                    e);
        }
        return hosts;
    }

    /**
     * Records a promise durably.
     *
     * @throws StorageException if that fails
     */
    public synchronized void add(String group, NodeId host) {
        SortedSet<NodeId> hosts = of(group);
        if (!hosts.add(host)) {
            return;
        }
        Optional<Path> file = fileOf(group);
        try {
            if (file.isPresent()) {
                LinesFile.write(
                        file.get(), HEADER, hosts.stream().map(NodeId::value).toList(), Syncer.DISK);
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write", file.get(), e);
        }
        promises.put(group, hosts);
    }

    /** The file with the record of a group; empty for records in memory. */
    public Optional<Path> fileOf(String group) {
        return directory.map(path -> fileIn(path, group));
    }

    public static Path fileIn(Path directory, String group) {
        return PortableNames.resolve(directory, "bootstrap-", group, ".hosts");
    }
}
