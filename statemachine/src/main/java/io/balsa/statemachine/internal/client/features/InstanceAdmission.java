package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.services.InstanceRules;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Optional;

/** Applies the {@link InstanceRules} to a registration that the application begins, before anything is sent. */
final class InstanceAdmission {
    private InstanceAdmission() {}

    /**
     * A missing checker is no {@link InvalidRequestException}, since a retry succeeds once the application has started
     * one.
     */
    static Optional<RequestException> rejection(Engine engine, ServiceInstance instance) {
        return InstanceRules.problem(instance.address(), instance.metadata())
                .<RequestException>map(problem -> new InvalidRequestException(message(instance, problem)))
                .or(() -> InstanceRules.missingChecker(instance.metadata())
                        .filter(problem -> engine.isInVoter())
                        .map(problem -> new NotAppliedException(message(instance, problem))));
    }

    private static String message(ServiceInstance instance, String problem) {
        return "register service '" + instance.name() + "/" + instance.id() + "' was refused: " + problem;
    }
}
