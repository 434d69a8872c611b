package io.balsa.server.http.api;

import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.http.Api;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.LockJson;
import io.balsa.server.json.MemberJson;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The JSON API of the HTTP port. Its objects have the fields that the commands print with {@code --output json}. The pages are here;
 * {@link HttpKeys}, {@link HttpValues}, {@link HttpLocks} and {@link HttpServices} have the requests that change something.
 */
public final class HttpApi {
    /** The largest number of locks, holders, waiters or instances in one answer. */
    static final int MOST = 100;

    /** What a request reserves whose response can have a value of any size. Only a few threads hold further copies of it. */
    static final long VALUE_MEMORY_BYTES = StateLimit.VALUE_BYTES.value();

    /** What a list of locks, instances or sagas reserves. Its response is charged with its real size. */
    static final long LIST_MEMORY_BYTES = 2 << 20;

    /** What keeps a lease or a registration, what gives one up, and what operators need. */
    private static final Set<String> ESSENTIAL = Set.of(
            "PUT /v1/lock",
            "DELETE /v1/lock",
            "PUT /v1/service",
            "DELETE /v1/service",
            "POST /v1/saga",
            "GET /v1/status",
            "GET /v1/members",
            "GET /v1/health",
            "GET /v1/leaders");

    private static final List<Route> PAGES = List.of(
            page("/v1/status", Inputs.NONE, (node, client, request) -> status(node)),
            new Api.Shown("/v1/members", Inputs.NONE.optional("probe"), new MembersPage()),
            new Api.Shown("/v1/health", Inputs.NONE.optional("survives", "report"), new HealthPage()),
            list(
                    "/v1/locks",
                    Inputs.NONE.optionalOrEmpty("prefix", "after").optional("withWaiters"),
                    (node, client, request) -> locks(client, request)),
            list("/v1/lock", Inputs.of("name"), (node, client, request) -> lock(client, request.parameter("name"))),
            list("/v1/services", ServiceSearch.INPUTS, ServiceSearch::page),
            PrometheusPage.ROUTE,
            page("/v1/leaders", Inputs.NONE, (node, client, request) -> LeadersPage.of(node)));

    public static final Api API = new Api(
            Stream.of(
                            PAGES,
                            HttpKeys.ROUTES,
                            HttpValues.ROUTES,
                            HttpTransactions.ROUTES,
                            HttpLocks.ROUTES,
                            HttpServices.ROUTES,
                            HttpWatches.ROUTES,
                            HttpSagas.ROUTES,
                            HttpPartitions.ROUTES)
                    .flatMap(List::stream)
                    .toList(),
            ESSENTIAL);

    private HttpApi() {}

    /** Makes the JSON object of a page. */
    private interface Content {
        Map<String, Object> of(CoordinationNode node, StateClient client, ApiRequest request);
    }

    private static Route page(String path, Inputs inputs, Content content) {
        return new Api.Shown(path, inputs, (node, client, request) -> Page.json(content.of(node, client, request)));
    }

    private static Route list(String path, Inputs inputs, Content content) {
        NodePage page = (node, client, request) -> Page.json(content.of(node, client, request));
        return new Api.Shown(path, inputs, NodePage.large((node, request) -> LIST_MEMORY_BYTES, false, page));
    }

    private static Map<String, Object> status(CoordinationNode node) {
        NodeStatus status = node.status();
        return new JsonObject()
                .with("cluster", status.clusterId())
                .with("id", status.id())
                .with("role", status.role().name().toLowerCase(Locale.ROOT))
                .with("term", status.term())
                .with("leader", status.leader().map(LeaderHint::id).orElse(null))
                .with("leaderUnchangedMillis", node.leaderUnchanged().toMillis())
                .withAll(MemberJson.log(status))
                // As a string, since JavaScript would round it.
                .withIf(node.generation() != 0, "generation", Long.toUnsignedString(node.generation()))
                .with("excluded", status.exclusion().map(Exclusion::detail).orElse(null));
    }

    private static Map<String, Object> locks(StateClient client, ApiRequest request) {
        List<LockInfo> locks = client.lockPageAsync(
                        request.parameter("prefix", ""),
                        request.parameter("after", ""),
                        MOST + 1,
                        request.isTrue("withWaiters"))
                .join();
        return listed("locks", locks, LockJson::listed, LockInfo::name);
    }

    /**
     * A page of a list.
     *
     * @param found more than {@link #MOST} if another page follows
     * @param cursor gives the parameter {@code after} of the page that follows an item
     */
    static <T> Map<String, Object> listed(
            String field, List<T> found, Function<T, Map<String, Object>> json, Function<T, String> cursor) {
        Optional<String> last = found.size() > MOST ? Optional.of(cursor.apply(found.get(MOST - 1))) : Optional.empty();
        return page(field, first(found), json, last);
    }

    /** @param last the parameter {@code after} of the next page, if there is one */
    static <T> Map<String, Object> page(
            String field, List<T> items, Function<T, Map<String, Object>> json, Optional<String> last) {
        return new JsonObject()
                .with(field, items.stream().map(json).toList())
                .with("more", last.isPresent())
                .withPresent("last", last);
    }

    private static Map<String, Object> lock(StateClient client, String name) {
        LockInfo lock = client.lock(name);
        return LockJson.of(new LockInfo(
                lock.name(),
                lock.mode(),
                lock.capacity(),
                lock.permits(),
                first(lock.holders()),
                lock.holderCount(),
                first(lock.waiters()),
                lock.waiterCount(),
                lock.version()));
    }

    private static <T> List<T> first(List<T> all) {
        return all.subList(0, Math.min(MOST, all.size()));
    }
}
