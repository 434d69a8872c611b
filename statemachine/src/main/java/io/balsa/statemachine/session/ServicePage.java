package io.balsa.statemachine.session;

import java.util.List;

/**
 * A page of a list of service instances. Each page shows the state at its own log index.
 *
 * @param services sorted by name and id
 * @param index the log index of the state
 * @param more whether there are more instances after the last one
 */
public record ServicePage(List<RegisteredService> services, long index, boolean more) {
    public ServicePage {
        services = List.copyOf(services);
    }

    /** The instance after which the next page begins. Only for a page with {@link #more}. */
    public ServiceInstance last() {
        return services.get(services.size() - 1).instance();
    }
}
