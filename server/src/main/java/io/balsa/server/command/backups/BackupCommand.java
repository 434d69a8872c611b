package io.balsa.server.command.backups;

import io.balsa.server.command.shared.Subcommands;
import picocli.CommandLine.Command;

/** {@code backup}: saves the state of a cluster to a file, and begins a new cluster with it. */
@Command(name = "backup", description = "Save, inspect and restore backups.", synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"save", "inspect", "restore"},
        classes = {BackupSaveCommand.class, BackupInspectCommand.class, BackupRestoreCommand.class})
public final class BackupCommand {}
