package io.balsa.server.command.perf;

import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The result of {@code perf}, as tables and as JSON. */
record PerfReport(Map<PerfClients.Kind, PerfLoad.Result> results, List<PerfNodes.Node> nodes, List<String> warnings) {
    static String progress(PerfLoad.Result soFar) {
        return soFar.completed() + " done, " + Math.round(soFar.perSecond()) + "/s, p50 " + text(soFar.p50())
                + (soFar.failed() == 0 ? "" : ", " + soFar.failed() + " failed");
    }

    List<String> lines() {
        List<List<String>> operations = new ArrayList<>();
        operations.add(List.of("OPERATION", "PER SECOND", "P50", "P99", "MAX", "FAILED"));
        results.forEach((kind, result) -> operations.add(List.of(
                kind.toString(),
                Long.toString(Math.round(result.perSecond())),
                text(result.p50()),
                text(result.p99()),
                text(result.max()),
                Long.toString(result.failed()))));
        List<List<String>> members = new ArrayList<>();
        members.add(List.of("NODE", "DISK", "APPLY", "ROUND TRIP"));
        nodes.forEach(node -> members.add(List.of(
                node.id() + (node.isLeader() ? " (leader)" : ""),
                coarse(node.disk()),
                coarse(node.apply()),
                coarse(node.roundTrip()))));
        List<String> lines = new ArrayList<>(Output.table(operations));
        lines.add("");
        lines.addAll(Output.table(members));
        warnings.forEach(warning -> lines.add("warning: " + warning));
        return lines;
    }

    JsonObject json() {
        JsonObject operations = new JsonObject();
        results.forEach((kind, result) -> operations.put(kind.toString(), json(result)));
        return new JsonObject()
                .with("operations", operations)
                .with("nodes", nodes.stream().map(PerfReport::json).toList())
                .with("warnings", warnings);
    }

    private static JsonObject json(PerfLoad.Result result) {
        return new JsonObject()
                .with("completed", result.completed())
                .with("failed", result.failed())
                .with("unsent", result.unsent())
                .with("perSecond", Math.round(result.perSecond() * 10) / 10.0)
                .with("p50Millis", result.p50().map(PerfReport::millis).orElse(null))
                .with("p99Millis", result.p99().map(PerfReport::millis).orElse(null))
                .with("maxMillis", result.max().map(PerfReport::millis).orElse(null));
    }

    private static JsonObject json(PerfNodes.Node node) {
        return new JsonObject()
                .with("id", node.id())
                .with("leader", node.isLeader())
                .with("diskMillis", node.disk().map(Duration::toMillis).orElse(null))
                .with("applyMillis", node.apply().map(Duration::toMillis).orElse(null))
                .with(
                        "roundTripMillis",
                        node.roundTrip().map(Duration::toMillis).orElse(null));
    }

    private static double millis(Duration time) {
        return Math.round(time.toNanos() / 1e3) / 1e3;
    }

    private static String text(Optional<Duration> latency) {
        return latency.map(time -> String.format(Locale.ROOT, "%.1f ms", millis(time)))
                .orElse("-");
    }

    /** Nodes measure in whole milliseconds. */
    private static String coarse(Optional<Duration> median) {
        return median.map(time -> time.toMillis() == 0 ? "<1 ms" : time.toMillis() + " ms")
                .orElse("-");
    }
}
