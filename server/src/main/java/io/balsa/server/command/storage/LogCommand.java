package io.balsa.server.command.storage;

import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.files.Damage;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code log}: checks the log of a stopped node. */
@Command(name = "log", description = "Verify the Raft log of a stopped node.", synopsisSubcommandLabel = "COMMAND")
@Subcommands("verify")
public final class LogCommand {
    private static final List<String> HEAD = List.of("SEGMENT", "BYTES", "RECORDS", "ENTRIES");

    @Command(
            name = "verify",
            description = {
                "Verify the integrity of a stopped node's entire log.",
                "Read-only. Reports the file and offset of any corruption."
            })
    static void verify(@Mixin StoppedNodeData data, @Mixin Output output) {
        LogReport report;
        try (StoppedNode node = data.open()) {
            report = node.verifyLog();
        }
        output.print(json(report), lines(report));
        if (!report.damages().isEmpty()) {
            throw new CommandFailure(ExitCode.DATA_DAMAGED, damaged("log", report.damages(), data.logRemedy()));
        }
    }

    private static Map<String, Object> json(LogReport report) {
        Map<String, Object> json = new JsonObject()
                .with("directory", report.directory().toString())
                .with("firstIndex", report.firstIndex())
                .with("lastIndex", report.lastIndex())
                .with("firstTerm", report.firstTerm())
                .with("lastTerm", report.lastTerm())
                .with("entriesRead", report.entries())
                .with("durable", report.durable());
        Map<String, Object> configurations = new LinkedHashMap<>();
        report.configurations()
                .forEach((index, configuration) -> configurations.put(Long.toString(index), configuration.toString()));
        json.put("configurations", configurations);
        json.put(
                "segments",
                report.segments().stream().map(LogCommand::segmentJson).toList());
        json.put("notes", report.notes());
        json.put("damages", damagesJson(report.damages()));
        return json;
    }

    private static Map<String, Object> segmentJson(LogReport.Segment segment) {
        return new JsonObject()
                .with("file", segment.file().toString())
                .with("bytes", segment.bytes())
                .with("records", segment.records())
                .with("firstIndex", segment.firstIndex())
                .with("lastIndex", segment.lastIndex());
    }

    private static List<String> lines(LogReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        for (LogReport.Segment segment : report.segments()) {
            rows.add(List.of(
                    String.valueOf(segment.file().getFileName()),
                    Long.toString(segment.bytes()),
                    Long.toString(segment.records()),
                    segment.records() == 0 ? "-" : segment.firstIndex() + " to " + segment.lastIndex()));
        }
        List<String> lines = new ArrayList<>(Output.table(rows));
        lines.add(
                report.lastIndex() < report.firstIndex()
                        ? "no entries; the next one is " + report.firstIndex()
                        : "entries " + report.firstIndex() + " to " + report.lastIndex() + ", terms "
                                + report.firstTerm() + " to " + report.lastTerm());
        lines.add("acknowledged up to " + report.durable());
        report.configurations()
                .forEach((index, configuration) -> lines.add("configuration at " + index + ": " + configuration));
        report.notes().forEach(note -> lines.add("note: " + note));
        report.damages().forEach(damage -> lines.add("DAMAGED: " + damage));
        return lines;
    }

    static List<Map<String, Object>> damagesJson(List<Damage> damages) {
        List<Map<String, Object>> json = new ArrayList<>();
        for (Damage damage : damages) {
            json.add(new JsonObject()
                    .with("file", damage.file().toString())
                    .with("position", damage.position())
                    .with("what", damage.what()));
        }
        return json;
    }

    static String damaged(String what, List<Damage> damages, String remedy) {
        return "the " + what + " is damaged: " + damages.get(0)
                + (damages.size() > 1 ? " (and " + (damages.size() - 1) + " more)" : "")
                + "; " + remedy;
    }
}
