package io.balsa.server.http.api;

import io.balsa.lock.internal.partition.GroupChanges;
import io.balsa.lock.internal.partition.GroupChanges.Change;
import io.balsa.lock.internal.partition.GroupKeys;
import io.balsa.lock.internal.partition.GroupReport;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The requests of the HTTP port for partition groups, as {@code balsa partition} has them. {@link HttpApi} lists them. */
final class HttpPartitions {
    /** What a request may hold of the groups' keys. */
    private static final long MAX_BYTES = 2 * HttpApi.LIST_MEMORY_BYTES;

    private static final int BYTES_PER_KEY = 200;

    static final List<Route> ROUTES = List.of(
            new Served("GET", "/v1/partitions", false, Inputs.NONE.optionalOrEmpty("prefix"), HttpPartitions::list),
            new Served("GET", "/v1/partition", false, Inputs.of("name"), HttpPartitions::show),
            new Served(
                    "POST",
                    "/v1/partition",
                    false,
                    Inputs.of("name").withBody("count", "evict", "for"),
                    HttpPartitions::change));

    private HttpPartitions() {}

    private static CompletableFuture<Page> list(StateClient client, ApiRequest request) {
        String prefix = GroupKeys.ROOT + request.parameter("prefix", "");
        return request.withCapacity(MAX_BYTES, () -> read(client, prefix)
                .thenApply(groups -> Page.json(new JsonObject()
                        .with(
                                "groups",
                                groups.stream().map(PartitionJson::listed).toList()))));
    }

    private static GroupKeys keysOf(ApiRequest request) {
        try {
            return new GroupKeys(request.parameter("name"));
        } catch (IllegalArgumentException e) {
            throw ApiException.invalid(e.getMessage());
        }
    }

    private static CompletableFuture<Page> change(StateClient client, ApiRequest request) {
        GroupKeys keys = keysOf(request);
        Optional<Long> count = request.body().number("count");
        Optional<String> id = request.body().text("evict");
        Optional<Duration> duration = request.body().duration("for");
        if (count.isPresent() == id.isPresent() || (count.isPresent() && duration.isPresent())) {
            throw ApiException.invalid("the body needs either 'count', or 'evict' with an optional 'for'");
        }
        return client.keyValues()
                .getAsync(keys.plan(), ReadConsistency.LINEARIZABLE)
                .thenCompose(plan -> {
                    try {
                        GroupChanges group = new GroupChanges(keys, plan);
                        Change change = count.isPresent()
                                ? group.resize(count.get())
                                : group.evict(id.orElseThrow(), duration.orElse(GroupChanges.DEFAULT_EVICTION));
                        return client.transaction()
                                .then(change.action())
                                .commitAsync()
                                .thenApply(stored -> Page.json(PartitionJson.of(change)));
                    } catch (IllegalArgumentException e) {
                        throw ApiException.invalid(e.getMessage());
                    } catch (NoSuchElementException e) {
                        throw new ApiException(404, "not_found", e.getMessage());
                    }
                });
    }

    private static CompletableFuture<Page> show(StateClient client, ApiRequest request) {
        GroupKeys keys = keysOf(request);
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
