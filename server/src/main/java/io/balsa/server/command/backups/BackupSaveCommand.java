package io.balsa.server.command.backups;

import io.balsa.raft.internal.hosts.backup.BackupTransfer;
import io.balsa.raft.internal.hosts.backup.PlaintextBackupException;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.FormerBackups;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.command.connection.HostConnections;
import io.balsa.server.command.connection.OperatorCommand;
import io.balsa.server.command.shared.TemporaryFiles;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup save}. */
@Command(
        name = "save",
        aliases = "create",
        description = {
            "Save a backup of a running cluster, or of an application's group.",
            "The backup contains every write that was acknowledged before it started. Any node can serve "
                    + "it; if one fails, the next address in --cluster is tried.",
            "A node gets 10 minutes to write its snapshot; a member of a group gets only --timeout, if that is set.",
            "An existing FILE is replaced only when the new backup is complete. If it is from another cluster or"
                    + " generation, or can't be read, it is kept as FILE.kept-N.",
            "If FILE is -, the backup is buffered in the temporary directory and then written to standard"
                    + " output; messages go to standard error."
        })
final class BackupSaveCommand extends OperatorCommand {
    @Parameters(
            paramLabel = "FILE",
            description = "Backup file. It contains all values, so only its owner can read it.")
    private Path file;

    @Option(
            names = "--all-groups",
            description = "Save each group of an application's RaftGroups, one after the other, as NAME.backup in the "
                    + "directory FILE. If one fails, the others are still saved.")
    private boolean allGroups;

    @Mixin
    private BackupKey key;

    @Option(
            names = "--plaintext",
            description = "Save an unencrypted backup of nodes that encrypt their data. Those need this or --key-file.")
    private boolean plaintext;

    /** The groups that were not saved. After the first, none is retried: many may be down, and must not delay the others. */
    private final List<String> failed = new ArrayList<>();

    @Override
    public Integer call() {
        if (plaintext && key.isGiven()) {
            throw new CommandFailure(ExitCode.USAGE, "--plaintext and --key-file exclude each other");
        }
        try {
            if (allGroups) {
                saveAll();
            } else {
                save(file);
            }
        } catch (PlaintextBackupException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, e.getMessage() + "; pass --key-file KEY to encrypt it, or --plaintext", e);
        }
        return ExitCode.OK.code();
    }

    private void saveAll() {
        if (!cluster.group().isEmpty() || !Files.isDirectory(file)) {
            throw new CommandFailure(ExitCode.USAGE, "--all-groups needs an existing directory, and no --group");
        }
        HostsView view;
        try (HostConnections hosts = new HostConnections(cluster)) {
            view = hosts.best().view();
        }
        view.whyIncomplete().ifPresent(why -> {
            throw new CommandFailure(ExitCode.NOT_APPLIED, why + "; use --group");
        });
        for (HostsView.Group group : view.groups()) {
            cluster.select(
                    group.name(),
                    view.addressesOf(group).stream().map(HostAndPort::parse).toList());
            try {
                Path target = file.resolve(group.name() + ".backup");
                PortableNames.requireUsable(target);
                save(target);
            } catch (CommandFailure | IOException failure) {
                output.note("group '" + group.name() + "': " + failure.getMessage());
                failed.add(group.name());
            }
        }
        if (!failed.isEmpty()) {
            throw new CommandFailure(ExitCode.NOT_APPLIED, "the groups " + failed + " were not saved");
        }
    }

    private void save(Path file) {
        try (BackupPlace place = new BackupPlace(file, output)) {
            place.requireReader();
            requireReplaceable(place.file());
            BackupFile saved = download(place.file());
            String line = "Saved the state of "
                    + BackupInspectCommand.ofGroup(saved.origin().group()) + "cluster '"
                    + saved.origin().clusterId() + "' up to entry "
                    + saved.metadata().index() + ", from node " + saved.origin().nodeId() + ", to ";
            if (place.isPipe()) {
                place.send();
                output.note(line + "standard output.");
            } else {
                output.print(json(saved, file), line + file + ".");
            }
            BackupTransfer.warningOf(saved)
                    .ifPresent(warning -> output.note("warning: " + (place.isPipe() ? "" : file + ": ") + warning));
        }
    }

    private BackupFile download(Path target) {
        EncryptionKeys keys = key.keys();
        BackupDownload download = new BackupDownload(cluster, keys, plaintext);
        try (TemporaryFiles temporary = new TemporaryFiles(TemporaryDirectory.beside(target, "backup"), output)) {
            BackupFile saved = download.to(temporary.path().resolve("backup"), failed.isEmpty());
            return new FormerBackups(keys, BackupSaveCommand::differInGeneration, output::note).replace(target, saved);
        } catch (IOException e) {
            throw unwritten(target, e);
        }
    }

    /** A cluster gets its generation with its first command. A backup from before that has nothing to lose. */
    private static boolean differInGeneration(BackupFile former, BackupFile saved) throws IOException {
        Optional<FormerState.Content> before = contentOf(former);
        if (before.equals(Optional.of(new FormerState.Content(0, 0, 0, 0, 0, 0, 0)))) {
            return false;
        }
        return !before.map(FormerState.Content::generation)
                .equals(contentOf(saved).map(FormerState.Content::generation));
    }

    /** Empty for an application's state. */
    private static Optional<FormerState.Content> contentOf(BackupFile backup) throws IOException {
        try (BufferedInputStream state = new BufferedInputStream(backup.state())) {
            return FormerState.isOfBalsa(state) ? Optional.of(FormerState.count(state)) : Optional.empty();
        }
    }

    private static void requireReplaceable(Path file) {
        try {
            if (Files.exists(file) && !(Files.isRegularFile(file) && BackupFile.isBackup(file))) {
                throw new CommandFailure(ExitCode.USAGE, file + " exists and is not a backup; choose another name");
            }
        } catch (IOException e) {
            throw unwritten(file, e);
        }
    }

    static CommandFailure unwritten(Path file, IOException e) {
        Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            return new CommandFailure(
                    ExitCode.FAILURE, file + " cannot be written: there is no directory " + directory, e);
        }
        return new CommandFailure(ExitCode.FAILURE, file + " cannot be written: " + FileTrouble.reasonOf(e), e);
    }

    private static Map<String, Object> json(BackupFile saved, Path file) {
        Map<String, Object> json = new JsonObject().with("event", "saved").with("file", file.toString());
        json.putAll(BackupInspectCommand.json(saved));
        return json;
    }
}
