package io.balsa.server.http.api;

import io.balsa.lock.partition.GroupKeys;
import io.balsa.lock.partition.GroupReport;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.PartitionJson;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of the HTTP port for partition groups, as {@code balsa partition} has them. {@link HttpApi} lists them. */
final class HttpPartitions {
    /** What a request may hold of the groups' keys. */
    private static final long MAX_BYTES = 2 * HttpApi.LIST_MEMORY_BYTES;

    private static final int BYTES_PER_KEY = 200;

    static final List<Route> ROUTES = List.of(
            new Served("GET", "/v1/partitions", false, Inputs.NONE.optionalOrEmpty("prefix"), HttpPartitions::list),
            new Served("GET", "/v1/partition", false, Inputs.of("name"), HttpPartitions::show));

    private HttpPartitions() {}

    private static CompletableFuture<Page> list(StateClient client, ApiRequest request) {
        String prefix = GroupKeys.ROOT + request.parameter("prefix", "");
        return request.withCapacity(MAX_BYTES, () -> read(client, prefix)
                .thenApply(groups -> Page.json(new JsonObject()
                        .with(
                                "groups",
                                groups.stream().map(PartitionJson::listed).toList()))));
    }

    private static CompletableFuture<Page> show(StateClient client, ApiRequest request) {
        GroupKeys keys;
        try {
            keys = new GroupKeys(request.parameter("name"));
        } catch (IllegalArgumentException e) {
            throw ApiException.invalid(e.getMessage());
        }
        return request.withCapacity(MAX_BYTES, () -> read(client, keys.all()).thenApply(groups -> {
            if (groups.isEmpty()) {
                throw new ApiException(404, "not_found", "there is no partition group '" + keys.name() + "'");
            }
            return Page.json(PartitionJson.of(groups.get(0)));
        }));
    }

    private static CompletableFuture<List<GroupReport>> read(StateClient client, String prefix) {
        return read(client, KeyRange.of(prefix).withValues(), new ArrayList<>());
    }

    private static CompletableFuture<List<GroupReport>> read(StateClient client, KeyRange range, List<KeyInfo> keys) {
        return client.keyValues().pageAsync(range, ReadConsistency.LINEARIZABLE).thenCompose(page -> {
            keys.addAll(page.keys());
            if (keys.stream().mapToLong(key -> BYTES_PER_KEY + key.size()).sum() > MAX_BYTES) {
                throw ApiException.invalid("the keys under '" + range.prefix()
                        + "' are too many for the HTTP port; use `balsa partition`, or list a longer prefix");
            }
            return page.more()
                    ? read(client, range.after(page), keys)
                    : CompletableFuture.completedFuture(GroupReport.of(keys));
        });
    }
}
