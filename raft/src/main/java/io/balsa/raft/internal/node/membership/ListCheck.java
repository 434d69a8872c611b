package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.port.MemberCommands;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the list of nodes with which a server is started to the members that its data names. A list is often edited in the belief that
 * this changes the members, so people are told the commands that do.
 */
public final class ListCheck {
    private ListCheck() {}

    /**
     * Describes the difference for people.
     *
     * @param listed the members that the caller names; empty if it names none
     * @param stored the members by the data of the server
     * @param isFounded whether the server has taken part in its group
     */
    public static Optional<String> describe(
            NodeId self,
            String clusterId,
            Configuration listed,
            Configuration stored,
            boolean isFounded,
            MemberCommands commands) {
        Configuration members = withoutWorkers(stored, commands);
        if (listed.isEmpty() || members.isEmpty() || names(listed).equals(names(members))) {
            return Optional.empty();
        }
        if (isFounded && commands instanceof MemberPolicy policy && policy.followsList()) {
            // The leader reports what is pending.
            return Optional.empty();
        }
        String difference = "node " + self + " is started with the list " + text(listed)
                + ", but by its data the members of cluster '" + clusterId + "' are " + text(members);
        return Optional.of(
                isFounded
                        ? difference
                                + "; the data decide, and the list only says where to find the members; correct the list, or change"
                                + " the members (" + changes(listed, members, commands) + ")"
                        : difference
                                + "; it was started with these before, and one of them may have founded the cluster since; correct the"
                                + " list, or delete the data directory of this node to begin another cluster: it holds no data yet");
    }

    /** The initial configuration lacks the listed workers. */
    private static Configuration withoutWorkers(Configuration members, MemberCommands commands) {
        List<NodeId> learners = members.learners().stream()
                .filter(id -> !(commands instanceof MemberPolicy policy && policy.isWorker(id)))
                .toList();
        return new Configuration(
                members.voters(), members.outgoingVoters(), learners, members.removed(), members.addresses());
    }

    private static String changes(Configuration listed, Configuration members, MemberCommands commands) {
        Stream<String> added = without(listed, members)
                .map(node -> "to add " + node + ": "
                        + commands.add(
                                node, Optional.ofNullable(listed.addresses().get(node))));
        Stream<String> removed =
                without(members, listed).map(node -> "to remove " + node + ": " + commands.remove(node));
        return Stream.concat(added, removed).collect(Collectors.joining("; "));
    }

    /** The members of a group that another one has under no id. */
    private static Stream<NodeId> without(Configuration group, Configuration other) {
        SortedSet<String> names = names(other);
        return group.members().stream().filter(node -> !names.contains(node.name()));
    }

    private static SortedSet<String> names(Configuration configuration) {
        return configuration.members().stream().map(NodeId::name).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String text(Configuration configuration) {
        return String.join(", ", names(configuration));
    }
}
