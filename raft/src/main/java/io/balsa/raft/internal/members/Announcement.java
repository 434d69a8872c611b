package io.balsa.raft.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a worker, or a node that follows its list, sends to its peers. Each component is a line of text, and later versions may append others.
 *
 * @param names of the voters in the list with which the node was started
 * @param addresses of those nodes, in the same order; an unknown one is empty
 * @param dropped the names that the list lacks, of the nodes that were members when it started
 * @param voters of the cluster whose data it has; empty if it has none, and bootstraps nothing
 * @param workers in the list. Versions without workers ignore this line, so they never promote one
 */
record Announcement(
        List<String> names, List<String> addresses, List<String> dropped, List<NodeId> voters, List<String> workers) {
    /** Whether the list has a node, in any role. */
    boolean lists(String name) {
        return names.contains(name) || workers.contains(name);
    }

    byte[] encode() {
        return Stream.of(
                        names,
                        addresses,
                        dropped,
                        voters.stream().map(NodeId::value).toList(),
                        workers)
                .map(line -> String.join(" ", line))
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8);
    }

    /** Empty if the bytes are malformed. */
    static Optional<Announcement> decode(byte[] bytes) {
        String[] lines = new String(bytes, UTF_8).split("\n", -1);
        if (lines.length < 4) {
            return Optional.empty();
        }
        List<String> addresses = List.of(lines[1].split(" ", -1));
        try {
            return Optional.of(new Announcement(
                            namesOf(parse(lines[0])),
                            addresses,
                            namesOf(parse(lines[2])),
                            parse(lines[3]),
                            namesOf(parse(lines.length > 4 ? lines[4] : ""))))
                    .filter(decoded -> decoded.names.size() == addresses.size());
        } catch (IllegalArgumentException notAName) {
            return Optional.empty();
        }
    }

    static List<String> namesOf(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::name).toList();
    }

    private static List<NodeId> parse(String line) {
        return line.isEmpty()
                ? List.of()
                : Stream.of(line.split(" ", -1)).map(NodeId::of).toList();
    }
}
