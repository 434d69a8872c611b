package io.balsa.server.command.backups;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.internal.storage.directory.StoppedHost;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.raft.internal.storage.snapshot.SnapshotReport;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.members.MemberCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.storage.StoppedNodeData;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code data restore}: creates the data directory of a node from a copy of that of any node. */
@Command(
        name = "restore",
        description = {
            "Restore a whole cluster from a copy of any node's data directory.",
            "Stop all nodes, run this for every node with the same copy, then start them. One node gets "
                    + "the state and replicates it to the others. Keys and counters are kept; sessions are dropped.",
            "Never restore a single node this way: it would have lost votes and acknowledged entries. "
                    + "Start it with an empty data directory and use `member restore` instead.",
            "For an application's RaftGroup, use `recover`."
        })
final class RestoreCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = true,
            description = "Configuration file of the node to restore. Its data directory must be missing or empty.")
    private Path file;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            required = true,
            description = "The copy of a data directory. It is not modified.")
    private Path copy;

    @Option(
            names = "--first",
            paramLabel = "NODE",
            description = "Node that gets the state; must be the same in every run. Use this if the default node's "
                    + "machine is gone. Default: the voter whose ID sorts first.")
    private String first;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        ServerConfig config = ServerConfig.read(file);
        try (StoppedNode node = StoppedNode.openNodeOrHost(copy, config.encryption())) {
            if (StoppedHost.isHost(copy) || StoppedGroup.hasStoreOrSharedLog(copy)) {
                throw RestoredNode.ofApplication(copy);
            }
            // The members may be in an encrypted snapshot only, and the new directory needs the id of one.
            node.requireKeys();
            LogReport log = node.verifyLog();
            SnapshotReport snapshots = node.verifySnapshots();
            if (!log.damages().isEmpty()) {
                throw damaged("log", log.damages().get(0).toString());
            }
            if (!snapshots.damages().isEmpty()) {
                throw damaged("snapshot", snapshots.damages().get(0).toString());
            }
            RestoredNode restored = new RestoredNode(
                    config,
                    membersOf(log, snapshots).or(node::founders),
                    Optional.ofNullable(first).map(MemberCommand::nodeId));
            restored.create(node, copy, output);
            output.print(json(config, log, restored), lines(config, log, restored));
            return ExitCode.OK.code();
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        }
    }

    /** Empty if the cluster still has the members with which it began. */
    private static Optional<Configuration> membersOf(LogReport log, SnapshotReport snapshots) {
        if (!log.configurations().isEmpty()) {
            return Optional.of(log.configurations().get(log.configurations().lastKey()));
        }
        List<SnapshotReport.Whole> whole = snapshots.whole();
        return whole.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        whole.get(whole.size() - 1).description().metadata().configuration());
    }

    private static CommandFailure damaged(String what, String damage) {
        return new CommandFailure(
                ExitCode.DATA_DAMAGED, "the " + what + " of the copy is damaged: " + damage + "; take another copy");
    }

    private static Map<String, Object> json(ServerConfig config, LogReport log, RestoredNode restored) {
        return new JsonObject()
                .with("event", "restored")
                .with("cluster", config.clusterId())
                .with("node", config.nodeId())
                .with("directory", config.dataDirectory().toString())
                .with("lastIndex", log.lastIndex())
                .with("lastTerm", log.lastTerm())
                .with("first", restored.first());
    }

    private List<String> lines(ServerConfig config, LogReport log, RestoredNode restored) {
        return List.of(
                restored.isFirst()
                        ? "Node " + config.nodeId() + " has the state in " + config.dataDirectory() + ", up to entry "
                                + log.lastIndex() + " of term " + log.lastTerm() + "."
                        : "Node " + config.nodeId() + " has a new directory in " + config.dataDirectory()
                                + ", and gets the state from node " + restored.first() + ".",
                "Restore all other nodes from " + copy + " as well before you start any. The cluster begins when node "
                        + restored.first() + " and most others run.");
    }
}
