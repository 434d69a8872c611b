package io.balsa.cap.internal.protocol;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapState;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.raft.core.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A {@link CapState} as text: a line for each field, {@code name=value}. Later versions add lines, which this one ignores. An unknown value
 * makes the whole unreadable, rather than wrong.
 */
public final class CapStateText {
    private static final int MAX_BYTES = 1 << 16;

    private CapStateText() {}

    /**
     * Writes a state.
     *
     * @param nowMillis the time of the clock by which the state has its own. Readers have another clock, so they get
     * its age
     */
    public static byte[] encode(CapState state, long nowMillis) {
        Map<String, Object> lines = new LinkedHashMap<>();
        lines.put("node", state.node().value());
        lines.put("strategy", state.strategy());
        lines.put("mode", state.mode());
        lines.put(
                "peers",
                state.peers().entrySet().stream()
                        .map(peer -> peer.getKey().value() + ":" + peer.getValue())
                        .collect(Collectors.joining(",")));
        lines.put("partitioned", state.isPartitioned());
        lines.put("degraded", state.isDegraded());
        lines.put("min_available_nodes", state.minAvailableNodes());
        lines.put("cause", state.cause());
        lines.put("age_millis", nowMillis - state.sinceMillis());
        return lines.entrySet().stream()
                .map(line -> line.getKey() + "=" + line.getValue())
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads a state.
     *
     * @param nowMillis of the reader's clock; the state then has its times
     * @return empty if the text is not one of a state
     */
    public static Optional<CapState> decode(byte[] text, long nowMillis) {
        if (text.length > MAX_BYTES) {
            return Optional.empty();
        }
        Map<String, String> lines = new TreeMap<>();
        new String(text, StandardCharsets.UTF_8).lines().forEach(line -> {
            String[] parts = line.split("=", 2);
            lines.put(parts[0], parts.length == 2 ? parts[1] : "");
        });
        try {
            return Optional.of(new CapState(
                    NodeId.of(lines.getOrDefault("node", "")),
                    CapStrategy.valueOf(lines.getOrDefault("strategy", "")),
                    CapMode.valueOf(lines.getOrDefault("mode", "")),
                    peers(lines.getOrDefault("peers", "")),
                    Boolean.parseBoolean(lines.get("partitioned")),
                    Boolean.parseBoolean(lines.get("degraded")),
                    Integer.parseInt(lines.getOrDefault("min_available_nodes", "1")),
                    CapCause.valueOf(lines.getOrDefault("cause", "")),
                    nowMillis - Long.parseLong(lines.getOrDefault("age_millis", "0"))));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static Map<NodeId, PeerState> peers(String text) {
        Map<NodeId, PeerState> peers = new TreeMap<>();
        Arrays.stream(text.split(",")).filter(peer -> !peer.isEmpty()).forEach(peer -> {
            int colon = peer.indexOf(':');
            peers.put(NodeId.of(peer.substring(0, Math.max(0, colon))), PeerState.valueOf(peer.substring(colon + 1)));
        });
        return peers;
    }
}
