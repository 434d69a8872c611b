package io.balsa.server.command.backups;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.hosts.catalog.Roster;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.GenerationStart;
import io.balsa.raft.internal.storage.backup.GroupBackup;
import io.balsa.raft.internal.storage.backup.ImportedStore;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.directory.FormerGroup;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.ReplacedReplicas;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterOrGroup;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.storage.StoppedNodeData;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Creates the first node of a new cluster, which begins with the state of a former one. Other nodes join it later.
 *
 * <p>The new cluster has another id, so the nodes of the former one are refused. Its log begins at an index that no client of the former
 * cluster can know, since fencing tokens, revisions and session ids are log indexes.
 */
final class NewCluster {
    static final String REPLACE = "With --group: keep the name and the cluster ID. At its next start, this host opens "
            + "the data, and then replaces that group on all hosts. They keep its former data in replaced/.";

    private final Path file;
    private final ServerConfig config;

    /** Empty unless the node is a host of many groups. */
    private final String group;

    /** Whether the data takes the place of a group that the hosts may still have. */
    private boolean replaces;

    /**
     * @param file the configuration of the first node
     * @param group the value of {@code --group}, or null
     */
    NewCluster(Path file, String group) {
        this.file = file;
        this.group = group == null ? "" : ClusterOrGroup.checkedName(group);
        this.config = ServerConfig.read(file);
    }

    /** Takes the value of {@code --replace}. */
    NewCluster replacing(boolean isOrdered) {
        if (isOrdered && group.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--replace needs --group");
        }
        replaces = isOrdered;
        return this;
    }

    /** The ID of the first member. On a host that was replaced, it is not the host's name. */
    private NodeId member() {
        return group.isEmpty()
                ? config.nodeId()
                : GroupFiles.rosterIn(config.dataDirectory())
                        .map(lines -> Roster.decode(lines).idOf(config.nodeId()))
                        .orElse(config.nodeId());
    }

    /** Whether the data waits beside the host's groups, until the hosts have given it its name. */
    private boolean isStaged() {
        return replaces || !member().equals(config.nodeId());
    }

    ServerConfig config() {
        return config;
    }

    /** The data directory that is created. */
    Path directory() {
        if (isStaged()) {
            return GroupFiles.restoredIn(config.dataDirectory(), group);
        }
        return group.isEmpty() ? config.dataDirectory() : GroupLayout.directoryOf(config.dataDirectory(), group);
    }

    /**
     * Checks the configuration against the former cluster.
     *
     * @param formerClusterId empty for an import
     * @param formerGroup empty unless the data is from a host of many groups
     * @throws CommandFailure if the new cluster would not be a new one
     */
    void require(String formerClusterId, String formerGroup) {
        if (group.isEmpty() && !formerGroup.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "this is the data of group '" + formerGroup + "' of a RaftGroups; name the new group with --group");
        }
        if (config.join()) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    file + ": cluster.join is true, but this is the first node of a new cluster; remove the key");
        }
        if (config.clusterId().equals(formerClusterId) && group.equals(formerGroup) && !replaces) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    file + ": cluster.id is '" + formerClusterId
                            + "', which is the id of the former cluster; choose a new one," + " such as '"
                            + formerClusterId + "-2', so that nodes of the former cluster can't connect"
                            + (group.isEmpty() ? "" : "; or give the group a new name with --group, or add --replace"));
        }
        if (!group.isEmpty()) {
            requireHost(!formerClusterId.isEmpty());
        }
        try {
            // Staged data without an order is left from a restore that has failed.
            if (!isStaged()
                    || GroupFiles.restoreIn(config.dataDirectory(), group).isPresent()) {
                DirectoryOfNewCluster.requireEmpty(directory());
            }
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        }
    }

    /** Rejects a source among the data of a failed restore, which the new data replaces. */
    void requireOutside(Path source) {
        Path staged = GroupFiles.restoredIn(config.dataDirectory(), group)
                .toAbsolutePath()
                .normalize();
        if (!group.isEmpty() && source.toAbsolutePath().normalize().startsWith(staged)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--from: this command empties " + staged + "; move that directory first");
        }
    }

    /** The host may have other groups already. */
    private void requireHost(boolean offersReplace) {
        Path host = config.dataDirectory();
        DataDirectory.Identity wanted =
                new DataDirectory.Identity(config.clusterId(), config.nodeId().value());
        if (StoppedNode.ownerOf(host).isPresent()
                || !StoppedNode.ownerOf(GroupLayout.logsOf(host)).orElse(wanted).equals(wanted)) {
            throw new CommandFailure(
                    ExitCode.DATA_DIRECTORY_FOREIGN,
                    host + " has other data than the groups of node " + config.nodeId() + " of cluster '"
                            + config.clusterId() + "'; choose another node.data_directory in " + file);
        }
        // The host would take the new directory for what is left of that group, and erase it.
        if (GroupFiles.isKnown(host, group) && !replaces) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--group: cluster '" + config.clusterId() + "' has or had a group '" + group
                            + "'; choose a new name" + (offersReplace ? ", or add --replace" : ""));
        }
    }

    /** Creates the data directory of a coordination node, and says what to do next. */
    void create(String event, BackupFile former, Output output) {
        if (!group.isEmpty() && former.origin().group().isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--group: this is the data of a coordination cluster");
        }
        SnapshotMetadata first = beginning(former.metadata());
        create(first, definitionOf(new GroupBackup(former)), snapshot -> write(former, first, snapshot));
        output.print(json(event, former.origin().clusterId(), former.metadata()), lines(former));
    }

    /** Creates the data directory of a member of an application's group, and says what to do next. */
    void create(String event, String formerClusterId, FormerGroup former, Output output) {
        SnapshotMetadata first = beginning(former.last());
        GroupDefinition definition = definitionOf(former);
        create(first, definition, snapshot -> former.seed(directory(), first, snapshot));
        List<String> lines = new ArrayList<>(linesOfGroup(formerClusterId, former.last()));
        if (!group.isEmpty() && !isStaged() && definition.hosts().size() > 1) {
            lines.add("Hosts with eachGroup(…) do that by themselves, until the group has its "
                    + definition.hosts().size() + " voters again.");
        }
        output.print(json(event, formerClusterId, former.last()), lines);
    }

    /** Creates the data directory of the first member of an application's group from a database, and says what to do next. */
    void importStore(Path source, Output output) {
        require("", "");
        requireOutside(source);
        ImportedStore store;
        try {
            store = new ImportedStore(source, directory());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--from: " + e.getMessage(), e);
        }
        SnapshotMetadata first = beginning(store.last());
        create(first, definitionOf(store), snapshot -> store.seed(directory(), first, snapshot));
        List<String> lines = new ArrayList<>(linesOfGroup("a copy of " + source));
        if (group.isEmpty()) {
            lines.add("Node " + config.nodeId() + " serves once all members that the application lists have started.");
        }
        output.print(json("imported").with("from", source.toString()), lines);
    }

    private SnapshotMetadata beginning(SnapshotMetadata last) {
        return beginning(last, Configuration.of(Map.of(member(), config.self().endpoint())));
    }

    /** The properties and hosts that came with the data. */
    static GroupDefinition definitionOf(FormerGroup former) {
        try {
            return GroupDefinition.of(former.catalogEntry(), former.last().configuration());
        } catch (IllegalArgumentException e) {
            throw BackupInspectCommand.unusable("the group's catalog entry", e);
        }
    }

    private void create(SnapshotMetadata first, GroupDefinition definition, SnapshotEncoder.State state) {
        try {
            if (group.isEmpty()) {
                DirectoryOfNewCluster.create(
                        directory(), config.clusterId(), config.nodeId(), first, config.encryption(), state);
                return;
            }
            Path host = config.dataDirectory();
            Optional<byte[]> unfinished = GroupFiles.restoreIn(host, group);
            // An earlier order must not find half of this data.
            GroupFiles.discardRestore(host, group);
            DirectoryOfNewCluster.createOnHost(
                    directory(), config.clusterId(), member(), first, config.encryption(), snapshot -> {
                        state.writeTo(snapshot);
                        if (!isStaged()) {
                            Restore.entryWithoutOrder(definition)
                                    .ifPresent(entry -> GroupFiles.saveFirstEntry(directory(), entry));
                        }
                    });
            if (isStaged()) {
                Restore order = Restore.of(
                        GroupFiles.entryIn(host, group),
                        unfinished,
                        definition,
                        first.configuration(),
                        UUID.randomUUID());
                GroupFiles.orderRestore(host, group, order.encode());
            }
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(new DataDirectoryException(
                    e.reason(), e.getMessage() + ReplacedReplicas.remedyFor(e, config.dataDirectory()), e));
        }
    }

    /** Where the log of a cluster with these members begins, which gets a state that ends with this entry. */
    static SnapshotMetadata beginning(SnapshotMetadata last, Configuration members) {
        return GenerationStart.after(last, members);
    }

    /** Writes the state with which a cluster begins. */
    static void write(BackupFile former, SnapshotMetadata first, OutputStream output) throws IOException {
        try (InputStream state = former.state()) {
            FormerState.writeForNewCluster(state, first.index(), output);
        }
    }

    private Map<String, Object> json(String event, String formerClusterId, SnapshotMetadata last) {
        return json(event).with("formerCluster", formerClusterId).with("formerIndex", last.index());
    }

    private JsonObject json(String event) {
        return new JsonObject()
                .with("event", event)
                .with("cluster", config.clusterId())
                .withIf(!group.isEmpty(), "group", group)
                .with("node", config.nodeId())
                .with("directory", directory().toString());
    }

    private List<String> linesOfGroup(String formerClusterId, SnapshotMetadata last) {
        return linesOfGroup("the state of '" + formerClusterId + "' up to entry " + last.index());
    }

    private List<String> linesOfGroup(String state) {
        if (isStaged()) {
            return List.of(
                    "The data waits in " + directory() + ".",
                    "At its next start, host " + config.nodeId() + " makes it group '" + group
                            + (replaces
                                    ? "' if the application can open it, and all hosts move their replicas of that name to replaced/"
                                    : "', unless the name is taken")
                            + ". To cancel, delete that directory before.");
        }
        String options = " --cluster " + config.self().endpoint() + (group.isEmpty() ? "" : " --group " + group);
        return List.of(
                "Node " + config.nodeId() + " is now the only member of " + BackupInspectCommand.ofGroup(group)
                        + "cluster '" + config.clusterId() + "', with " + state + ".",
                "Start the application there with clusterId(\"" + config.clusterId() + "\") and the data directory "
                        + config.dataDirectory() + ".",
                group.isEmpty()
                        ? "Then start the other members with that cluster ID, with join(), and without their former data. For each:"
                        : "The other hosts of that cluster keep their data directories, which hold their other groups. To give one a"
                                + " replica, call join(\"" + group + "\") on it, or run:",
                "  balsa member add NODE HOST:PORT" + options,
                "  balsa member promote NODE" + options);
    }

    private List<String> lines(BackupFile former) {
        List<String> lines = new ArrayList<>(List.of(
                "Node " + config.nodeId() + " is now the only member of the new cluster '" + config.clusterId()
                        + "', with the state of '" + former.origin().clusterId() + "' up to entry "
                        + former.metadata().index() + ". Start it:",
                "  balsa serve --config " + file,
                "Then let the other nodes join, with empty data directories. In their configurations, set cluster.id to "
                        + config.clusterId() + " and cluster.join to true. "
                        + (config.followNodeList()
                                ? "This node adds those in its list."
                                : "For each, after balsa serve:")));
        if (!config.followNodeList()) {
            lines.addAll(List.of("  balsa member add NODE HOST:PORT", "  balsa member promote NODE"));
        }
        return lines;
    }
}
