package io.balsa.cap.internal.service;

import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.access.Demands;
import java.util.Optional;
import java.util.Set;

/** The rights that a client needs for the requests of {@link CapRequests}. The names are those of maps and services. */
final class CapDemands {
    private static final Set<Right> EACH_USER = Set.of();
    private static final Set<Right> ADMINISTER = Set.of(Right.ADMINISTER);
    private static final Set<Right> WRITE = Set.of(Right.WRITE);
    private static final Set<Right> REGISTER = Set.of(Right.REGISTER);
    private static final Set<Right> READ_VALUES = Set.of(Right.READ, Right.WRITE);
    private static final Set<Right> READ_SERVICES = Set.of(Right.READ, Right.REGISTER);

    private CapDemands() {}

    static Demand of(Optional<CapRequest> request) {
        // A damaged request is refused later, and the reason is no secret.
        return request.map(CapDemands::of).orElse(new Demand("damaged request", "", EACH_USER));
    }

    private static Demand of(CapRequest request) {
        String name = request.getName();
        return switch (request.getKind()) {
            case GET -> new Demand("map get", name, READ_VALUES);
            case LIST_ENTRIES -> new Demand("map list", name, READ_VALUES);
            case PUT -> new Demand("map put", name, WRITE);
            case REMOVE -> new Demand("map remove", name, WRITE);
            case LIST_INSTANCES -> new Demand("service list", name, READ_SERVICES);
            case REGISTER -> new Demand("service register", name, REGISTER);
            case RENEW -> new Demand("service renew", name, REGISTER);
            case DEREGISTER, RELEASE -> new Demand("service deregister", name, REGISTER);
            case STRATEGIES -> new Demand("cap strategies", name, EACH_USER);
            case READ -> Demands.ofQuery(request.getValue().toByteArray());
            case DEGRADE -> new Demand("cap degrade", "", ADMINISTER);
            case RECOVER -> new Demand("cap recover", "", ADMINISTER);
            case UNSPECIFIED, UNRECOGNIZED -> new Demand("unknown request", "", ADMINISTER);
        };
    }
}
