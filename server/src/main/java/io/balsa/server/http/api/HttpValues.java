package io.balsa.server.http.api;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.Page;
import io.balsa.server.json.CounterJson;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.CounterUpdate;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The requests of the HTTP port for single keys and counters. */
final class HttpValues {
    private static final String KEY = "/v1/key";
    private static final String COUNTER = "/v1/counter";

    static final List<Route> ROUTES = List.of(
            new Served("GET", KEY, false, Inputs.of("name").optional("consistency", "revision"), HttpValues::get),
            new Served(
                    "PUT",
                    KEY,
                    false,
                    Inputs.of("name")
                            .withBody(
                                    "value",
                                    "valueBase64",
                                    "expectAbsent",
                                    "expectRevision",
                                    "ttl",
                                    "keepLifetime",
                                    "checkYaml"),
                    HttpValues::put),
            new Served("DELETE", KEY, false, Inputs.of("name"), HttpValues::delete),
            new Served("GET", COUNTER, false, Inputs.of("name").optional("consistency"), HttpValues::count),
            new Served("PUT", COUNTER, false, Inputs.of("name").withBody("value", "expect"), HttpValues::set),
            new Served("POST", COUNTER, false, Inputs.of("name").withBody("add", "floor"), HttpValues::add));

    private HttpValues() {}

    private static CompletableFuture<Page> get(StateClient client, ApiRequest request) {
        String key = request.parameter("name");
        long revision = request.number("revision", 0);
        ReadConsistency consistency = consistency(request, ReadConsistency.LINEARIZABLE);
        // The node knows only the size of the current value.
        long bytes = revision == 0 ? request.maxValueBytesOf(key) : HttpApi.VALUE_MEMORY_BYTES;
        return request.withCapacity(bytes, () -> (revision == 0
                        ? client.keyValues().getAsync(key, consistency)
                        : client.keyValues().getAtAsync(key, revision))
                .thenApply(found -> {
                    if (found.isEmpty()) {
                        throw new ApiException(404, "not_found", "'" + key + "' has no value", KeyJson.of(key, found));
                    }
                    if (found.get().value().length > bytes) {
                        // It has grown meanwhile. Otherwise one write could enlarge all reads in flight beyond the
                        // budget.
                        request.requireCapacity(found.get().value().length - bytes);
                    }
                    return Page.json(KeyJson.of(key, found));
                }));
    }

    /** How new an answer must be. */
    static ReadConsistency consistency(ApiRequest request, ReadConsistency otherwise) {
        String wanted = request.parameter("consistency", "");
        return switch (wanted) {
            case "" -> otherwise;
            case "linearizable" -> ReadConsistency.LINEARIZABLE;
            case "lease" -> ReadConsistency.LEASE;
            case "local" -> ReadConsistency.LOCAL;
            default ->
                throw ApiException.invalid(
                        "the parameter 'consistency' must be linearizable, lease or local, not '" + wanted + "'");
        };
    }

    private static CompletableFuture<Page> put(StateClient client, ApiRequest request) {
        String key = request.parameter("name");
        byte[] value = value(request);
        if (request.body().flag("checkYaml")) {
            YamlSyntax.check(value);
        }
        Optional<Long> revision = request.body().number("expectRevision");
        Optional<Lifetime> lifetime = lifetime(request);
        if (request.body().flag("expectAbsent")) {
            if (revision.isPresent()) {
                throw ApiException.invalid("expectAbsent and expectRevision exclude each other");
            }
            return request.withCapacity(
                    request.maxValueBytesOf(key), () -> compareAndSet(client, key, Expected.absent(), value, lifetime));
        }
        if (revision.isPresent()) {
            Expected expected = Expected.revision(revision.get());
            return request.withCapacity(
                    request.maxValueBytesOf(key), () -> compareAndSet(client, key, expected, value, lifetime));
        }
        KeyValues values = client.keyValues();
        return lifetime.map(life -> values.putAsync(key, value, life))
                .orElseGet(() -> values.putAsync(key, value))
                .thenApply(written -> Page.json(KeyJson.written(key, written)));
    }

    private static Optional<Lifetime> lifetime(ApiRequest request) {
        Optional<Lifetime> ttl = request.body().duration("ttl").map(Lifetime::of);
        if (!request.body().flag("keepLifetime")) {
            return ttl;
        }
        if (ttl.isPresent()) {
            throw ApiException.invalid("ttl and keepLifetime exclude each other");
        }
        if (request.body().flag("expectAbsent")) {
            throw ApiException.invalid("expectAbsent and keepLifetime exclude each other");
        }
        return Optional.of(Lifetime.keep());
    }

    private static byte[] value(ApiRequest request) {
        byte[] value = request.body()
                .value()
                .orElseThrow(() -> ApiException.invalid(
                        "the body needs the value: {\"value\":\"text\"} or {\"valueBase64\":\"dGV4dA==\"}"));
        if (value.length > StateLimit.VALUE_BYTES.value()) {
            throw new ApiException(
                    413,
                    "too_large",
                    "the value has " + value.length + " bytes, more than the limit of "
                            + StateLimit.VALUE_BYTES.value());
        }
        return value;
    }

    private static CompletableFuture<Page> compareAndSet(
            StateClient client, String key, Expected expected, byte[] value, Optional<Lifetime> lifetime) {
        KeyValues values = client.keyValues();
        return lifetime.map(life -> values.compareAndSetAsync(key, expected, value, life))
                .orElseGet(() -> values.compareAndSetAsync(key, expected, value))
                .thenApply(result -> {
                    if (result instanceof CompareAndSetResult.Set set) {
                        return Page.json(KeyJson.written(key, set.revision()));
                    }
                    CompareAndSetResult.Mismatch found = (CompareAndSetResult.Mismatch) result;
                    throw new ApiException(
                            409,
                            "mismatch",
                            found.value().isPresent()
                                    ? "'" + key + "' is not as expected; its revision is " + found.revision()
                                    : "'" + key + "' has no value",
                            KeyJson.of(key, found));
                });
    }

    private static CompletableFuture<Page> delete(StateClient client, ApiRequest request) {
        String key = request.parameter("name");
        return client.keyValues().deleteAsync(key).thenApply(existed -> {
            return Page.json(new JsonObject().with("key", key).with("deleted", existed));
        });
    }

    private static CompletableFuture<Page> count(StateClient client, ApiRequest request) {
        String name = request.parameter("name");
        return client.counters()
                .getAsync(name, consistency(request, ReadConsistency.LINEARIZABLE))
                .thenApply(found -> {
                    return Page.json(new JsonObject().with("name", name).with("value", found.value()));
                });
    }

    private static CompletableFuture<Page> set(StateClient client, ApiRequest request) {
        String name = request.parameter("name");
        long value = request.body()
                .number("value")
                .orElseThrow(() -> ApiException.invalid("the body needs the new value: {\"value\":0}"));
        Optional<Long> expected = request.body().number("expect");
        return (expected.isPresent()
                        ? client.counters().compareAndSetAsync(name, expected.get(), value)
                        : client.counters().setAsync(name, value))
                .thenApply(update -> updated(name, update));
    }

    private static CompletableFuture<Page> add(StateClient client, ApiRequest request) {
        String name = request.parameter("name");
        long delta = request.body().number("add").orElse(1L);
        Optional<Long> floor = request.body().number("floor");
        return (floor.isPresent()
                        ? client.counters().addAsync(name, delta, floor.get())
                        : client.counters().addAsync(name, delta))
                .thenApply(update -> updated(name, update));
    }

    /** The fields of {@code balsa counter add}. */
    private static Page updated(String name, CounterUpdate update) {
        Map<String, Object> json = CounterJson.of(name, update);
        if (!update.applied()) {
            throw new ApiException(
                    409, "mismatch", "counter '" + name + "' was not changed: it is " + update.before(), json);
        }
        return Page.json(json);
    }
}
