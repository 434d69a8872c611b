package io.balsa.raft.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a node that follows its list sends to its peers. Each component is a line of text, and later versions may append others.
 *
 * @param names in the list with which the node was started
 * @param addresses of those nodes, in the same order; an unknown one is empty
 * @param isJoining whether it has no data, bootstraps nothing, and waits to be added
 */
record Announcement(List<String> names, List<String> addresses, boolean isJoining) {
    byte[] encode() {
        return (String.join(" ", names) + "\n" + String.join(" ", addresses) + "\n" + isJoining).getBytes(UTF_8);
    }

    /** Empty if the bytes are malformed. */
    static Optional<Announcement> decode(byte[] bytes) {
        String[] lines = new String(bytes, UTF_8).split("\n", -1);
        if (lines.length < 3) {
            return Optional.empty();
        }
        List<String> addresses = List.of(lines[1].split(" ", -1));
        try {
            List<String> names = Arrays.stream(lines[0].split(" ", -1))
                    .map(name -> NodeId.of(name).name())
                    .toList();
            return addresses.size() != names.size()
                    ? Optional.empty()
                    : Optional.of(new Announcement(names, addresses, lines[2].equals("true")));
        } catch (IllegalArgumentException notAName) {
            return Optional.empty();
        }
    }
}
