package io.balsa.simulation.internal.workloads;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Services;
import java.util.Map;

/** Registers an instance of a service, changes it, removes it, and looks for other instances. */
final class ServiceClient extends ClientActivity {
    private static final int LONGEST_PAUSE_MILLIS = 2_000;
    private static final String SERVICE = "web";

    private final Services services;
    private final String id;
    private int version;

    ServiceClient(CoordinationClient client) {
        super(client, client.process().random(), LONGEST_PAUSE_MILLIS);
        this.services = session.services();
        this.id = "i" + random.nextInt(3);
    }

    @Override
    void next() {
        int choice = random.nextInt(10);
        if (choice < 5) {
            ServiceInstance instance = ServiceInstance.of(SERVICE, id, process.name(), 80)
                    .withMetadata(Map.of("version", String.valueOf(++version)));
            settle("register " + id, services.registerAsync(instance));
        } else if (choice < 7) {
            settle("deregister " + id, services.deregisterAsync(SERVICE, id));
        } else {
            settle(
                    "discover",
                    services.discoverAsync(
                            SERVICE, random.nextBoolean() ? ReadConsistency.LINEARIZABLE : ReadConsistency.LOCAL));
        }
    }
}
