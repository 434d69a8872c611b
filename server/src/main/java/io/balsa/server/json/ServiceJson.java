package io.balsa.server.json;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes instances of services in JSON. */
public final class ServiceJson {
    private ServiceJson() {}

    public static Map<String, Object> of(RegisteredService service) {
        ServiceInstance instance = service.instance();
        return new JsonObject()
                .with("name", instance.name())
                .with("id", instance.id())
                .with("address", instance.address())
                .with("port", instance.port())
                .with("version", instance.version())
                .with("status", service.status().name().toLowerCase(Locale.ROOT))
                .withIf(service.isFailingCheck(), "checkFailure", service.checkReason())
                .with("metadata", instance.metadata())
                .with("registrationIndex", service.registrationIndex());
    }

    /** The field {@code warning} of a registration: why the cluster can't read the instance's check, if it can't. */
    public static Optional<String> warningOf(ServiceInstance instance) {
        try {
            HealthCheckConfig.of(instance, HealthCheckConfig.defaults());
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of("'" + instance.name() + "/" + instance.id() + "' is never checked, since its metadata '"
                    + HealthCheckConfig.METADATA_KEY + "' is invalid: " + invalid.getMessage()
                    + "; use a check like 'tcp' or 'http path=/health interval=10s timeout=2s threshold=3'");
        }
    }
}
