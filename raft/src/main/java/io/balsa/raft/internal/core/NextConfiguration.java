package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The steps from one configuration to the next. {@link MembershipChanger} decides which of them is allowed. */
final class NextConfiguration {
    private NextConfiguration() {}

    /** The group with one more learner. */
    static Configuration withLearner(Configuration group, NodeId id, String address) {
        return new Configuration(
                group.voters(),
                group.outgoingVoters(),
                with(group.learners(), id),
                group.removed(),
                address.isEmpty() ? group.addresses() : with(group.addresses(), id, address));
    }

    /** The group without a learner, whose ID can never join again. */
    static Configuration withoutLearner(Configuration group, NodeId id) {
        List<NodeId> fewer = new ArrayList<>(group.learners());
        fewer.remove(id);
        SortedMap<NodeId, String> known = new TreeMap<>(group.addresses());
        known.remove(id);
        return new Configuration(group.voters(), group.outgoingVoters(), fewer, with(group.removed(), id), known);
    }

    /** The group with another address of a member. */
    static Configuration withAddress(Configuration group, NodeId id, String address) {
        return new Configuration(
                group.voters(),
                group.outgoingVoters(),
                group.learners(),
                group.removed(),
                with(group.addresses(), id, address));
    }

    /** The joint configuration between the group and one with other voters (section 6 of the paper). */
    static Configuration joint(Configuration group, List<NodeId> newVoters) {
        List<NodeId> remaining = new ArrayList<>(group.learners());
        remaining.removeAll(newVoters);
        return new Configuration(newVoters, group.voters(), remaining, group.removed(), group.addresses());
    }

    /** What follows a joint configuration. Outgoing voters that are not among the new ones are removed forever. */
    static Configuration afterJoint(Configuration joint) {
        List<NodeId> gone = new ArrayList<>(joint.removed());
        SortedMap<NodeId, String> known = new TreeMap<>(joint.addresses());
        for (NodeId voter : joint.outgoingVoters()) {
            if (!joint.voters().contains(voter)) {
                gone.add(voter);
                known.remove(voter);
            }
        }
        return new Configuration(joint.voters(), List.of(), joint.learners(), gone, known);
    }

    /** Like {@link #afterJoint}, but the voter that leaves stays as a learner. */
    static Configuration afterDemotion(Configuration joint, NodeId voter) {
        return new Configuration(
                joint.voters(), List.of(), with(joint.learners(), voter), joint.removed(), joint.addresses());
    }

    private static List<NodeId> with(List<NodeId> ids, NodeId id) {
        List<NodeId> more = new ArrayList<>(ids);
        more.add(id);
        return more;
    }

    private static Map<NodeId, String> with(Map<NodeId, String> addresses, NodeId id, String address) {
        SortedMap<NodeId, String> known = new TreeMap<>(addresses);
        known.put(id, address);
        return known;
    }
}
