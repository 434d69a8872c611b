package io.balsa.server.http.api;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.HealthJson;
import io.balsa.server.json.JsonWriter;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** The JSON page {@code /v1/health}: what {@code balsa health} says, with a status code for programs that read no JSON. */
final class HealthPage implements NodePage {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    @Override
    public Page page(CoordinationNode node, StateClient client, ApiRequest request) {
        return begin(node, client, request).join();
    }

    @Override
    public CompletableFuture<Page> begin(CoordinationNode node, StateClient client, ApiRequest request) {
        OptionalInt failures = request.parameter("survives", "").isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.min(Integer.MAX_VALUE, request.number("survives", 0)));
        boolean isReport = request.isTrue("report");
        return seenBy(node, client)
                .thenApply(health -> Page.json(
                        health.isHealthy(failures) || isReport ? OK : UNAVAILABLE,
                        JsonWriter.write(HealthJson.of(health, failures))));
    }

    /** Asks all members for their status. */
    private static CompletableFuture<ClusterHealth> seenBy(CoordinationNode node, StateClient client) {
        NodeStatus own = node.status();
        List<NodeStatus> answers = Collections.synchronizedList(new ArrayList<>(List.of(own)));
        Map<NodeId, String> failures = new ConcurrentSkipListMap<>();
        CompletableFuture<?>[] others = own.clientAddresses().entrySet().stream()
                .filter(member -> !member.getKey().equals(own.id()))
                .map(member -> client.statusAsync(member.getValue())
                        .handle((status, noAnswer) -> noAnswer == null
                                ? answers.add(status)
                                : failures.put(member.getKey(), member.getValue())))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(others)
                .thenApply(done ->
                        HealthVerdict.of(answers, failures, node.health().findings()));
    }
}
