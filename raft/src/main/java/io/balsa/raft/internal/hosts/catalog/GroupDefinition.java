package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What rebuilds a group besides its data. A backup stores it as a {@link CatalogEntry}.
 *
 * @param properties those that the application has given
 * @param hosts those of its voters
 */
public record GroupDefinition(Map<String, String> properties, Set<NodeId> hosts) {
    /**
     * Reads the definition that came with restored data.
     *
     * @param entry empty in the backups of earlier versions
     * @param members those that the data itself names
     * @throws IllegalArgumentException if the entry is malformed
     */
    public static GroupDefinition of(Optional<byte[]> entry, Configuration members) {
        GroupDefinition saved =
                of(entry.map(CatalogEntry::decode).orElse(CatalogEntry.NONE).incarnation());
        return saved.hosts.isEmpty()
                ? new GroupDefinition(
                        saved.properties,
                        members.voters().stream().map(Incarnation::hostOf).collect(Collectors.toSet()))
                : saved;
    }

    static GroupDefinition of(Incarnation group) {
        return new GroupDefinition(group.givenProperties(), Restore.votingHosts(group));
    }

    /** Whether these bytes are an encoded definition. */
    public static boolean isIn(byte[] bytes) {
        try {
            CatalogEntry.decode(bytes);
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    Configuration voters() {
        return hosts.isEmpty() ? Configuration.EMPTY : Configuration.of(List.copyOf(hosts));
    }

    public byte[] encode() {
        Incarnation group = new Incarnation(0, Phase.CREATING, voters(), properties, Configuration.EMPTY, List.of());
        return new CatalogEntry(group, Optional.empty(), false, Configuration.EMPTY).encode();
    }
}
