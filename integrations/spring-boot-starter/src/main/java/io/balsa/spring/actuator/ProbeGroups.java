package io.balsa.spring.actuator;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;

/**
 * Adds the health of Balsa to the groups that the probes of Kubernetes use. The group {@code readiness} gets the indicator {@code balsa}, and
 * {@code liveness} gets {@code balsaNode}. If the application has configured the members of a group, it stays as it is.
 */
final class ProbeGroups implements HealthEndpointGroups, AdditionalPathsMapper {
    /** The indicator of each group. */
    private static final Map<String, String> ADDED = Map.of("readiness", "balsa", "liveness", "balsaNode");

    private final HealthEndpointGroups groups;
    private final Binder configuration;

    ProbeGroups(HealthEndpointGroups groups, Binder configuration) {
        this.groups = groups;
        this.configuration = configuration;
    }

    @Override
    public HealthEndpointGroup getPrimary() {
        return groups.getPrimary();
    }

    @Override
    public Set<String> getNames() {
        return groups.getNames();
    }

    @Override
    public HealthEndpointGroup get(String name) {
        HealthEndpointGroup group = groups.get(name);
        String added = ADDED.get(name);
        return group == null || added == null || isConfigured(name) ? group : new WithMember(group, added);
    }

    /** Spring Security's {@code EndpointRequest} finds {@code /livez} and {@code /readyz} here. */
    @Override
    public List<String> getAdditionalPaths(EndpointId endpoint, WebServerNamespace namespace) {
        return groups instanceof AdditionalPathsMapper paths ? paths.getAdditionalPaths(endpoint, namespace) : null;
    }

    private boolean isConfigured(String group) {
        return configuration
                .bind("management.endpoint.health.group." + group + ".include", Bindable.setOf(String.class))
                .isBound();
    }

    private record WithMember(HealthEndpointGroup group, String added) implements HealthEndpointGroup {
        @Override
        public boolean isMember(String name) {
            return added.equals(name) || group.isMember(name);
        }

        @Override
        public boolean showComponents(SecurityContext caller) {
            return group.showComponents(caller);
        }

        @Override
        public boolean showDetails(SecurityContext caller) {
            return group.showDetails(caller);
        }

        @Override
        public StatusAggregator getStatusAggregator() {
            return group.getStatusAggregator();
        }

        @Override
        public HttpCodeStatusMapper getHttpCodeStatusMapper() {
            return group.getHttpCodeStatusMapper();
        }

        @Override
        public AdditionalHealthEndpointPath getAdditionalPath() {
            return group.getAdditionalPath();
        }
    }
}
