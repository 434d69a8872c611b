package io.balsa.discovery.health;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Map;
import java.util.Optional;

/**
 * Bounds the heap that a leader holds for health checks. The registry may fill the whole state, so a second copy of it would not fit. Not
 * thread-safe.
 */
final class CheckMemory {
    /** The limit: a sixteenth of the heap. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** An estimate of the objects of one checked instance, with its timer and its probe, without the characters of its strings. */
    static final int INSTANCE_BYTES = 1_000;

    private final long maxBytes;
    private final Runnable onFull;
    private long bytes;

    /** @param onFull called for each instance whose check does not fit */
    CheckMemory(long maxBytes, Runnable onFull) {
        this.maxBytes = maxBytes;
        this.onFull = onFull;
    }

    /**
     * Charges an instance, and returns what its check needs of it. One whose check does not fit is treated like one without a check: it is
     * kept only to remove its mark as failing.
     */
    Optional<RegisteredService> admit(RegisteredService service) {
        String check = service.instance().metadata().get(HealthCheckConfig.METADATA_KEY);
        if (check != null) {
            long needed = bytesOf(service);
            if (bytes + needed <= maxBytes) {
                bytes += needed;
                return Optional.of(reduced(service, Map.of(HealthCheckConfig.METADATA_KEY, check)));
            }
            onFull.run();
        }
        return service.isFailingCheck() ? Optional.of(reduced(service, Map.of())) : Optional.empty();
    }

    /** @param admitted what {@link #admit} returned */
    void release(RegisteredService admitted) {
        bytes -= bytesOf(admitted);
    }

    private static long bytesOf(RegisteredService service) {
        ServiceInstance instance = service.instance();
        String check = instance.metadata().get(HealthCheckConfig.METADATA_KEY);
        return check == null
                ? 0
                : INSTANCE_BYTES
                        + 2L
                                * (instance.name().length()
                                        + instance.id().length()
                                        + instance.address().length()
                                        + check.length());
    }

    private static RegisteredService reduced(RegisteredService service, Map<String, String> metadata) {
        ServiceInstance all = service.instance();
        return new RegisteredService(
                new ServiceInstance(all.name(), all.id(), all.address(), all.port(), metadata, "", all.status()),
                service.session(),
                service.registrationIndex(),
                service.isFailingCheck(),
                "");
    }
}
