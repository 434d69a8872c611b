package io.balsa.discovery.consul;

import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import org.kiwiproject.consul.model.State;
import org.kiwiproject.consul.model.agent.ImmutableRegCheck;
import org.kiwiproject.consul.model.agent.Registration.RegCheck;
import org.kiwiproject.consul.model.health.HealthCheck;
import org.kiwiproject.consul.model.health.ServiceHealth;

/**
 * The TTL check of an instance that Balsa registered. Its notes contain the time of the registration, to find the latest of two,
 * the process that registered it, and the status that the instance reported.
 *
 * @param serviceId the id of the instance at Consul
 * @param notes the notes, whose order is that of the registration times
 * @param state what other users of Consul see while the heartbeats come
 */
record Heartbeat(String serviceId, String notes, State state) {
    private static final String NAME = "Balsa heartbeat";

    /** Consul's text for a check without heartbeats. */
    private static final String EXPIRED = "TTL expired";

    private static final String UNHEALTHY = "The instance says that it is unhealthy";

    private static final String BEFORE_OWNER = " by ";
    private static final String BEFORE_STATUS = ", as ";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "'Registered at 'yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Consul removes a service that is critical for too long, even if its heartbeats come. */
    private static final Duration UNHEALTHY_FOR = Duration.ofHours(24);

    static Heartbeat of(ServiceInstance instance, Instant registered, String owner) {
        String status = instance.status().name().toLowerCase(Locale.ROOT);
        return new Heartbeat(
                ConsulInstances.serviceId(instance.name(), instance.id()),
                TIME.format(registered.truncatedTo(ChronoUnit.MICROS)) + BEFORE_OWNER + owner + BEFORE_STATUS + status,
                stateOf(instance));
    }

    /** Consul has no weight 0. A warning has the same effect for users that only accept passing instances. */
    private static State stateOf(ServiceInstance instance) {
        return switch (instance.status()) {
            case UNHEALTHY -> State.FAIL;
            case UNKNOWN -> State.WARN;
            case HEALTHY -> instance.weight() == 0 ? State.WARN : State.PASS;
        };
    }

    /** What the agent shows beside a critical state, which tells it from the end of the heartbeats. */
    Optional<String> output() {
        return state == State.FAIL ? Optional.of(UNHEALTHY) : Optional.empty();
    }

    String checkId() {
        return checkId(serviceId);
    }

    private static String checkId(String serviceId) {
        return "service:" + serviceId;
    }

    RegCheck check(ConsulDiscoveryOptions options) {
        Duration removedAfter = state == State.FAIL ? UNHEALTHY_FOR : options.deregisterAfter();
        return ImmutableRegCheck.builder()
                .id(checkId())
                .name(NAME)
                .notes(notes)
                .status(state.getName())
                .ttl(options.ttl().toMillis() + "ms")
                .deregisterCriticalServiceAfter(removedAfter.toSeconds() + "s")
                .build();
    }

    /** The heartbeat's check of a listed instance; empty if another tool registered it. */
    static Optional<HealthCheck> find(ServiceHealth listed) {
        String checkId = checkId(listed.getService().getId());
        for (HealthCheck check : listed.getChecks()) {
            if (check.getName().equals(NAME) && check.getCheckId().equals(checkId)) {
                return Optional.of(check);
            }
        }
        return Optional.empty();
    }

    static boolean isOwnedBy(String owner, ServiceHealth listed) {
        return find(listed).flatMap(HealthCheck::getNotes).orElse("").contains(BEFORE_OWNER + owner + BEFORE_STATUS);
    }

    /** Whether a listed instance was registered by this heartbeat's registration, or by a later one. */
    boolean isShownBy(ServiceHealth listed) {
        if (!listed.getService().getId().equals(serviceId)) {
            return false;
        }
        return find(listed)
                .map(check -> {
                    int order = check.getNotes().orElse("").compareTo(notes);
                    return order > 0 || (order == 0 && check.getStatus().equals(state.getName()));
                })
                .orElse(false);
    }

    /**
     * Whether the process of an instance was silent for its time to live. Agents with {@code discard_check_output} do not say why a check is
     * critical. There, only an instance that reported itself as unhealthy may still live.
     */
    static boolean isOver(HealthCheck check) {
        String output = check.getOutput().orElse("");
        return check.getStatus().equals(State.FAIL.getName())
                && (output.startsWith(EXPIRED) || (output.isEmpty() && status(check) != ServiceStatus.UNHEALTHY));
    }

    /** The status that the instance reported. */
    static ServiceStatus status(HealthCheck check) {
        String notes = check.getNotes().orElse("");
        for (ServiceStatus status : ServiceStatus.values()) {
            if (notes.endsWith(BEFORE_STATUS + status.name().toLowerCase(Locale.ROOT))) {
                return status;
            }
        }
        return ServiceStatus.HEALTHY;
    }
}
