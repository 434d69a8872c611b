package io.balsa.raft.core;

import io.balsa.raft.internal.core.ConfigurationCodec;
import io.balsa.raft.internal.core.Invariant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of a group (section 6 of the paper; thesis, chapter 4). Immutable. A server uses the latest configuration in
 * its log, committed or not.
 *
 * @param voters the servers that vote and count for a majority; in a joint configuration, the new ones
 * @param outgoingVoters in a joint configuration, the voters before the change: a majority of them is needed too; otherwise
 *     empty
 * @param learners the servers that receive the log but neither vote nor count for a majority
 * @param removed the servers that were once members; their ids can never join again
 * @param addresses where other servers reach a member, as text that the core does not interpret; a member may have no entry
 *     if its address is configured elsewhere
 */
public record Configuration(
        List<NodeId> voters,
        List<NodeId> outgoingVoters,
        List<NodeId> learners,
        List<NodeId> removed,
        Map<NodeId, String> addresses) {

    /** The configuration of a server that does not know its group yet. It waits until a leader contacts it. */
    public static final Configuration EMPTY = new Configuration(List.of(), List.of(), List.of(), List.of(), Map.of());

    public Configuration {
        voters = sorted(voters);
        outgoingVoters = sorted(outgoingVoters);
        learners = sorted(learners);
        removed = SortedIds.of(removed);
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        for (NodeId learner : learners) {
            Invariant.check(!voters.contains(learner) && !outgoingVoters.contains(learner), "a learner does not vote");
        }
        for (NodeId gone : removed) {
            Invariant.check(!voters.contains(gone) && !learners.contains(gone), "a removed server is not a member");
        }
        Invariant.check(
                !voters.isEmpty() || (outgoingVoters.isEmpty() && learners.isEmpty()), "a group of members has voters");
    }

    /** A group of voters whose addresses are configured elsewhere. */
    public static Configuration of(List<NodeId> voters) {
        return new Configuration(voters, List.of(), List.of(), List.of(), Map.of());
    }

    /** A group of voters with their addresses. */
    public static Configuration of(Map<NodeId, String> voters) {
        return new Configuration(List.copyOf(voters.keySet()), List.of(), List.of(), List.of(), voters);
    }

    private static List<NodeId> sorted(List<NodeId> ids) {
        return List.copyOf(new TreeSet<>(ids));
    }

    /** Whether this server does not know its group yet; see {@link #EMPTY}. */
    public boolean isEmpty() {
        return voters.isEmpty();
    }

    /** Whether voters are being changed, so that a majority of the old and of the new ones is needed. */
    public boolean isJoint() {
        return !outgoingVoters.isEmpty();
    }

    /** Whether a server is among the voters, or among the outgoing voters of a joint configuration. */
    public boolean isVoter(NodeId id) {
        return voters.contains(id) || outgoingVoters.contains(id);
    }

    public boolean isLearner(NodeId id) {
        return learners.contains(id);
    }

    public boolean isMember(NodeId id) {
        return isVoter(id) || isLearner(id);
    }

    /** All servers that receive the log, ordered by id: voters, outgoing voters and learners. */
    public List<NodeId> members() {
        SortedSet<NodeId> members = new TreeSet<>(voters);
        members.addAll(outgoingVoters);
        members.addAll(learners);
        return List.copyOf(members);
    }

    /** All servers that vote, ordered by id: voters and outgoing voters. */
    public List<NodeId> allVoters() {
        SortedSet<NodeId> all = new TreeSet<>(voters);
        all.addAll(outgoingVoters);
        return List.copyOf(all);
    }

    /** This group with corrected addresses. Members without an address in this configuration stay without one. */
    public Configuration withAddresses(Map<NodeId, String> present) {
        SortedMap<NodeId, String> known = new TreeMap<>(addresses);
        present.forEach((id, address) -> known.computeIfPresent(id, (same, before) -> address));
        return new Configuration(voters, outgoingVoters, learners, removed, known);
    }

    /** The bytes that log entries and snapshots hold for this configuration; see {@link ConfigurationCodec}. */
    public byte[] encode() {
        return ConfigurationCodec.encode(this);
    }

    /**
     * The reverse of {@link #encode()}.
     *
     * @throws IllegalArgumentException if these bytes are not a valid configuration; the message says why
     */
    public static Configuration decode(byte[] bytes) {
        return ConfigurationCodec.decode(Objects.requireNonNull(bytes, "bytes"));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(names(voters));
        if (isJoint()) {
            text.append(" joint with ").append(names(outgoingVoters));
        }
        if (!learners.isEmpty()) {
            text.append(" learners ").append(names(learners));
        }
        if (!removed.isEmpty()) {
            text.append(" removed ").append(names(removed));
        }
        return text.toString();
    }

    private static String names(List<NodeId> ids) {
        StringBuilder names = new StringBuilder();
        for (NodeId id : ids) {
            names.append(names.length() == 0 ? "" : ",").append(id.value());
        }
        return names.toString();
    }
}
