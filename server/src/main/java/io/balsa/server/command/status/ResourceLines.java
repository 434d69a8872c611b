package io.balsa.server.command.status;

import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.server.command.shared.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** The lines of {@code balsa status} about memory and connections. They name only the largest users; the JSON has all. */
final class ResourceLines {
    private static final int WARNING_PERCENT = 80;
    private static final int MAX_USERS = 3;
    /** Less would be printed as 0.0 MiB. */
    private static final long MIN_SHOWN_BYTES = (1 << 20) / 20 + 1;

    private ResourceLines() {}

    /** How much heap the state takes, and for what. When it is nearly full, also says what to do. */
    static List<String> ofState(NodeStatus narrowest) {
        StateSize size = narrowest.stateSize().orElseThrow();
        String line = "the state takes " + mebibytes(size.bytes()) + " MiB of the " + mebibytes(size.maxBytes())
                + " MiB that node " + narrowest.id() + " has for it";
        if (100 * size.bytes() >= WARNING_PERCENT * size.maxBytes()) {
            line += "; when it is full, new values are refused: delete keys or service instances, or restart that node"
                    + " with a larger heap (-Xmx) or a higher state.max_bytes";
        }
        String parts = narrowest.memory().stream()
                .flatMap(use -> use.state().stream())
                .filter(part -> part.bytes() >= MIN_SHOWN_BYTES)
                .sorted(Comparator.comparingLong(MemoryUse.Part::bytes).reversed())
                .limit(MAX_USERS)
                .map(part -> part.name() + " " + mebibytes(part.bytes()) + " MiB")
                .collect(Collectors.joining(", "));
        return parts.isEmpty() ? List.of(line) : List.of(line, "its largest parts: " + parts);
    }

    /** A table with a row per node. Nodes of older versions report no budget, and have none. */
    static List<String> ofNodes(List<NodeStatus> statuses) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "CLIENTS", "HEAP MiB", "LARGEST SHARES, USED/LIMIT MiB"));
        statuses.stream()
                .filter(status -> status.memory().isPresent())
                .sorted(Comparator.comparing(NodeStatus::id))
                .map(ResourceLines::row)
                .forEach(rows::add);
        return rows.size() == 1 ? List.of() : Output.table(rows);
    }

    private static List<String> row(NodeStatus status) {
        MemoryUse use = status.memory().orElseThrow();
        String shares = use.shares().stream()
                .filter(share -> share.usedBytes() >= MIN_SHOWN_BYTES)
                .sorted(Comparator.comparingLong(MemoryUse.Share::usedBytes).reversed())
                .limit(MAX_USERS)
                .map(share -> share.name() + " " + mebibytes(share.usedBytes()) + "/" + mebibytes(share.limitBytes()))
                .collect(Collectors.joining(", "));
        return List.of(
                status.id().toString(),
                status.connections()
                        .map(counts -> counts.open() + "/" + counts.max())
                        .orElse("-"),
                Long.toString(use.heapBytes() >> 20),
                shares.isEmpty() ? "-" : shares);
    }

    private static String mebibytes(long bytes) {
        // String.format would load the locale data, which takes 7 ms.
        long tenths = Math.round(bytes * 10.0 / (1 << 20));
        return tenths / 10 + "." + tenths % 10;
    }
}
