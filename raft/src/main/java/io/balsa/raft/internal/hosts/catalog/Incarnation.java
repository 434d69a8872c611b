package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a host knows of the latest group with some name. It only advances: through the phases, and then to the next number. So hosts can
 * exchange it in any order, and a deleted one is its own tombstone.
 *
 * @param number how many groups had this name before
 * @param initial the initial members; empty for a group that was bootstrapped from the member lists of its hosts
 * @param members the latest committed members that are known, never joint; empty if none are. A demoted voter stays a voter here, so that they only advance
 * @param moves those that are not over
 */
public record Incarnation(
        long number,
        Phase phase,
        Configuration initial,
        Map<String, String> properties,
        Configuration members,
        List<Move> moves) {
    public enum Phase {
        /** A host that stores this promises the name to these initial members. No replica starts yet. */
        CREATING,
        ACTIVE,
        /** Like {@link #DELETING}, for a {@link Restore}: hosts set their replicas aside, and only a restore takes the name. */
        REPLACING,
        /** A host that stores this has stopped its replica for good. A majority may still run elsewhere. */
        DELETING,
        /** No majority can run any more, so the name is free. */
        DELETED
    }

    /** Of a name that was never used. */
    static final Incarnation NONE = tombstone(-1);

    /** Of a group that was bootstrapped from member lists, as in all released versions. */
    static final Incarnation LISTED =
            new Incarnation(0, Phase.ACTIVE, Configuration.EMPTY, Map.of(), Configuration.EMPTY, List.of());

    /** Leaves space for a hash within the 64 characters of a name in a frame. */
    private static final int MAX_PREFIX = 40;

    public Incarnation {
        properties = Collections.unmodifiableSortedMap(new TreeMap<>(properties));
        moves = moves.stream()
                .filter(move -> (phase == Phase.ACTIVE || phase == Phase.REPLACING) && !move.isOver(members))
                .distinct()
                .sorted(Move.ORDER)
                .toList();
    }

    static Incarnation tombstone(long number) {
        return new Incarnation(number, Phase.DELETED, Configuration.EMPTY, Map.of(), Configuration.EMPTY, List.of());
    }

    /** The host of a replica. Its first replica of a group has the host's own id. */
    public static NodeId hostOf(NodeId replica) {
        return replica.isOnNewDisk() ? NodeId.of(replica.name()) : replica;
    }

    /** Whether the group was bootstrapped from member lists. Hosts of released versions may be among its members. */
    public boolean isListed() {
        return phase != Phase.DELETED && initial.isEmpty();
    }

    /** The name in Raft's messages. It differs between incarnations, so a replica that was down can't talk to a successor. */
    public String wireName(String group) {
        if (isListed()) {
            return group;
        }
        UUID hash = UUID.nameUUIDFromBytes((group + " " + number + " " + initial).getBytes(StandardCharsets.UTF_8));
        return group.substring(0, Math.min(group.length(), MAX_PREFIX)) + "#"
                + Long.toHexString(hash.getLeastSignificantBits());
    }

    boolean isLive() {
        return phase.compareTo(Phase.ACTIVE) <= 0;
    }

    /** Whether its replicas stop for good, and the name is not free yet. */
    boolean isStopping() {
        return phase == Phase.REPLACING || phase == Phase.DELETING;
    }

    /** Whether a restore is replacing this group, or has made it. Hosts keep the replaced data for that long. */
    public boolean keepsReplaced() {
        return phase == Phase.REPLACING || (isLive() && properties.containsKey(Restore.PROPERTY));
    }

    /** The members that become voters without replacing one. */
    List<NodeId> addedVoters() {
        return moves.stream()
                .filter(move -> move.leaving().isEmpty())
                .map(Move::joining)
                .distinct()
                .toList();
    }

    /** Whether a host has started it from its list, and none is known to have seen it commit. */
    boolean mayBeUnborn() {
        return isListed() && isLive() && members.isEmpty();
    }

    /** A host that starts a name from its list does not know the properties that a restore may have given that group. */
    boolean isSameGroup(Incarnation other) {
        return number == other.number
                && initial.voters().equals(other.initial.voters())
                && (properties.equals(other.properties) || equals(LISTED) || other.equals(LISTED));
    }

    /** Oldest first. A host has several while it replaces a lost one. */
    List<NodeId> membersOn(NodeId host) {
        return members.members().stream().filter(id -> hostOf(id).equals(host)).toList();
    }

    Optional<NodeId> memberOn(NodeId host) {
        return membersOn(host).stream().max(Comparator.naturalOrder());
    }

    /** The latest that are known, or else the initial ones. */
    List<NodeId> voters() {
        return (members.isEmpty() ? initial : members).voters();
    }

    Set<NodeId> initialHosts() {
        return initial.voters().stream().map(Incarnation::hostOf).collect(Collectors.toSet());
    }

    /** The hosts that have or are getting a member. */
    Set<NodeId> hosts() {
        return Stream.of(
                        voters(),
                        members.learners(),
                        moves.stream().map(Move::joining).toList())
                .flatMap(List::stream)
                .map(Incarnation::hostOf)
                .collect(Collectors.toSet());
    }

    /** Whether a move adds or replaces this member. */
    boolean isMoving(NodeId member) {
        return moves.stream()
                .anyMatch(
                        move -> move.joining().equals(member) || move.leaving().equals(Optional.of(member)));
    }

    /** The properties that the application has given. */
    public Map<String, String> givenProperties() {
        Map<String, String> given = new TreeMap<>(properties);
        given.remove(Restore.PROPERTY);
        return Collections.unmodifiableMap(given);
    }

    Incarnation in(Phase next) {
        Configuration known = next == Phase.ACTIVE && members.isEmpty() ? initial : members;
        return new Incarnation(number, next, initial, properties, known, moves);
    }

    Incarnation with(Move move) {
        List<Move> more = Stream.concat(moves.stream(), Stream.of(move)).toList();
        return new Incarnation(number, phase, initial, properties, members, more);
    }

    Incarnation withMembers(Configuration committed) {
        return new Incarnation(number, phase, initial, properties, later(members, committed), moves);
    }

    /** Combines this with what another host knows. */
    Incarnation merge(Incarnation other) {
        if (equals(other)) {
            return this;
        }
        if (number != other.number) {
            return number > other.number ? this : other;
        }
        Incarnation ahead = phase.compareTo(other.phase) >= 0 ? this : other;
        if (ahead.phase == Phase.DELETED) {
            return ahead;
        }
        if (!isSameGroup(other)) {
            // Rivals for the name. A host keeps its promise, so at most one of them becomes active.
            return other.mayBeUnborn() ? this : ahead;
        }
        return new Incarnation(
                number,
                ahead.phase,
                later(initial, other.initial),
                properties.isEmpty() ? other.properties : properties,
                later(members, other.members),
                Stream.concat(moves.stream(), other.moves.stream()).toList());
    }

    /** Among equals, which differ in addresses, all hosts must choose the same. */
    private static Configuration later(Configuration first, Configuration second) {
        Configuration one = withoutDemotions(first, second);
        Configuration other = withoutDemotions(second, first);
        int order = Long.compare(age(one), age(other));
        return (order != 0
                                ? order
                                : one.addresses()
                                        .toString()
                                        .compareTo(other.addresses().toString()))
                        >= 0
                ? one
                : other;
    }

    /** A demotion lowers the age, and would hide the changes after it. */
    private static Configuration withoutDemotions(Configuration members, Configuration other) {
        Map<Boolean, List<NodeId>> hasVoted =
                members.learners().stream().collect(Collectors.partitioningBy(other::isVoter));
        return new Configuration(
                Stream.concat(members.voters().stream(), hasVoted.get(true).stream())
                        .toList(),
                members.outgoingVoters(),
                hasVoted.get(false),
                members.removed(),
                members.addresses());
    }

    /** Grows with each change of members, since an id only ever goes from learner to voter to removed. */
    private static long age(Configuration members) {
        return members.learners().size()
                + 2L * members.voters().size()
                + 3L * members.removed().size();
    }
}
