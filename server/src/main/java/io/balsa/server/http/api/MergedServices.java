package io.balsa.server.http.api;

import io.balsa.cap.internal.service.ServedData;
import io.balsa.discovery.ServiceSelection;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.ServiceStatus;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds the instances of {@code ap} services, which are not in the log, to the pages of the log's instances. They are
 * those that this node knew when the request began. Each page needs one of the log, whose read has checked the user's
 * permission.
 */
final class MergedServices {
    /** That of the log's pages. */
    private static final Comparator<ServiceInstance> ORDER =
            Comparator.comparing(ServiceInstance::name).thenComparing(ServiceInstance::id);

    private final NavigableMap<ServiceInstance, RegisteredService> available = new TreeMap<>(ORDER);

    /** @param name empty for all services that begin with the prefix */
    MergedServices(CoordinationNode node, String name, String prefix, boolean unhealthyOnly) {
        ServiceSelection selection = !name.isEmpty()
                ? ServiceSelection.service(name)
                : prefix.isEmpty() ? ServiceSelection.all() : ServiceSelection.prefix(prefix);
        ServedData.of(node).map(data -> data.instances(selection)).orElse(List.of()).stream()
                .filter(instance -> !unhealthyOnly || instance.status() == ServiceStatus.UNHEALTHY)
                .forEach(instance -> available.put(instance, new RegisteredService(instance, 0, 0, false, "")));
    }

    /**
     * The page that follows a position. Of an instance that both have, it has the {@code ap} one, which the clients of
     * that service see.
     *
     * @param ofLog the log's page after that position
     */
    ServicePage merge(ServicePage ofLog, Optional<ServiceInstance> after, int limit) {
        NavigableMap<ServiceInstance, RegisteredService> merged = new TreeMap<>(ORDER);
        ofLog.services().forEach(service -> merged.put(service.instance(), service));
        after.map(position -> available.tailMap(position, false)).orElse(available).values().stream()
                // Beyond its page, the log may have instances that come first.
                .takeWhile(service -> !ofLog.more() || ORDER.compare(service.instance(), ofLog.last()) <= 0)
                .limit(limit + 1L)
                .forEach(service -> merged.put(service.instance(), service));
        return new ServicePage(
                merged.values().stream().limit(limit).toList(), ofLog.index(), ofLog.more() || merged.size() > limit);
    }
}
