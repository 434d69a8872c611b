package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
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
     * former hosts and possibly {@link #REBUILT}, which earlier versions leave out.
     */
    static final String PROPERTY = "\0restored";

    /** Marks a group whose former hosts come from a backup. They may not exist in this cluster, so its leader chooses the hosts. */
    private static final String REBUILT = " rebuilt";

    /** How to undo a restore. */
    static final String WAY_BACK =
            "restore a backup, or the former data from replaced/ in the data directory of a former host";

    /**
     * Makes the order. A group that exists keeps its properties and hosts; any other gets those of the data.
     *
     * @param entry what the host has saved about the name
     * @param unfinished the order that this one supersedes
     * @param first the member with the data
     */
    public static Restore of(
            Optional<byte[]> entry, Optional<byte[]> unfinished, GroupDefinition ofData, Configuration first, UUID id) {
        Incarnation known =
                entry.map(CatalogEntry::decode).orElse(CatalogEntry.NONE).incarnation();
        Set<NodeId> hosts = votingHosts(known);
        unfinished
                .map(Restore::decode)
                .filter(earlier -> earlier.wanted.isSameGroup(known))
                .ifPresent(earlier -> hosts.addAll(earlier.former.voters()));
        // Earlier versions also delete a group in order to restore it, and their backups have no properties.
        boolean isGone = known.phase() == Phase.DELETED
                || (known.phase() == Phase.DELETING && !ofData.properties().isEmpty());
        GroupDefinition group = isGone ? ofData : new GroupDefinition(known.givenProperties(), hosts);
        boolean rebuilds = isGone || (isRebuilt(known) && neverAdded(known) > 0);
        return new Restore(
                new Incarnation(
                        known.number() + 1,
                        Phase.CREATING,
                        first,
                        propertiesOf(group, id, rebuilds),
                        Configuration.EMPTY,
                        List.of()),
                rebuilds ? Configuration.EMPTY : group.voters());
    }

    /**
     * The first catalog entry of data that is put into a stopped host under a new name. Such a group needs no order and no other host to start.
     *
     * @return empty if the group has neither properties nor further hosts
     */
    public static Optional<byte[]> entryWithoutOrder(GroupDefinition group) {
        if (group.properties().isEmpty() && group.hosts().size() <= 1) {
            return Optional.empty();
        }
        Incarnation listed = new Incarnation(
                0,
                Phase.ACTIVE,
                Configuration.EMPTY,
                propertiesOf(group, new UUID(0, 0), true),
                Configuration.EMPTY,
                List.of());
        return Optional.of(new CatalogEntry(listed, Optional.empty(), false, Configuration.EMPTY).encode());
    }

    private static Map<String, String> propertiesOf(GroupDefinition group, UUID id, boolean rebuilds) {
        Map<String, String> properties = new TreeMap<>(group.properties());
        properties.put(PROPERTY, id + " " + Roster.encodeIds(group.hosts()) + (rebuilds ? REBUILT : ""));
        return properties;
    }

    /** Whether a group was restored under an unused name. */
    public static boolean isRebuilt(Incarnation group) {
        return group.properties().getOrDefault(PROPERTY, "").split(" ", -1).length > 2;
    }

    /** How many of its former voters a restored group has certainly never had. An operator may have removed the others on purpose. */
    static int neverAdded(Incarnation restored) {
        return formerHosts(restored).size()
                - Math.max(1, restored.voters().size())
                - restored.addedVoters().size()
                - restored.members().removed().size();
    }

    /** Including those that are being added, and those that an earlier restore has not added yet. */
    static Set<NodeId> votingHosts(Incarnation known) {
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

    /**
     * What a restored group lacks, with the remedy.
     *
     * @param isWarning whether the restore has done all that it can. The group is healthy then, with fewer voters
     */
    record Shortfall(String text, boolean isWarning) {}

    /** Every host knows what a group lacks, also if the restoring one is gone. */
    static Optional<Shortfall> whatIsMissing(Name name, GroupCatalog catalog) {
        Incarnation known = name.known;
        if (!known.keepsReplaced()) {
            return Optional.empty();
        } else if (known.phase() != Phase.ACTIVE) {
            return Optional.of(new Shortfall(
                    "group '" + name.group
                            + "' waits for a restore; start the host that restores it. If that has failed, " + WAY_BACK,
                    false));
        }
        int voters = Math.max(1, known.voters().size());
        int former = formerHosts(known).size();
        if (voters >= former) {
            return Optional.empty();
        }
        String lack = "group '" + name.group + "' has " + voters + " of the " + former
                + " voters that it had before its restore; ";
        List<String> coming = Stream.concat(known.addedVoters().stream(), catalog.leaderSteps.nextHosts(name).stream())
                .map(NodeId::name)
                .toList();
        // After another restore, nothing reports the voters that were removed.
        boolean forgetsVoters =
                !known.members().removed().isEmpty() && votingHosts(known).size() < former;
        String ofRemoved =
                forgetsVoters ? ". A restore or recover(group) stops counting the voters that were removed" : "";
        if (!coming.isEmpty()) {
            return Optional.of(new Shortfall(
                    lack + coming
                            + " have not caught up. If they lack disk space, delete copies in replaced/ there. If they can't open its data, "
                            + WAY_BACK + ofRemoved,
                    false));
        } else if (hasShrunkOnPurpose(known, catalog.roster())) {
            return Optional.empty();
        }
        return Optional.of(
                new Shortfall(lack + "start or add other hosts, and call join(group) there" + ofRemoved, true));
    }

    /** Whether all voters were added, and an operator has removed some. A leader removes only the members of hosts that leave. */
    private static boolean hasShrunkOnPurpose(Incarnation restored, Roster roster) {
        List<NodeId> removed =
                restored.members().removed().stream().map(Incarnation::hostOf).toList();
        return neverAdded(restored) <= 0
                && removed.stream().allMatch(roster::hasNeverLeft)
                && formerHosts(restored).stream()
                        .filter(roster.hosts()::containsKey)
                        .allMatch(host -> restored.hosts().contains(host) || removed.contains(host));
    }

    /** Whether this replica is the one that starts from the restored data. */
    public boolean isFor(CatalogEntry entry) {
        return entry.incarnation().isSameGroup(wanted) && !entry.joins();
    }

    /** Whether this replica starts from the data of any order. */
    public static boolean isFirstReplica(CatalogEntry entry) {
        return entry.incarnation().properties().containsKey(PROPERTY) && !entry.joins() && !entry.usesMemberList();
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
