package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of a cluster. It only advances, so hosts can merge their copies in any order. {@link HostAgreement} has the protocol.
 *
 * @param origin sets the cluster apart from others with its ID: the lowest store ID among the hosts that first agreed
 * @param epoch how often all hosts have agreed on a single view; 0 while the views come from their lists
 * @param views sets of {@linkplain #idOf IDs}. A quorum is a majority of each
 * @param deciders the hosts that had met when they first changed a name or agreed; empty until then
 */
public record Roster(String origin, long epoch, Map<NodeId, Host> hosts, Set<Set<NodeId>> views, Set<NodeId> deciders) {
    /** Of two concurrent changes, the later state wins. */
    enum State {
        ACTIVE,
        /** It gets no new replicas. */
        DRAINING,
        /** It was down, empty and on no list. It becomes active when it returns. */
        UNLISTED,
        REMOVED
    }

    /**
     * @param generation how many data directories it has lost
     * @param version 0 if it was only listed, and has not been heard of
     * @param disk the store ID of its data directory. Empty in generation 0, where the first contact counts, and after it was abandoned
     */
    record Host(int generation, long version, State state, String disk, String address) {
        private static final Comparator<Host> ORDER = Comparator.comparingInt(Host::generation)
                .thenComparingLong(Host::version)
                .thenComparing(Host::state)
                .thenComparing(Host::disk)
                .thenComparing(Host::address);

        boolean isMember() {
            return state == State.ACTIVE || state == State.DRAINING;
        }

        Host in(State next) {
            return next == state ? this : new Host(generation, version + 1, next, disk, address);
        }

        Host at(String next) {
            return new Host(generation, version + 1, state, disk, next);
        }

        Host onDisk(String next) {
            return new Host(generation + 1, version + 1, state, next, address);
        }
    }

    private static final Host UNKNOWN = new Host(0, 0, State.UNLISTED, "", "");

    public Roster {
        hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
        views = Set.copyOf(views);
        deciders = Set.copyOf(deciders);
    }

    Host host(NodeId name) {
        return hosts.getOrDefault(name, UNKNOWN);
    }

    /** The hosts that are active or draining. */
    public SortedSet<NodeId> members() {
        SortedSet<NodeId> members = new TreeSet<>(hosts.keySet());
        members.removeIf(name -> !host(name).isMember());
        return members;
    }

    /** Whether a host was never drained, removed or given a new disk. Joining takes up to two versions; a later one may be a return. */
    boolean hasNeverLeft(NodeId name) {
        return takesReplicas(name) && host(name).generation() == 0 && host(name).version() <= 2;
    }

    /** False only after an operator's order. A host of an earlier version may be in no roster. */
    boolean takesReplicas(NodeId name) {
        State state = host(name).state();
        return state == State.ACTIVE || state == State.UNLISTED;
    }

    /** The ID of a host with its current data directory, which is also that of its first replica of any group. */
    public NodeId idOf(NodeId name) {
        return nextReplicaOn(name, Configuration.EMPTY).orElse(name);
    }

    Optional<NodeId> nextReplicaOn(NodeId name, Configuration members) {
        return Move.nextReplicaOn(name, host(name).generation(), members);
    }

    /** Whether an operator has given up the data directory in which this ID began. */
    boolean isLost(NodeId id) {
        return Move.generationOf(id) < host(Incarnation.hostOf(id)).generation();
    }

    private Set<NodeId> idsOf(Collection<NodeId> names) {
        return names.stream().map(this::idOf).collect(Collectors.toSet());
    }

    /** A host on a new disk has forgotten its promises, so it counts in no earlier view. A removed one counts until its views go. */
    boolean isQuorum(Set<NodeId> names) {
        Set<NodeId> ids = idsOf(names);
        return views.isEmpty()
                ? names.containsAll(members())
                : views.stream().allMatch(view -> 2 * count(view, ids::contains) > view.size());
    }

    /** Whether these hosts overlap each majority of each view. Only the operator can waive the promises of a lost disk. */
    boolean blocksOthers(Set<NodeId> names) {
        Set<NodeId> ids = idsOf(names);
        return views.stream()
                .allMatch(view -> 2 * count(view, id -> ids.contains(id) || isAbandoned(id)) >= view.size());
    }

    private boolean isAbandoned(NodeId id) {
        return isLost(id) && host(Incarnation.hostOf(id)).disk().isEmpty();
    }

    private static long count(Set<NodeId> view, Predicate<NodeId> test) {
        return view.stream().filter(test).count();
    }

    Roster with(NodeId name, Host host) {
        Map<NodeId, Host> next = new TreeMap<>(hosts);
        next.put(name, host);
        return new Roster(origin, epoch, next, views, deciders);
    }

    /** With the current members as one more view. */
    Roster joint() {
        Set<Set<NodeId>> more = new HashSet<>(views);
        more.add(idsOf(members()));
        return new Roster(origin, epoch, hosts, more, deciders);
    }

    /** With the current members as the only view. */
    Roster agreed() {
        return new Roster(origin, epoch + 1, hosts, Set.of(idsOf(members())), epoch == 0 ? met() : deciders);
    }

    /** Before a name changes. If the quorum needs hosts of earlier versions, these may have met others. */
    Roster deciding() {
        return deciders.isEmpty() && isQuorum(met()) ? new Roster(origin, epoch, hosts, views, met()) : this;
    }

    private Set<NodeId> met() {
        return hosts.keySet().stream().filter(name -> host(name).version() > 0).collect(Collectors.toSet());
    }

    /** A host that has met no other stays in epoch 0, so that it can't overrule the cluster to which it is added. */
    boolean isAgreed() {
        return views.equals(Set.of(idsOf(members()))) && (epoch > 0 || hosts.size() == 1);
    }

    /**
     * Catalogs of unrelated clusters must not meet, since a deletion in one would erase the other's group of that name. New hosts that are a
     * majority of their own list can't tell that a cluster exists, so they become such a cluster if they change a name before they meet it.
     */
    boolean isUnrelatedTo(Roster other) {
        return (epoch > 0 && other.epoch > 0 && !origin.equals(other.origin))
                || (!deciders.isEmpty() && !other.deciders.isEmpty() && Collections.disjoint(deciders, other.deciders));
    }

    Roster merge(Roster other) {
        long latest = Math.max(epoch, other.epoch);
        Map<NodeId, Host> allHosts = new TreeMap<>();
        Set<Set<NodeId>> allViews = new HashSet<>();
        SortedSet<String> origins = new TreeSet<>();
        Set<NodeId> allDeciders = new HashSet<>();
        for (Roster each : List.of(this, other)) {
            allDeciders.addAll(each.deciders);
            each.hosts.forEach((name, host) -> {
                // Once the hosts have agreed, a list only says where to find them.
                if (latest == 0 || host.version() > 0) {
                    allHosts.merge(name, host, BinaryOperator.maxBy(Host.ORDER));
                }
            });
            if (each.epoch == latest) {
                allViews.addAll(each.views);
                origins.add(each.origin);
            }
        }
        return new Roster(origins.first(), latest, allHosts, allViews, allDeciders);
    }

    /** The origin, the epoch, the views, the deciders, and one line per host. Equal rosters have equal lines. */
    public List<String> encode() {
        List<String> lines = new ArrayList<>();
        lines.add(origin);
        lines.add(Long.toString(epoch));
        lines.add(views.stream().map(Roster::encodeIds).sorted().collect(Collectors.joining(" ")));
        lines.add(encodeIds(deciders));
        hosts.forEach((name, host) -> lines.add(name.value() + " " + host.generation() + " " + host.version() + " "
                + host.state() + " " + host.disk() + " " + host.address()));
        return lines;
    }

    /** Throws an {@link IllegalArgumentException} if the lines are malformed. */
    public static Roster decode(List<String> lines) {
        try {
            Map<NodeId, Host> hosts = new TreeMap<>();
            for (String line : lines.subList(4, lines.size())) {
                String[] words = line.split(" ", -1);
                hosts.put(
                        NodeId.of(words[0]),
                        new Host(
                                Integer.parseInt(words[1]),
                                Long.parseLong(words[2]),
                                State.valueOf(words[3]),
                                HexFormat.of().formatHex(HexFormat.of().parseHex(words[4])),
                                words[5]));
            }
            return new Roster(
                    lines.get(0),
                    Long.parseLong(lines.get(1)),
                    hosts,
                    split(lines.get(2), " ").map(Roster::decodeIds).collect(Collectors.toSet()),
                    decodeIds(lines.get(3)));
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the roster of hosts is incomplete", e);
        }
    }

    static String encodeIds(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::value).sorted().collect(Collectors.joining(","));
    }

    static Set<NodeId> decodeIds(String text) {
        return split(text, ",").map(NodeId::of).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<String> split(String text, String separator) {
        return text.isEmpty() ? Stream.empty() : Stream.of(text.split(separator, -1));
    }
}
