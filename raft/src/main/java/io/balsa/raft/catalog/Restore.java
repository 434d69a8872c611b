package io.balsa.raft.catalog;

import io.balsa.raft.catalog.Incarnation.Phase;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The order to replace a group by restored data. It is saved on one host, which carries it out with {@link
 * CatalogCalls#restore}. It names the incarnation that it replaces, so of several such orders on different hosts only one succeeds.
 *
 * @param wanted the next incarnation, whose only initial member has the data
 * @param former the members whose hosts then get a replica again
 */
public record Restore(Incarnation wanted, Configuration former) {
    /**
     * Sets a restored incarnation apart from any other. No application uses this key by accident. Its value is a random ID, and then the
     * former hosts, which earlier versions leave out.
     */
    static final String PROPERTY = "\0restored";

    /** How to undo a restore. */
    static final String WAY_BACK =
            "restore a backup, or the former data from replaced/ in the data directory of a former host";

    /**
     * Makes the order.
     *
     * @param entry what the host has saved about the name
     * @param unfinished the order that this one supersedes
     * @param first the member with the data
     */
    public static Restore of(Optional<byte[]> entry, Optional<byte[]> unfinished, Configuration first, UUID id) {
        Incarnation known =
                entry.map(CatalogEntry::decode).orElse(CatalogEntry.NONE).incarnation();
        Set<NodeId> hosts = votingHosts(known);
        unfinished
                .map(Restore::decode)
                .filter(earlier -> earlier.wanted.isSameGroup(known))
                .ifPresent(earlier -> hosts.addAll(earlier.former.voters()));
        Map<String, String> properties = new TreeMap<>(known.properties());
        properties.put(PROPERTY, id + " " + Roster.encodeIds(hosts));
        return new Restore(
                new Incarnation(known.number() + 1, Phase.CREATING, first, properties, Configuration.EMPTY, List.of()),
                hosts.isEmpty() ? Configuration.EMPTY : Configuration.of(List.copyOf(hosts)));
    }

    /** Including those that are being added, and those that an earlier restore has not added yet. */
    private static Set<NodeId> votingHosts(Incarnation known) {
        Set<NodeId> hosts = Stream.concat(known.voters().stream(), known.addedVoters().stream())
                .map(Incarnation::hostOf)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<NodeId> former = formerHosts(known);
        for (NodeId host : former) {
            if (hosts.size() + known.members().removed().size() < former.size()) {
                hosts.add(host);
            }
        }
        return hosts;
    }

    /** The hosts of the voters of the group that this one has replaced; none unless it was restored. */
    static Set<NodeId> formerHosts(Incarnation restored) {
        String[] words = restored.properties().getOrDefault(PROPERTY, "").split(" ", -1);
        return Roster.decodeIds(words.length > 1 ? words[1] : "");
    }

    /** What a group lacks because a restore has not finished, with the way out. Every host knows that, also if the restoring one is gone. */
    static Optional<String> whatIsMissing(Name name, Roster roster) {
        Incarnation known = name.known;
        if (!known.keepsReplaced()) {
            return Optional.empty();
        } else if (known.phase() != Phase.ACTIVE) {
            return Optional.of("group '" + name.group
                    + "' waits for a restore; start the host that restores it. If that has failed, " + WAY_BACK);
        }
        int voters = known.voters().size();
        int former = formerHosts(known).size();
        List<String> added = known.addedVoters().stream().map(NodeId::name).toList();
        long hosts = roster.members().stream().filter(roster::takesReplicas).count();
        boolean isAsWanted = added.isEmpty() && (voters >= hosts || hasAddedAll(known));
        if (voters >= former || isAsWanted) {
            return Optional.empty();
        }
        return Optional.of("group '" + name.group + "' has " + voters + " of the " + former
                + " voters that it had before its restore; "
                + (added.isEmpty()
                        ? "call join(group) on other hosts"
                                + (voters + known.members().removed().size() < former
                                        ? ""
                                        : ", or recover(group) to keep that number")
                        : added + " have not caught up. If they can't open its data, " + WAY_BACK));
    }

    /** Whether each former host has got a member. Only an operator removes one without a substitute. */
    private static boolean hasAddedAll(Incarnation restored) {
        return Stream.concat(restored.members().members().stream(), restored.members().removed().stream())
                .map(Incarnation::hostOf)
                .toList()
                .containsAll(formerHosts(restored));
    }

    /** Whether this replica is the one that starts from the restored data. */
    public boolean isFor(CatalogEntry entry) {
        return entry.incarnation().isSameGroup(wanted) && !entry.joins();
    }

    /** Whether this replica starts from the data of any order. */
    public static boolean isFirstReplica(CatalogEntry entry) {
        return entry.incarnation().properties().containsKey(PROPERTY) && !entry.joins();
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
