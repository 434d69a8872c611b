package io.balsa.raft.catalog;

import io.balsa.raft.catalog.Incarnation.Phase;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The order to replace a group by restored data. It is saved on one host, which carries it out with {@link
 * CatalogCalls#restore}. It names the incarnation that it replaces, so of several such orders on different hosts only one succeeds.
 *
 * @param wanted the next incarnation, whose only initial member has the data
 * @param former the members whose hosts then get a replica again
 */
public record Restore(Incarnation wanted, Configuration former) {
    /** Sets a restored incarnation apart from any other. No application uses this key by accident. */
    static final String PROPERTY = "\0restored";

    /**
     * Makes the order.
     *
     * @param entry what the host has saved about the name
     * @param first the member with the data
     */
    public static Restore of(Optional<byte[]> entry, Configuration first, UUID id) {
        Incarnation known =
                entry.map(CatalogEntry::decode).orElse(CatalogEntry.NONE).incarnation();
        Map<String, String> properties = new TreeMap<>(known.properties());
        properties.put(PROPERTY, id.toString());
        return new Restore(
                new Incarnation(known.number() + 1, Phase.CREATING, first, properties, Configuration.EMPTY, List.of()),
                known.hosts().isEmpty() ? Configuration.EMPTY : Configuration.of(votingHosts(known)));
    }

    /** Including those that are being added, as after an earlier restore. */
    private static List<NodeId> votingHosts(Incarnation known) {
        Stream<NodeId> added =
                known.moves().stream().filter(move -> move.leaving().isEmpty()).map(Move::joining);
        return Stream.concat(known.voters().stream(), added)
                .map(Incarnation::hostOf)
                .distinct()
                .toList();
    }

    /** Whether this replica is the one that starts from the restored data. */
    public boolean isFor(CatalogEntry entry) {
        return entry.incarnation().isSameGroup(wanted) && !entry.joins();
    }

    public byte[] encode() {
        return new CatalogEntry(wanted, Optional.empty(), false, former).encode();
    }

    /** Throws an {@link IllegalArgumentException} if the bytes are malformed. */
    public static Restore decode(byte[] bytes) {
        CatalogEntry entry = CatalogEntry.decode(bytes);
        return new Restore(entry.incarnation(), entry.lastMembers());
    }
}
