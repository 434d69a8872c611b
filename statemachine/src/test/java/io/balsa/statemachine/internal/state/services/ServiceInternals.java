package io.balsa.statemachine.internal.state.services;

import io.balsa.statemachine.internal.proto.RegisteredService;
import java.util.Collection;

/** Shows package-private details to the tests that check the whole state. */
public final class ServiceInternals {
    private ServiceInternals() {}

    public static Collection<RegisteredService> all(ServiceRegistry registry) {
        return registry.all();
    }

    public static int size(ServiceRegistry registry) {
        return registry.size();
    }

    public static int size(EventHistory history) {
        return history.size();
    }

    public static long bytes(EventHistory history) {
        return history.bytes();
    }
}
