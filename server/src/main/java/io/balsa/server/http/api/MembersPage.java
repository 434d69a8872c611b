package io.balsa.server.http.api;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.json.MemberJson;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/** The JSON page {@code /v1/members}: the members, and the place of each in the log as far as it is known. */
final class MembersPage {
    private MembersPage() {}

    /** Only the leader knows the places of all members, so another node asks it. */
    static Map<String, Object> of(CoordinationNode node, StateClient client) {
        NodeStatus own = node.status();
        NodeStatus status = ofLeader(own, client).orElse(own);
        Set<NodeId> reachable = node.reachableMembers();
        return Map.of(
                "members",
                status.configuration().members().stream()
                        .map(id -> {
                            Map<String, Object> member = MemberJson.of(id, status, node.metadata());
                            member.put("reachable", reachable.contains(id));
                            member.remove("matchIndex");
                            lastIndex(id, status, own).ifPresent(last -> {
                                member.put("matchIndex", last);
                                if (status.role() == Role.LEADER) {
                                    member.put("entriesBehind", Math.max(0, status.lastIndex() - last));
                                }
                            });
                            return member;
                        })
                        .toList());
    }

    private static Optional<NodeStatus> ofLeader(NodeStatus own, StateClient client) {
        if (own.role() == Role.LEADER) {
            return Optional.of(own);
        }
        try {
            return own.leader()
                    .map(LeaderHint::clientAddress)
                    .filter(address -> !address.isEmpty())
                    .map(address -> client.statusAsync(address).join())
                    // It may have lost the leadership meanwhile.
                    .filter(status -> status.role() == Role.LEADER);
        } catch (CompletionException | CancellationException noAnswer) {
            return Optional.empty();
        }
    }

    private static OptionalLong lastIndex(NodeId id, NodeStatus status, NodeStatus own) {
        if (id.equals(status.id())) {
            return OptionalLong.of(status.lastIndex());
        }
        OptionalLong match = status.progress().stream()
                .filter(progress -> progress.id().equals(id))
                .mapToLong(MemberProgress::matchIndex)
                // The leader has 0 for a member that it has not heard from, whatever that member's log has.
                .filter(index -> index > 0)
                .findFirst();
        return match.isEmpty() && id.equals(own.id()) ? OptionalLong.of(own.lastIndex()) : match;
    }
}
