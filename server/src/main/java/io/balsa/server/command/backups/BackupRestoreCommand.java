package io.balsa.server.command.backups;

import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.GroupBackup;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup restore}. */
@Command(
        name = "restore",
        description = {
            "Restore a backup as the first node of a new cluster. The other nodes join afterwards.",
            "Keys and counters are restored. Sessions are not, nor are their locks, service instances and"
                    + " barriers; clients open new sessions automatically. Fencing tokens and revisions keep "
                    + "increasing.",
            "The backup of an application's group becomes the data directory of one member."
        })
final class BackupRestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "Backup file, or - for standard input.")
    private Path file;

    @Option(
            names = "--config",
            paramLabel = "CONFIG",
            required = true,
            description = "Configuration file of the first node. Without --group, it needs a new cluster.id and a "
                    + "missing or empty data directory.")
    private Path config;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "Restore as this group of an application's RaftGroups, beside the host's other groups. The name or "
                            + "the cluster.id must be new, unless --replace is given.")
    private String group;

    @Option(names = "--replace", description = NewCluster.REPLACE)
    private boolean replaces;

    @Mixin
    private BackupKey key;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        NewCluster cluster = new NewCluster(config, group).replacing(replaces);
        try (BackupPlace place = new BackupPlace(file, output)) {
            BackupFile backup = place.read(key.keys());
            cluster.require(backup.origin().clusterId(), backup.origin().group());
            if (BackupInspectCommand.isOfBalsa(backup, place.file())) {
                cluster.create("restored", backup, output);
            } else {
                cluster.create("restored", backup.origin().clusterId(), new GroupBackup(backup), output);
            }
            return ExitCode.OK.code();
        }
    }
}
