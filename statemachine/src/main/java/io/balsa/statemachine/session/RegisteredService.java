package io.balsa.statemachine.session;

import java.util.Objects;

/**
 * A registered service instance.
 *
 * @param instance the instance as it was registered, with the status that it gave itself; see {@link #status}
 * @param session the session that has registered it. The instance is removed when this session ends
 * @param registrationIndex the log index of the entry that registered or updated it last
 * @param isFailingCheck whether the health check by the cluster fails
 * @param checkReason why that check fails, such as {@code Connection refused}; empty if it does not
 */
public record RegisteredService(
        ServiceInstance instance, long session, long registrationIndex, boolean isFailingCheck, String checkReason) {
    public RegisteredService {
        Objects.requireNonNull(instance, "instance");
        Objects.requireNonNull(checkReason, "checkReason");
    }

    /** The status of the instance: unhealthy if the health check fails, otherwise the status that the instance gave itself. */
    public ServiceStatus status() {
        return isFailingCheck ? ServiceStatus.UNHEALTHY : instance.status();
    }
}
