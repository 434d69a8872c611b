package io.balsa.server.http.api;

import io.balsa.discovery.PrometheusTargets;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.Api;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonWriter;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.StateClient;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The instances for Prometheus's {@code http_sd_configs}. Prometheus drops each target that a list lacks, and keeps its last list after an
 * error. So the list is complete and current, or the request fails.
 */
final class PrometheusPage {
    static final int MAX_BYTES = 4 << 20;

    /** The list, its copy, and one response of the cluster. */
    private static final long MEMORY_BYTES = 3L * MAX_BYTES;

    private static final int INSTANCES_PER_PAGE = 1_000;

    static final Api.Route ROUTE = new Api.Shown(
            "/v1/services/prometheus",
            Inputs.NONE.optional("name"),
            NodePage.large(
                    (node, request) -> MEMORY_BYTES,
                    false,
                    (node, client, request) -> of(node, client, request.parameter("name", Services.ALL))));

    private PrometheusPage() {}

    private static Page of(CoordinationNode node, StateClient client, String name) {
        MergedServices all = new MergedServices(node, name, "", false);
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        json.write('[');
        Optional<ServiceInstance> after = Optional.empty();
        do {
            ServicePage ofLog = client.servicePageAsync(name, after, INSTANCES_PER_PAGE, ReadConsistency.LINEARIZABLE)
                    .join();
            ServicePage page = all.merge(ofLog, after, INSTANCES_PER_PAGE);
            for (RegisteredService service : page.services()) {
                PrometheusTargets.groupOf(service.instance().withStatus(service.status()))
                        .ifPresent(group -> append(json, JsonWriter.write(group)));
            }
            after = page.more() ? Optional.of(page.last()) : Optional.empty();
        } while (after.isPresent());
        json.write(']');
        return new Page(200, "application/json", json.toByteArray());
    }

    private static void append(ByteArrayOutputStream json, String group) {
        byte[] bytes = ((json.size() > 1 ? "," : "") + group).getBytes(StandardCharsets.UTF_8);
        if (json.size() + bytes.length >= MAX_BYTES) {
            throw ApiException.invalid("the targets take more than the limit of " + (MAX_BYTES >> 20)
                    + " MiB; ask for one service at a time with the parameter 'name', or register less metadata");
        }
        json.writeBytes(bytes);
    }
}
