package io.balsa.discovery.consul;

import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.kiwiproject.consul.model.State;
import org.kiwiproject.consul.model.agent.ImmutableRegistration;
import org.kiwiproject.consul.model.agent.Registration;
import org.kiwiproject.consul.model.catalog.ImmutableServiceWeights;
import org.kiwiproject.consul.model.catalog.ServiceWeights;
import org.kiwiproject.consul.model.health.HealthCheck;
import org.kiwiproject.consul.model.health.Service;
import org.kiwiproject.consul.model.health.ServiceHealth;

/**
 * Converts service instances to and from Consul's format. Weight and tags are Consul's own, so that its other users see them; the
 * rest of the metadata is {@code Meta}.
 */
final class ConsulInstances {
    /** The check of an agent by other agents. */
    private static final String AGENT_CHECK = "serfHealth";

    private static final int MAX_PORT = 65_535;

    private static final Pattern SHORTENED = Pattern.compile("^/|//|(^|/)\\.\\.?(/|$)");

    /** Orders instances with the same id on different agents. The best was registered last. */
    private static final Comparator<ServiceHealth> BEST = Comparator.comparing((ServiceHealth listed) ->
                    Heartbeat.find(listed).flatMap(HealthCheck::getNotes).orElse(""))
            .thenComparing(listed -> listed.getNode().getNode());

    private ConsulInstances() {}

    /** @throws InvalidRequestException if Consul's HTTP interface can't address the service, because it normalizes such a path */
    static void requireName(String service) {
        if (service.isEmpty()) {
            throw new InvalidRequestException("the service's name is empty");
        }
        if (SHORTENED.matcher(service).find()) {
            throw new InvalidRequestException("Consul can't be asked for a service named '" + service
                    + "'; take a name without '//', without a slash at its beginning, and without '.' and '..' between"
                    + " slashes");
        }
        service.codePoints().filter(c -> !isPrintable(c)).findFirst().ifPresent(hidden -> {
            throw new InvalidRequestException(String.format(
                    Locale.ROOT,
                    "Consul can't be asked for a service named '%s', since U+%04X can't be printed; take a name without it",
                    service,
                    hidden));
        });
    }

    /** Whether {@link #requireName} accepts a name. Other tools can register services that it does not accept. */
    static boolean isName(String service) {
        return !service.isEmpty()
                && !SHORTENED.matcher(service).find()
                && service.codePoints().allMatch(ConsulInstances::isPrintable);
    }

    /** Whether Consul takes a character in the path of a request. */
    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> c == ' ';
            default -> true;
        };
    }

    /** Whether a listed instance belongs to a service. For those of other tools, Consul's rule counts: it takes no notice of upper and lower case. */
    static boolean isOf(String service, ServiceHealth listed) {
        return listed.getService().getService().equals(service)
                || Heartbeat.find(listed).isEmpty();
    }

    /**
     * The id at Consul, which is unique within an agent and not only within a service. It is a part of paths, so it has slashes and what
     * can't be printed in the form that URLs have.
     */
    static String serviceId(String service, String id) {
        StringBuilder encoded = new StringBuilder(service).append(':');
        id.codePoints().forEach(c -> {
            if (c == '%' || c == '/' || !isPrintable(c)) {
                encoded.append(URLEncoder.encode(Character.toString(c), StandardCharsets.UTF_8));
            } else {
                encoded.appendCodePoint(c);
            }
        });
        return encoded.toString();
    }

    /** The id of an instance: for instances of other tools, the id at Consul. */
    static String idOf(ServiceHealth listed) {
        String id = listed.getService().getId();
        String prefix = listed.getService().getService() + ":";
        return id.startsWith(prefix) && Heartbeat.find(listed).isPresent()
                ? URLDecoder.decode(id.substring(prefix.length()).replace("+", "%2B"), StandardCharsets.UTF_8)
                : id;
    }

    /** @throws InvalidRequestException if Consul can't store it */
    static Registration registration(ServiceInstance instance, Heartbeat heartbeat, ConsulDiscoveryOptions options) {
        requireName(instance.name());
        int weight = instance.weight();
        return ImmutableRegistration.builder()
                .name(instance.name())
                .id(heartbeat.serviceId())
                .address(instance.address())
                .port(instance.port())
                .tags(instance.tags())
                .serviceWeights(ImmutableServiceWeights.builder()
                        .passing(Math.max(1, weight))
                        .warning(Math.min(1, weight))
                        .build())
                .meta(ConsulMeta.write(instance, withoutOwnFields(instance)))
                .check(heartbeat.check(options))
                .build();
    }

    /** The metadata that {@link #withOwnFields} can't restore from Consul's own fields. */
    private static Map<String, String> withoutOwnFields(ServiceInstance instance) {
        Map<String, String> rest = new TreeMap<>(instance.metadata());
        rest.remove(ServiceInstance.WEIGHT);
        rest.remove(ServiceInstance.TAGS);
        Map<String, String> back = withOwnFields(instance.withMetadata(rest), instance.weight(), instance.tags())
                .metadata();
        instance.metadata().forEach((key, value) -> {
            if (!value.equals(back.get(key))) {
                rest.put(key, value);
            }
        });
        return rest;
    }

    private static ServiceInstance withOwnFields(ServiceInstance instance, int weight, Set<String> tags) {
        ServiceInstance complete = instance;
        // 1 is Consul's default weight.
        if (weight > 1 && weight <= ServiceInstance.MAX_WEIGHT && weight != instance.weight()) {
            complete = complete.withWeight(weight);
        }
        return tags.isEmpty() || tags.equals(instance.tags()) ? complete : complete.withTags(tags);
    }

    /** The instances that are {@link #isInService in service}, one per id. */
    static List<ServiceInstance> read(List<ServiceHealth> listed) {
        Map<String, ServiceHealth> best = new HashMap<>();
        for (ServiceHealth each : listed) {
            if (isInService(each)) {
                best.merge(idOf(each), each, (one, other) -> BEST.compare(one, other) < 0 ? other : one);
            }
        }
        List<ServiceInstance> instances = new ArrayList<>(best.size());
        best.forEach((id, each) -> instances.add(read(id, each)));
        return instances;
    }

    /**
     * Whether an instance is alive, on a live host, and not in maintenance mode. Listing the others as unhealthy would not do: a
     * balancer calls unhealthy instances when they are the majority.
     */
    static boolean isInService(ServiceHealth listed) {
        return isThere(listed)
                && !agentHas(listed, State.FAIL)
                && listed.getChecks().stream()
                        .map(HealthCheck::getCheckId)
                        .noneMatch(id -> id.equals("_node_maintenance") || id.startsWith("_service_maintenance:"));
    }

    /** Whether an instance is alive: its process sends heartbeats, and its port is valid. */
    static boolean isThere(ServiceHealth listed) {
        int port = listed.getService().getPort();
        return port >= 0
                && port <= MAX_PORT
                && !Heartbeat.find(listed).map(Heartbeat::isOver).orElse(false);
    }

    private static ServiceInstance read(String id, ServiceHealth listed) {
        Service service = listed.getService();
        ConsulMeta.Content content = ConsulMeta.read(service.getMeta());
        String address = service.getAddress().isEmpty() ? listed.getNode().getAddress() : service.getAddress();
        Set<String> tags = new LinkedHashSet<>(service.getTags());
        tags.remove("");
        return withOwnFields(
                new ServiceInstance(
                        service.getService(),
                        id,
                        address,
                        service.getPort(),
                        content.metadata(),
                        content.version(),
                        status(listed)),
                service.getWeights().map(ServiceWeights::getPassing).orElse(1),
                tags);
    }

    /** Any critical check makes an instance unhealthy, even one of another tool or of the machine. */
    private static ServiceStatus status(ServiceHealth listed) {
        for (HealthCheck check : listed.getChecks()) {
            if (check.getStatus().equals(State.FAIL.getName())) {
                return ServiceStatus.UNHEALTHY;
            }
        }
        Optional<HealthCheck> heartbeat = Heartbeat.find(listed);
        return heartbeat.map(Heartbeat::status).orElse(ServiceStatus.HEALTHY);
    }

    /** Whether the agent that has the instance lives. */
    static boolean isAgentAlive(ServiceHealth listed) {
        return agentHas(listed, State.PASS);
    }

    private static boolean agentHas(ServiceHealth listed, State state) {
        return listed.getChecks().stream()
                .anyMatch(check -> check.getCheckId().equals(AGENT_CHECK)
                        && check.getStatus().equals(state.getName()));
    }
}
