package io.balsa.server.command.storage;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.snapshot.SnapshotReport;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code snapshot}: checks the snapshots of a stopped node. */
@Command(
        name = "snapshot",
        description = "Verify the snapshots of a stopped node. To take a backup, use `backup save`.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands("verify")
public final class SnapshotCommand {
    private static final List<String> HEAD = List.of("SNAPSHOT", "INDEX", "TERM", "BYTES", "CHECKSUM");

    @Command(
            name = "verify",
            description = {
                "Verify the integrity of all snapshots of a stopped node.",
                "Read-only. Reports the file and offset of any corruption."
            })
    static void verify(
            @Mixin StoppedNodeData data,
            @Option(
                            names = "--config",
                            paramLabel = "FILE",
                            description =
                                    "The node's configuration file, for the keys of encrypted snapshots. Without it, only their "
                                            + "checksums are verified.")
                    Path config,
            @Mixin Output output) {
        SnapshotReport report;
        EncryptionKeys keys =
                config == null ? EncryptionKeys.NONE : ServerConfig.read(config).encryption();
        try (StoppedNode node = data.open(keys)) {
            report = node.verifySnapshots();
        }
        output.print(json(report), lines(report));
        if (!report.damages().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.DATA_DAMAGED, LogCommand.damaged("snapshot", report.damages(), data.snapshotRemedy()));
        }
    }

    private static Map<String, Object> json(SnapshotReport report) {
        return new JsonObject()
                .with("directory", report.directory().toString())
                .with(
                        "snapshots",
                        report.whole().stream().map(SnapshotCommand::wholeJson).toList())
                .with("notes", report.notes())
                .with("damages", LogCommand.damagesJson(report.damages()));
    }

    private static Map<String, Object> wholeJson(SnapshotReport.Whole whole) {
        SnapshotMetadata metadata = whole.description().metadata();
        return new JsonObject()
                .with("file", whole.file().toString())
                .with("index", metadata.index())
                .with("term", metadata.term())
                .with("bytes", whole.description().sizeBytes())
                .with("checksum", Long.toHexString(whole.description().checksum()))
                .with("members", metadata.configuration().toString());
    }

    private static List<String> lines(SnapshotReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        for (SnapshotReport.Whole whole : report.whole()) {
            SnapshotMetadata metadata = whole.description().metadata();
            rows.add(List.of(
                    report.directory().relativize(whole.file()).toString(),
                    Long.toString(metadata.index()),
                    Long.toString(metadata.term()),
                    Long.toString(whole.description().sizeBytes()),
                    Long.toHexString(whole.description().checksum())));
        }
        List<String> lines = new ArrayList<>();
        if (rows.size() > 1) {
            lines.addAll(Output.table(rows));
            report.whole().forEach(whole -> lines.add(configuration(whole)));
        } else {
            lines.add("no complete snapshot in " + report.directory());
        }
        report.notes().forEach(note -> lines.add("note: " + note));
        report.damages().forEach(damage -> lines.add("DAMAGED: " + damage));
        return lines;
    }

    /** The members are on a line of their own, so that the table fits into a terminal with any number of members. */
    private static String configuration(SnapshotReport.Whole whole) {
        SnapshotMetadata metadata = whole.description().metadata();
        return "configuration at " + metadata.index() + ": " + metadata.configuration();
    }
}
