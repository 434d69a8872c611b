package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides whether enough hosts have promised a name to a group, or have stopped it. Used with the catalog's lock held. */
final class Confirmations {
    private final GroupCatalog catalog;

    Confirmations(GroupCatalog catalog) {
        this.catalog = catalog;
    }

    /** Whether the group may enter its next phase. */
    boolean isConfirmed(Name name) {
        Phase phase = name.known.phase();
        return phase == Phase.CREATING ? isPromised(name) : phase == Phase.DELETING && isStopped(name);
    }

    private boolean isPromised(Name name) {
        Set<NodeId> promised = entries(name, other -> other.isLive() && other.isSameGroup(name.known))
                .keySet();
        return promised.containsAll(name.known.initialHosts()) && catalog.isQuorum(promised);
    }

    /**
     * The committed members that this host knows may be outdated. But any change of them needs a majority of their voters, so one of the hosts
     * that have stopped reports it, and so on up to the latest.
     */
    boolean isStopped(Name name) {
        Map<NodeId, CatalogEntry> stopped =
                entries(name, other -> other.number() == name.known.number() && other.isStopping());
        Configuration committed = name.known.members();
        return catalog.isQuorum(stopped.keySet())
                && Stream.concat(Stream.of(committed), stopped.values().stream().map(CatalogEntry::lastMembers))
                        .filter(members ->
                                members.removed().size() >= committed.removed().size())
                        .flatMap(members -> Stream.of(members.voters(), members.outgoingVoters()))
                        .allMatch(voters -> canStop(stopped.keySet(), voters));
    }

    /** Whether these hosts have a majority of the voters. A lost voter can't report later members, so it counts only if all hosts stop. */
    boolean canStop(Set<NodeId> hosts, List<NodeId> voters) {
        Roster roster = catalog.roster();
        boolean areAll = hosts.containsAll(roster.members());
        long stopped = voters.stream()
                .filter(voter -> roster.isLost(voter) ? areAll : hosts.contains(Incarnation.hostOf(voter)))
                .count();
        return voters.isEmpty() || 2 * stopped > voters.size();
    }

    private Map<NodeId, CatalogEntry> entries(Name name, Predicate<Incarnation> test) {
        Map<NodeId, CatalogEntry> entries = new TreeMap<>(name.heard);
        entries.put(catalog.self, name.saved);
        entries.values().removeIf(entry -> !test.test(entry.incarnation()));
        return entries;
    }
}
