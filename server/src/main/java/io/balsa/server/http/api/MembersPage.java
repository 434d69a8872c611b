package io.balsa.server.http.api;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.MemberJson;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The JSON page {@code /v1/members}: the members, and the place of each in the log as far as it is known. */
final class MembersPage implements NodePage {
    @Override
    public Page page(CoordinationNode node, StateClient client, ApiRequest request) {
        return begin(node, client, request).join();
    }

    @Override
    public CompletableFuture<Page> begin(CoordinationNode node, StateClient client, ApiRequest request) {
        return of(node, client, request.isTrue("probe")).thenApply(Page::json);
    }

    /**
     * Only the leader knows the places of all members, so another node asks it.
     *
     * @param probes whether a node without a leader asks each connected member for its status
     */
    static CompletableFuture<Map<String, Object>> of(CoordinationNode node, StateClient client, boolean probes) {
        NodeStatus own = node.status();
        // A leader that does not respond may be lost by now.
        NodeStatus status = ofLeader(own, client).orElseGet(node::status);
        Set<NodeId> reachable = node.reachableMembers();
        List<Map<String, Object>> members = new ArrayList<>();
        List<CompletableFuture<?>> probed = new ArrayList<>();
        for (NodeId id : status.configuration().members()) {
            Map<String, Object> member = MemberJson.of(id, status, node.metadata());
            member.put("reachable", reachable.contains(id));
            member.remove("matchIndex");
            lastIndex(id, status, own).ifPresent(last -> {
                member.put("matchIndex", last);
                if (status.role() == Role.LEADER) {
                    member.put("entriesBehind", Math.max(0, status.lastIndex() - last));
                }
            });
            members.add(member);
            String address = status.clientAddresses().get(id);
            if (probes
                    && status.leader().isEmpty()
                    && reachable.contains(id)
                    && !id.equals(own.id())
                    && address != null) {
                probed.add(probe(client, address).thenAccept(member::putAll));
            }
        }
        return CompletableFuture.allOf(probed.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Map.of("members", members));
    }

    /** Only a leader measures a member's silence, and the connection to a frozen one stays open for seconds. */
    private static CompletableFuture<Map<String, Object>> probe(StateClient client, String address) {
        return client.statusAsync(address).handle((status, failure) -> new JsonObject()
                .with("responds", failure == null)
                .withPresent(
                        "knownLeader",
                        Optional.ofNullable(status).flatMap(NodeStatus::leader).map(LeaderHint::id)));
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
