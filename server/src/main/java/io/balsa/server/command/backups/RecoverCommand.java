package io.balsa.server.command.backups;

import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.TemporaryFiles;
import java.io.Console;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code recover}: begins a new cluster with the data of one node, after most nodes of the former cluster were lost for good. */
@Command(
        name = "recover",
        description = {
            "Disaster recovery: create a new cluster from one surviving node after the quorum is "
                    + "permanently lost.",
            "Use this only if the lost nodes cannot return, because the latest writes may exist only "
                    + "there. The command shows what may be lost and asks for confirmation.",
            "As with `backup restore`, keys and counters are kept, sessions are dropped, and the other "
                    + "nodes join afterwards. The old data directory is kept.",
            "DIR may belong to a member of an application's group."
        })
public final class RecoverCommand implements Callable<Integer> {
    @Option(
            names = "--from",
            paramLabel = "DIR",
            required = true,
            description = "Data directory of a surviving node, or a copy of it. The node must be stopped.")
    private Path from;

    @Option(
            names = "--config",
            paramLabel = "CONFIG",
            required = true,
            description = "Configuration file of the new cluster's first node. Without --group, it needs a new "
                    + "cluster.id and a missing or empty data directory.")
    private Path config;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "Recover as this group of an application's RaftGroups. DIR is the host's directory, or a "
                    + "group-* directory in it. The name or the cluster ID must be new, unless --replace is given.")
    private String group;

    @Option(names = "--replace", description = NewCluster.REPLACE)
    private boolean replaces;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean confirmed;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        NewCluster cluster = new NewCluster(config, group).replacing(replaces);
        Path directory = directory();
        cluster.requireOutside(directory);
        SurvivingNode node = new SurvivingNode(directory, cluster.config().encryption());
        cluster.require(node.clusterId(), StoppedGroup.nameOf(directory));
        if (StoppedGroup.hasStoreOrSharedLog(directory)) {
            return recoverGroup(node, cluster, confirmed);
        }
        if (!confirmed) {
            ask(
                    node.describe(),
                    "all sessions, locks and service instances end; stop every node of '" + node.clusterId() + "'");
        }
        Path target = cluster.config().dataDirectory().toAbsolutePath();
        try (TemporaryFiles temporary = new TemporaryFiles(RestoredNode.temporaryBeside(target), output)) {
            Optional<BackupFile> left = node.saveTo(temporary.path().resolve("state"));
            if (left.isEmpty()) {
                return recoverGroup(node, cluster, true);
            }
            cluster.create("recovered", left.get(), output);
            return ExitCode.OK.code();
        }
    }

    /** The directory of the node, or of its group on a host of many. */
    private Path directory() {
        if (StoppedNode.ownerOf(GroupLayout.logsOf(from)).isEmpty()) {
            return from;
        }
        if (group == null) {
            throw new CommandFailure(ExitCode.USAGE, from + " has the data of many groups: select one with --group");
        }
        return GroupLayout.directoryOf(from, group);
    }

    private int recoverGroup(SurvivingNode node, NewCluster cluster, boolean isConfirmed) {
        try (StoppedGroup former = node.openGroup()) {
            if (!isConfirmed) {
                ask(
                        node.describe(former.last().index(), former.last().term()),
                        "stop every member of this group of '" + node.clusterId() + "'");
            }
            cluster.create("recovered", node.clusterId(), former, output);
            return ExitCode.OK.code();
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Without a terminal, there is no console, or it reads null.
    private void ask(String reach, String stopWhom) {
        output.note(reach);
        output.note(
                "later writes are lost, even if they were acknowledged; the last ones here may never have been acknowledged");
        output.note(stopWhom + " that still runs, and do not start it again");
        Console console = System.console();
        if (console == null || !"yes".equals(console.readLine("Type yes to go on: "))) {
            throw new CommandFailure(ExitCode.USAGE, "nothing was done; to go on, answer yes, or add --yes");
        }
    }
}
