package io.balsa.server.command.backups;

import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code data import}: begins an application's group with an existing database. */
@Command(
        name = "import",
        description = {
            "Begin an application's new group with an existing database, as the store of its DiskState.",
            "Run this for one member only. The others join afterwards, and get the store from it."
        })
final class ImportCommand implements Callable<Integer> {
    @Option(
            names = "--from",
            paramLabel = "DIR",
            required = true,
            description = "Directory of the closed database, as the DiskState opens it. It is copied, not modified.")
    private Path from;

    @Option(
            names = "--config",
            paramLabel = "CONFIG",
            required = true,
            description = "Configuration file of the first member. Without --group, it needs a missing or empty data "
                    + "directory.")
    private Path config;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "Import as this new group of an application's RaftGroups, beside the host's other groups.")
    private String group;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        new NewCluster(config, group).importStore(from, output);
        return ExitCode.OK.code();
    }
}
