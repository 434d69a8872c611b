package io.balsa.server.command.offline;

import io.balsa.raft.storage.BackupFile;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.server.command.Output;
import java.io.Console;
import java.nio.file.Path;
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
                    + "nodes join afterwards. The old data directory is kept."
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
            description = "Configuration file of the new cluster's first node. It needs a new cluster.id and a missing "
                    + "or empty data directory.")
    private Path config;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean confirmed;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        NewCluster cluster = new NewCluster(config);
        SurvivingNode node = new SurvivingNode(from, cluster.config().encryption());
        cluster.require(node.clusterId());
        if (!confirmed) {
            ask(node);
        }
        Path target = cluster.config().dataDirectory().toAbsolutePath();
        try (TemporaryFiles temporary = new TemporaryFiles(RestoredNode.temporaryBeside(target), output)) {
            BackupFile left = node.saveTo(temporary.path().resolve("state"))
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.DATA_DIRECTORY_FOREIGN,
                            from
                                    + " has the state of an application and not that of Balsa; copy it for each node of its group"
                                    + " with balsa data restore"));
            cluster.create(left);
            output.print(cluster.json("recovered", left), cluster.lines(left));
            return ExitCode.OK.code();
        }
    }

    @SuppressWarnings(
            "SystemConsoleNull") // Since JDK 22 a console without a terminal reads null at the end of the input.
    private void ask(SurvivingNode node) {
        output.note(node.describe());
        output.note(
                "later writes are lost, even if they were acknowledged; the last ones here may never have been acknowledged");
        output.note("all sessions, locks and service instances end; stop every node of '" + node.clusterId()
                + "' that still runs, and do not start it again");
        Console console = System.console();
        if (console == null || !"yes".equals(console.readLine("Type yes to go on: "))) {
            throw new CommandFailure(ExitCode.USAGE, "nothing was done; to go on, answer yes, or add --yes");
        }
    }
}
