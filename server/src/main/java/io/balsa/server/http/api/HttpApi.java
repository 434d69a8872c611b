package io.balsa.server.http.api;

import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.Api;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.NodePage;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.LockJson;
import io.balsa.server.json.MemberJson;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
            page("/v1/members", Inputs.NONE, (node, client, request) -> MembersPage.of(node, client)),
            new Api.Shown("/v1/health", Inputs.NONE.optional("survives", "report"), new HealthPage()),
            list(
                    "/v1/locks",
                    Inputs.NONE.optionalOrEmpty("prefix"),
                    (node, client, request) -> locks(client, request.parameter("prefix", ""))),
            list("/v1/lock", Inputs.of("name"), (node, client, request) -> lock(client, request.parameter("name"))),
            list(
                    "/v1/services",
                    Inputs.NONE.optional("name", "tag", "version", "healthyOnly", "consistency"),
                    HttpApi::services),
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
        return new Api.Shown(path, inputs, NodePage.large(request -> LIST_MEMORY_BYTES, false, page));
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

    private static Map<String, Object> locks(StateClient client, String prefix) {
        List<LockInfo> locks = client.locks(prefix, MOST + 1);
        return new JsonObject()
                .with("locks", first(locks).stream().map(LockJson::listed).toList())
                .with("more", locks.size() > MOST);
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

    private static Map<String, Object> services(CoordinationNode node, StateClient client, ApiRequest request) {
        String name = request.parameter("name", Services.ALL);
        String tag = request.parameter("tag", "");
        InstanceFilter filter = InstanceFilter.any()
                .withTags(tag.isEmpty() ? List.of() : List.of(tag))
                .withVersion(request.parameter("version", ""))
                .withHealthyOnly(request.isTrue("healthyOnly"));
        ReadConsistency consistency = HttpValues.consistency(request, ListConsistency.ofService(node, name));
        List<RegisteredService> services = new ArrayList<>();
        Optional<ServiceInstance> last = Optional.empty();
        do {
            ServicePage page =
                    client.servicePageAsync(name, last, MOST + 1, consistency).join();
            consistency = ListConsistency.after(consistency);
            page.services().stream()
                    .filter(service -> filter.matches(service.instance().withStatus(service.status())))
                    .forEach(services::add);
            last = page.more() ? Optional.of(page.last()) : Optional.empty();
        } while (last.isPresent() && services.size() <= MOST);
        return new JsonObject()
                .with("services", first(services).stream().map(ServiceJson::of).toList())
                .with("more", services.size() > MOST);
    }

    private static <T> List<T> first(List<T> all) {
        return all.subList(0, Math.min(MOST, all.size()));
    }
}
