package io.balsa.server.demo;

import io.balsa.server.terminal.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** What each node answers, as a table that a terminal draws again and again. Elsewhere only {@link #keep} prints it. */
final class PartitionTable {
    private static final String ROW = "  %-6s%-10s| %-10s%-13s%-10s| %-8s%s";
    private static final String LINE = "  " + "-".repeat(16) + "+" + "-".repeat(34) + "+" + "-".repeat(22);
    private static final String CUT = "  " + "~".repeat(26) + " no connection " + "~".repeat(33);
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private final Terminal terminal;
    private final Map<String, PartitionTraffic> traffic;
    private Set<String> cutOff = Set.of();
    private int drawnLines;

    PartitionTable(Terminal terminal, Map<String, PartitionTraffic> traffic) {
        this.terminal = terminal;
        this.traffic = traffic;
    }

    /** Draws a line between these nodes and the others. */
    void partition(Set<String> nodes) {
        cutOff = nodes;
    }

    /** Replaces the table that was drawn last. */
    void draw() {
        if (terminal.isInteractive()) {
            print();
        }
    }

    /** Draws it a last time; the next one comes below. */
    void keep() {
        print();
        drawnLines = 0;
    }

    private void print() {
        // A line that wraps would count as two when the next table replaces this one.
        List<String> lines = lines().stream()
                .map(line -> line.length() < terminal.width() ? line : line.substring(0, terminal.width() - 1))
                .toList();
        // Moves the cursor up by these lines, and clears the screen below.
        String back = drawnLines == 0 ? "" : "\033[" + drawnLines + "A\033[J";
        terminal.line(back + String.join(System.lineSeparator(), lines));
        drawnLines = lines.size();
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "  %-16s| %-33s| %s", "", "cp: orders", "ap: visits"));
        lines.add(String.format(Locale.ROOT, ROW, "node", "mode", "write", "strong read", "old read", "write", "read"));
        lines.add(LINE);
        cutOff.forEach(node -> lines.add(row(node)));
        if (!cutOff.isEmpty()) {
            lines.add(CUT);
        }
        traffic.keySet().stream().filter(node -> !cutOff.contains(node)).forEach(node -> lines.add(row(node)));
        return lines;
    }

    /** Of a failure, the report has the rest. */
    private static String firstWord(String answer) {
        return answer.split("[: ]", 2)[0];
    }

    private String row(String name) {
        PartitionTraffic node = traffic.get(name);
        // A busy host delays even the refusals of a node without a quorum.
        boolean isWaiting =
                System.nanoTime() - node.askedNanos > SLOW_NANOS && !node.order.equals(PartitionNode.NO_QUORUM);
        return String.format(
                Locale.ROOT,
                ROW,
                name,
                node.mode,
                isWaiting ? "waits" : firstWord(node.order),
                isWaiting ? "waits" : firstWord(node.orders),
                firstWord(node.knownOrders),
                firstWord(node.visit),
                node.visits.size());
    }
}
