package io.balsa.server.command.backups;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.command.storage.StoppedNodeData;
import io.balsa.server.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code data}: discards the data of a stopped node, restores a cluster from a copy of them, and imports a database. */
@Command(
        name = "data",
        description = "Discard a stopped node's data, restore a copy of a data directory, or import a database.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"discard", "restore", "import"},
        classes = {RestoreCommand.class, ImportCommand.class})
public final class DataCommand {
    @Command(
            name = "discard",
            description = {
                "Discard the data of a stopped node whose log or snapshot is corrupt, so that it can rejoin "
                        + "empty and replicate from its peers.",
                "Nothing is deleted: the directory is renamed to DIR.discarded-N.",
                "Do this only while a majority of the other members have their data, or before a restore."
            })
    static void discard(
            @Mixin StoppedNodeData data,
            @Option(names = "--yes", description = "Confirm the operation. Without this flag, nothing is changed.")
                    boolean confirmed,
            @Mixin Output output) {
        try (StoppedNode node = data.open()) {
            data.requireDiscardable();
            Optional<DataDirectory.Identity> identity = node.identity();
            String who = identity.map(owner -> NodeId.of(owner.nodeId()).name()).orElse("ID");
            if (!confirmed) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "node " + who
                                + " would lose the entries that it acknowledged and its votes, and come back as a new"
                                + " member; to discard the data all the same, add --yes");
            }
            List<String> lines = new ArrayList<>(nextSteps(data, who));
            Path target = node.discard();
            lines.add(0, "The data now lies in " + target + "; keep it until the node has its data again.");
            output.print(json(identity, target), lines);
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        }
    }

    private static Map<String, Object> json(Optional<DataDirectory.Identity> identity, Path target) {
        return new JsonObject()
                .with("event", "discarded")
                .with("cluster", identity.map(DataDirectory.Identity::clusterId).orElse(null))
                .with("node", identity.map(DataDirectory.Identity::nodeId).orElse(null))
                .with("movedTo", target.toString());
    }

    private static List<String> nextSteps(StoppedNodeData data, String who) {
        if (data.host().isPresent()) {
            return List.of(
                    "Start the host's application. Then, against another host of the cluster:",
                    "  balsa host replace " + who,
                    "Restore groups without a majority on other hosts from their backups.");
        } else if (data.isReplica()) {
            return List.of("Now " + StoppedNodeData.REPLICA_REMEDY + ".");
        }
        return List.of(
                "Start the node with balsa serve. It waits to be let back in. Then, against a running node of the cluster:",
                "  balsa member restore " + who,
                "If the cluster has no other voter, restore a backup instead:"
                        + " docs/operations/backup.md#restore-a-backup");
    }
}
