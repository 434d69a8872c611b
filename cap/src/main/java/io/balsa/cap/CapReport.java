package io.balsa.cap;

import io.balsa.cap.internal.options.CapValues;
import io.balsa.raft.port.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A {@link CapState} for people and programs, as {@code balsa status} shows it. */
public final class CapReport {
    /** The columns of {@link #row}. */
    public static final List<String> HEADER = List.of("NODE", "STRATEGY", "MODE", "FOR", "REACHES", "LOST", "CAUSE");

    private CapReport() {}

    /** A state as a row of a table. */
    public static List<String> row(CapState state, Clock clock) {
        return List.of(
                state.node().toString(),
                CapValues.nameOf(state.strategy()),
                CapValues.nameOf(state.mode()),
                TimeUnit.MILLISECONDS.toSeconds(ageMillis(state, clock)) + " s",
                orDash(state.reachable().stream()
                        .filter(node -> !node.equals(state.node()))
                        .map(Object::toString)
                        .collect(Collectors.joining(", "))),
                orDash(state.unreachable().stream()
                        .map(node ->
                                node + " (" + CapValues.nameOf(state.peers().get(node)) + ")")
                        .collect(Collectors.joining(", "))),
                state.cause().text());
    }

    /** A state as the fields of a JSON object: texts, numbers, flags, lists and maps. */
    public static Map<String, Object> json(CapState state, Clock clock) {
        Map<String, String> lost = new TreeMap<>();
        state.unreachable()
                .forEach(node ->
                        lost.put(node.toString(), CapValues.nameOf(state.peers().get(node))));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("strategy", CapValues.nameOf(state.strategy()));
        json.put("mode", CapValues.nameOf(state.mode()));
        json.put("forMillis", ageMillis(state, clock));
        json.put("cause", CapValues.nameOf(state.cause()));
        json.put("quorum", state.hasQuorum());
        json.put("partitioned", state.isPartitioned());
        json.put("degraded", state.isDegraded());
        json.put("reachable", state.reachable().stream().map(Object::toString).toList());
        json.put("unreachable", lost);
        return json;
    }

    private static long ageMillis(CapState state, Clock clock) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime()) - state.sinceMillis();
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
