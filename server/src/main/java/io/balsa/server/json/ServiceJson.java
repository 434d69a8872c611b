package io.balsa.server.json;

import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Locale;
import java.util.Map;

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
}
