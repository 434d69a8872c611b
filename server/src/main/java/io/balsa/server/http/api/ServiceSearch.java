package io.balsa.server.http.api;

import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.StateClient;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The JSON page {@code /v1/services}: one page of the instances that match a request. */
final class ServiceSearch {
    static final Inputs INPUTS = Inputs.NONE
            .optional("name", "id", "tag", "version", "healthyOnly", "unhealthyOnly", "consistency")
            .optionalOrEmpty("prefix", "after");

    /** A request ends its page after it has checked this many instances, even if few of them match. */
    private static final int MAX_CHECKED = 5_000;

    private ServiceSearch() {}

    static Map<String, Object> page(CoordinationNode node, StateClient client, ApiRequest request) {
        String name = request.parameter("name", Services.ALL);
        String prefix = request.parameter("prefix", "");
        String id = request.parameter("id", "");
        if (!name.isEmpty() && !prefix.isEmpty()) {
            throw ApiException.invalid("name and prefix exclude each other");
        }
        if (name.isEmpty() && !id.isEmpty()) {
            throw ApiException.invalid("the parameter 'id' needs the name of the service");
        }
        Predicate<RegisteredService> filter = filterOf(request);
        // The list is sorted by name and id, so nothing matches after the first instance that is beyond this range.
        Predicate<ServiceInstance> isInRange = instance -> instance.name().startsWith(prefix)
                && (id.isEmpty() || instance.id().compareTo(id) <= 0);
        boolean unhealthyOnly = request.isTrue("unhealthyOnly");
        ReadConsistency consistency = HttpValues.consistency(request, ListConsistency.ofService(node, name));
        List<RegisteredService> found = new ArrayList<>();
        Optional<ServiceInstance> last = startOf(request.parameter("after", ""), name, prefix, id);
        MergedServices all = new MergedServices(node, name, prefix, unhealthyOnly);
        int checked = 0;
        do {
            ServicePage ofLog = (unhealthyOnly
                            ? client.unhealthyServicePageAsync(name, last, HttpApi.MOST + 1, consistency)
                            : client.servicePageAsync(name, last, HttpApi.MOST + 1, consistency))
                    .join();
            ServicePage page = all.merge(ofLog, last, HttpApi.MOST + 1);
            consistency = ListConsistency.after(consistency);
            page.services().stream()
                    .filter(service -> isInRange.test(service.instance()))
                    .filter(service -> id.isEmpty() || service.instance().id().equals(id))
                    .filter(filter)
                    .forEach(found::add);
            last = page.more() ? Optional.of(page.last()).filter(isInRange) : Optional.empty();
            checked += page.services().size();
        } while (last.isPresent() && found.size() <= HttpApi.MOST && checked < MAX_CHECKED);
        if (last.isPresent() && found.size() <= HttpApi.MOST) {
            return HttpApi.page("services", found, ServiceJson::of, last.map(ServiceSearch::cursorOf));
        }
        return HttpApi.listed("services", found, ServiceJson::of, service -> cursorOf(service.instance()));
    }

    private static Predicate<RegisteredService> filterOf(ApiRequest request) {
        String tag = request.parameter("tag", "");
        InstanceFilter filter = InstanceFilter.any()
                .withTags(tag.isEmpty() ? List.of() : List.of(tag))
                .withVersion(request.parameter("version", ""))
                .withHealthyOnly(request.isTrue("healthyOnly"));
        return service -> filter.matches(service.instance().withStatus(service.status()));
    }

    /** The name is encoded, since it may have a slash. */
    private static String cursorOf(ServiceInstance instance) {
        return URLEncoder.encode(instance.name(), StandardCharsets.UTF_8) + "/" + instance.id();
    }

    /** The position after which the search begins. No instance has an empty id. */
    private static Optional<ServiceInstance> startOf(String cursor, String name, String prefix, String id) {
        if (!cursor.isEmpty()) {
            String[] fields = cursor.split("/", 2);
            if (fields.length < 2) {
                throw ApiException.invalid("the parameter 'after' must be the field 'last' of the previous page");
            }
            return position(URLDecoder.decode(fields[0], StandardCharsets.UTF_8), fields[1]);
        }
        if (!id.isEmpty()) {
            return position(name, id.substring(0, id.offsetByCodePoints(id.length(), -1)));
        }
        return prefix.isEmpty() ? Optional.empty() : position(prefix, "");
    }

    private static Optional<ServiceInstance> position(String name, String id) {
        return Optional.of(ServiceInstance.of(name, id, "", 0));
    }
}
