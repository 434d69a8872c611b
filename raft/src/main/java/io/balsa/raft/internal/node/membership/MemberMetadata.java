package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The metadata that a node was configured with, such as the zones of the members.
 *
 * @param byName the metadata by {@link NodeId#name}, since a member keeps it on a new disk, where it has a new ID
 */
public record MemberMetadata(Map<String, Map<String, String>> byName) {
    public static final MemberMetadata NONE = new MemberMetadata(Map.of());

    public MemberMetadata {
        byName = Map.copyOf(byName);
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    /** Returns the metadata of those of these members that have some. */
    public Map<NodeId, Map<String, String>> of(Configuration members) {
        return byName.isEmpty()
                ? Map.of()
                : members.members().stream()
                        .filter(member -> byName.containsKey(member.name()))
                        .collect(Collectors.toUnmodifiableMap(member -> member, member -> byName.get(member.name())));
    }
}
