package io.balsa.server.http.api;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.Api.Shown;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of the HTTP port for several keys. */
final class HttpKeys {
    private static final String KEYS = "/v1/keys";

    /** Enough for a browser to show what a value is. */
    static final int VALUE_BYTES = 200;

    /** The cluster has no larger pages. */
    private static final int MOST = 1_000;

    static final List<Route> ROUTES = List.of(
            new Shown(
                    KEYS,
                    Inputs.NONE
                            .optionalOrEmpty("prefix", "after")
                            .optional("delimiter", "from", "before", "limit", "valueBytes", "revision", "consistency"),
                    NodePage.large(HttpKeys::memoryOf, true, HttpKeys::list)),
            new Served("DELETE", KEYS, false, Inputs.of("prefix"), HttpKeys::delete),
            new Served(
                    "GET",
                    KEYS + "/count",
                    false,
                    Inputs.NONE.optionalOrEmpty("prefix").optional("consistency"),
                    HttpKeys::count));

    /** The heap of a listed key without its name and its value. */
    private static final long KEY_MEMORY_BYTES = 176;

    private HttpKeys() {}

    /** The memory that a page of the longest possible keys can take while it is read. */
    static long memoryOf(long keys, long valueBytes) {
        return memoryOf(keys, StateLimit.KEY_BYTES.value(), valueBytes);
    }

    /** The names of a page are held encoded and decoded, and its values also as strings. */
    static long memoryOf(long keys, long keyBytes, long valueBytes) {
        return keys * (KEY_MEMORY_BYTES + 2 * keyBytes)
                + 3 * Math.min(keys * valueBytes, StateLimit.ANSWER_BYTES.value());
    }

    /** Only a node that has long keys reserves memory for them, so that other lists stay small reservations. */
    private static long memoryOf(CoordinationNode node, ApiRequest request) {
        int storedBytes = CoordinationNodeAccess.running(node).stateMachine().maxKeyBytes();
        return memoryOf(limit(request), Math.max(StateLimit.NAME_BYTES.value(), storedBytes), valueBytes(request));
    }

    private static int limit(ApiRequest request) {
        return (int) Math.min(MOST, request.number("limit", HttpApi.MOST));
    }

    private static int valueBytes(ApiRequest request) {
        return (int) Math.min(Integer.MAX_VALUE, request.number("valueBytes", VALUE_BYTES));
    }

    private static Page list(CoordinationNode node, StateClient client, ApiRequest request) {
        long revision = request.number("revision", 0);
        int valueBytes = valueBytes(request);
        KeyRange range = range(request)
                .after(request.parameter("after", ""))
                .first(limit(request))
                .atRevision(revision);
        // This node may not have reached a revision that another one has shown.
        ReadConsistency consistency = HttpValues.consistency(
                request, revision == 0 ? ListConsistency.ofKeys(node) : ReadConsistency.LINEARIZABLE);
        KeyRange wanted = valueBytes == 0 ? range : range.withValuesUpTo(valueBytes);
        KeyValues values = client.keyValues();
        String delimiter = request.parameter("delimiter", "");
        return Page.json(
                delimiter.isEmpty()
                        ? KeyJson.of(values.pageAsync(wanted, consistency).join(), valueBytes == 0)
                        : KeyJson.of(
                                values.pageChildrenAsync(wanted, delimiter, consistency)
                                        .join(),
                                valueBytes == 0));
    }

    private static KeyRange range(ApiRequest request) {
        String prefix = request.parameter("prefix", "");
        String from = request.parameter("from", "");
        String before = request.parameter("before", "");
        if ((from + before).isEmpty()) {
            return KeyRange.of(prefix);
        }
        if (!prefix.isEmpty()) {
            throw ApiException.invalid("from and before exclude a prefix");
        }
        if (!request.parameter("delimiter", "").isEmpty()) {
            throw ApiException.invalid("from and before exclude a delimiter");
        }
        return KeyRange.between(from, before);
    }

    private static CompletableFuture<Page> count(StateClient client, ApiRequest request) {
        String prefix = request.parameter("prefix", "");
        return client.keyValues()
                .countAsync(KeyRange.of(prefix), HttpValues.consistency(request, ReadConsistency.LINEARIZABLE))
                .thenApply(count -> Page.json(KeyJson.count(prefix, count)));
    }

    /** An empty prefix is refused: a program with an empty variable would delete everything. */
    private static CompletableFuture<Page> delete(StateClient client, ApiRequest request) {
        String prefix = request.parameter("prefix");
        return client.keyValues()
                .deletePrefixAsync(prefix)
                .thenApply(deleted -> Page.json(KeyJson.deleted(prefix, deleted)));
    }
}
