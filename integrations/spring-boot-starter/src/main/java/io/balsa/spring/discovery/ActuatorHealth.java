package io.balsa.spring.discovery;

import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;

/** Reads a health group of the Actuator. Its classes are optional, and are loaded only if it has the endpoint. */
final class ActuatorHealth {
    private static final Log LOG = Log.of(ActuatorHealth.class);

    private static final String ENDPOINT = "healthEndpoint";
    private static final Set<String> FAILING = Set.of("DOWN", "OUT_OF_SERVICE");

    /**
     * The availability states arrive sooner as events. The others report on the registry: if they counted, all instances would be unhealthy
     * right after its outage.
     */
    private static final Set<String> IGNORED =
            Set.of("readinessState", "livenessState", "balsa", "discoveryComposite", "reactiveDiscoveryClients");

    private final BeanFactory beans;
    private final String group;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** @param group empty for all indicators */
    ActuatorHealth(BeanFactory beans, String group) {
        this.beans = beans;
        this.group = group;
    }

    /** Runs the indicators, and returns the names of those that fail; none without the Actuator. May block. */
    List<String> failing() {
        if (!beans.containsBean(ENDPOINT)) {
            return List.of();
        }
        try {
            return failing(beans.getBean(ENDPOINT, HealthEndpoint.class));
        } catch (RuntimeException failure) {
            return List.of("one that throws " + failure);
        }
    }

    private List<String> failing(HealthEndpoint endpoint) {
        HealthDescriptor health = group.isEmpty() ? endpoint.health() : endpoint.healthForPath(group);
        if (health == null) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "The Actuator has no health group '{}', so no health indicator affects the registration; "
                                + "correct balsa.discovery.health-group",
                        group);
            }
            return List.of();
        }
        if (!fails(health)) {
            return List.of();
        }
        if (!(health instanceof CompositeHealthDescriptor composite) || composite.getComponents() == null) {
            return List.of(group);
        }
        return composite.getComponents().entrySet().stream()
                .filter(member -> fails(member.getValue()))
                .map(Map.Entry::getKey)
                .filter(name -> !IGNORED.contains(name))
                .toList();
    }

    private static boolean fails(HealthDescriptor health) {
        return FAILING.contains(health.getStatus().getCode());
    }
}
