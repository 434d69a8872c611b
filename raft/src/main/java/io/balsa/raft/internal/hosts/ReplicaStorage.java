package io.balsa.raft.internal.hosts;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.RecreatedDirectory;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.KnownMembersFile;
import io.balsa.raft.port.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens the storage of a host's replicas, and reads their members from it. Thread-safe. */
final class ReplicaStorage {
    private static final Log LOG = Log.of(ReplicaStorage.class);

    private final GroupSettings description;
    private final NodeSettings settings;
    private final HostMonitor monitor;

    /** Empty if everything is kept in memory. */
    private final Optional<GroupFiles> files;

    private final Optional<DataDirectory> logDirectory;

    ReplicaStorage(
            GroupSettings description,
            HostMonitor monitor,
            Optional<GroupFiles> files,
            Optional<DataDirectory> logDirectory) {
        this.description = description;
        this.settings = description.node;
        this.monitor = monitor;
        this.files = files;
        this.logDirectory = logDirectory;
    }

    Optional<Path> directoryOf(String group) {
        return files.map(there -> there.directoryOf(group));
    }

    Optional<StorageException> logFailure() {
        return files.flatMap(there -> there.logs().failure());
    }

    /** Opens the storage of a replica that starts, and watches its files. */
    NodeData.Storage open(
            OpenParts own, String group, CatalogEntry entry, Duration electionTimeout, HostHeartbeats.Replica sleeper) {
        return files.isPresent()
                ? openStorage(
                        own,
                        group,
                        entry.replica().orElseThrow(),
                        electionTimeout,
                        directory -> own.keep("check of the files", watchFiles(group, entry, directory, sleeper)))
                : new NodeMemory().storage();
    }

    /** Opens the storage of a group. If a later part can't be opened, the earlier ones are closed. */
    private NodeData.Storage openStorage(
            OpenParts own, String group, NodeId id, Duration electionTimeout, Consumer<DataDirectory> onOpened) {
        Path path = directoryOf(group).orElseThrow();
        SharedGroupLogs logs = files.orElseThrow().logs();
        if (logs.has(group) && RecreatedDirectory.isLost(path)) {
            throw new StorageException(description.nameOf(group) + " has lost its directory " + path
                    + ". To give up the whole group and free its name, call delete(\"" + group + "\"). To keep it, "
                    + description.wayOut());
        }
        try {
            DataDirectory directory = own.keep(
                            "data directory", DataDirectory.openOfGroup(path, settings.clusterId, id, electionTimeout))
                    .useKeys(settings.encryption);
            onOpened.accept(directory);
            return new NodeData.Storage(
                    own.keep("log", directory.openLog(logs, group)),
                    own.keep("hard state", directory.openHardState()),
                    own.keep("snapshots", directory.openSnapshots()));
        } catch (RuntimeException failure) {
            throw logFailure().isPresent() ? failure : GroupSettings.withRemedy(failure, description.wayOut());
        }
    }

    private AutoCloseable watchFiles(
            String group, CatalogEntry entry, DataDirectory directory, HostHeartbeats.Replica sleeper) {
        directory.setLogOwner(logDirectory.orElseThrow());
        // Without its entry, a replica would restart as that of a group from the member list.
        Optional<Path> entryFile = files.orElseThrow().entryFileOf(group).filter(any -> !entry.usesMemberList());
        return monitor.lostFiles()
                .watchReplica(
                        group,
                        () -> directory.checkFiles().or(() -> entryFile.filter(Files::notExists)),
                        sleeper::disturb);
    }

    RaftNode.Builder describeMembers(
            RaftNode.Builder node, String group, CatalogEntry entry, NodeData.Storage storage) {
        if (entry.usesMemberList()) {
            return settings.describe(node).knownMembers(knownMembers(group));
        }
        // A node with data knows its members, and would warn that they are no longer the initial ones.
        boolean hasData = storage.hardState().load().term() > 0;
        return node.clusterId(settings.clusterId)
                .initialConfiguration(hasData ? Configuration.EMPTY : entry.initialMembers());
    }

    private KnownMembers knownMembers(String group) {
        return settings.dataDirectory()
                .<KnownMembers>map(path -> KnownMembersFile.beside(path, group, settings.clusterId, settings.listed()))
                .orElse(KnownMembers.NONE);
    }

    /** The members as a replica that does not run has stored them. */
    Configuration storedMembers(String group, GroupCatalog catalog) {
        if (directoryOf(group).filter(Files::exists).isEmpty()) {
            return Configuration.EMPTY;
        }
        try (OpenParts own = new OpenParts(description.nameOf(group))) {
            NodeData.Storage storage =
                    openStorage(own, group, catalog.replicaId(group).orElseThrow(), Duration.ZERO, directory -> {});
            List<LogEntry> changes = storage.log().configurations();
            return changes.isEmpty()
                    ? storage.snapshots()
                            .latest()
                            .map(snapshot -> snapshot.metadata().configuration())
                            .or(storage.hardState()::loadFounders)
                            .orElse(Configuration.EMPTY)
                    : Configuration.decode(changes.get(changes.size() - 1).payload());
        } catch (RuntimeException unreadable) {
            // A corrupt group must not be undeletable.
            LOG.warn("{} can't be read before it is erased: {}", description.nameOf(group), unreadable.getMessage());
            return Configuration.EMPTY;
        }
    }
}
