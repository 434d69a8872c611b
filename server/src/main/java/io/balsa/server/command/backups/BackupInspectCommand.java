package io.balsa.server.command.backups;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.hosts.backup.BackupTransfer;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.GroupBackup;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup inspect}. */
@Command(
        name = "inspect",
        aliases = "verify",
        description = "Verify a backup's integrity and show its origin and contents.")
final class BackupInspectCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "Backup file, or - for standard input.")
    private Path file;

    @Mixin
    private BackupKey key;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        try (BackupPlace place = new BackupPlace(file, output)) {
            return inspect(place.read(key.keys()));
        }
    }

    private int inspect(BackupFile backup) {
        if (!isOfBalsa(backup, file)) {
            return inspectGroup(backup);
        }
        FormerState.Content content = contentOf(backup, file);
        Map<String, Object> json = json(backup);
        json.put("generation", Long.toUnsignedString(content.generation()));
        json.put("keys", content.keys());
        json.put("counters", content.counters());
        json.put("sessions", content.sessions());
        json.put("locks", content.locks());
        json.put("services", content.services());
        json.put("barriers", content.barriers());
        output.print(json, lines(backup, content));
        return ExitCode.OK.code();
    }

    private int inspectGroup(BackupFile backup) {
        OptionalLong files;
        try {
            files = new GroupBackup(backup).countFiles();
        } catch (IOException e) {
            throw unusable(file, e);
        }
        Map<String, Object> json = json(backup);
        json.put("state", files.isPresent() ? "disk" : "memory");
        files.ifPresent(count -> json.put("files", count));
        String kind = files.isPresent() ? "on disk, in " + files.getAsLong() + " files" : "in memory";
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("state", "an application's, " + kind));
        if (!backup.origin().catalogEntry().isEmpty()) {
            GroupDefinition definition = NewCluster.definitionOf(new GroupBackup(backup));
            List<String> hosts =
                    definition.hosts().stream().map(NodeId::value).sorted().toList();
            json.put("hosts", hosts);
            json.put("properties", definition.properties());
            rows.add(List.of("hosts", String.join(",", hosts)));
            rows.add(List.of("properties", definition.properties().toString()));
        }
        BackupTransfer.warningOf(backup).ifPresent(warning -> rows.add(List.of("warning", warning)));
        output.print(json, table(backup, rows));
        return ExitCode.OK.code();
    }

    /** Whether a backup has the state of a coordination cluster, and not that of an application. */
    static boolean isOfBalsa(BackupFile backup, Path file) {
        try (BufferedInputStream state = new BufferedInputStream(backup.state())) {
            return FormerState.isOfBalsa(state);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /** The words that go before a cluster's name in a message. */
    static String ofGroup(String group) {
        return group.isEmpty() ? "" : "group '" + group + "' of ";
    }

    static CommandFailure unusable(Object file, Exception e) {
        return new CommandFailure(ExitCode.DATA_DAMAGED, file + " cannot be used: " + e.getMessage(), e);
    }

    private static FormerState.Content contentOf(BackupFile backup, Path file) {
        try (InputStream state = backup.state()) {
            return FormerState.count(state);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    static Map<String, Object> json(BackupFile backup) {
        Map<String, Object> json = new JsonObject()
                .with("cluster", backup.origin().clusterId())
                .withIf(
                        !backup.origin().group().isEmpty(),
                        "group",
                        backup.origin().group())
                .with("node", backup.origin().nodeId())
                .with("savedAt", backup.origin().savedAt())
                .with("index", backup.metadata().index())
                .with("term", backup.metadata().term())
                .with("members", backup.metadata().configuration().toString());
        BackupTransfer.warningOf(backup).ifPresent(warning -> json.put("warning", warning));
        return json;
    }

    private static List<String> table(BackupFile backup, List<List<String>> content) {
        BackupFile.Origin origin = backup.origin();
        SnapshotMetadata last = backup.metadata();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("cluster", origin.clusterId()));
        if (!origin.group().isEmpty()) {
            rows.add(List.of("group", origin.group()));
        }
        rows.add(List.of("saved", origin.savedAt() + " from node " + origin.nodeId()));
        rows.add(List.of("entry", last.index() + " of term " + last.term()));
        rows.add(List.of("members", last.configuration().toString()));
        rows.addAll(content);
        return Output.table(rows);
    }

    private static List<String> lines(BackupFile backup, FormerState.Content content) {
        return table(
                backup,
                List.of(
                        List.of("generation", Long.toUnsignedString(content.generation())),
                        List.of("keys", Long.toString(content.keys())),
                        List.of("counters", Long.toString(content.counters())),
                        List.of("sessions", content.sessions() + " (not restored, nor what belongs to them)"),
                        List.of("locks", Long.toString(content.locks())),
                        List.of("services", Long.toString(content.services())),
                        List.of("barriers", Long.toString(content.barriers()))));
    }
}
