package io.balsa.statemachine.internal.services;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the registrations that would mislead their callers. Clients apply these rules, and the state machine does not:
 * its log has such registrations of earlier versions.
 */
public final class InstanceRules {
    private static final AtomicInteger CHECKERS = new AtomicInteger();

    private InstanceRules() {}

    /** Why no registry takes an instance; empty if it is valid. */
    public static Optional<String> problem(String address, Map<String, String> metadata) {
        if (address.isBlank()) {
            return Optional.of(
                    "the address is empty; pass the host name or IP address at which callers reach the instance");
        }
        try {
            Optional.ofNullable(metadata.get(CheckSettings.METADATA_KEY))
                    .ifPresent(CheckSettings.DEFAULTS::overriddenBy);
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of("the metadata '" + CheckSettings.METADATA_KEY + "' is invalid: " + invalid.getMessage()
                    + "; use a check like 'tcp' or 'http path=/health interval=10s timeout=2s threshold=3'");
        }
    }

    /**
     * Why a voter in this process would not run an instance's check while it leads; empty if it would, or there is
     * none.
     */
    public static Optional<String> missingChecker(Map<String, String> metadata) {
        return metadata.containsKey(CheckSettings.METADATA_KEY) && CHECKERS.get() == 0
                ? Optional.of("it asks for a health check, but the embedded node has no checker; call"
                        + " HealthChecker.start on each node first, or HealthChecker.startWithoutChecks to leave"
                        + " instances unchecked")
                : Optional.empty();
    }

    /** Notes that a health checker runs in this process. */
    public static void checkerStarted() {
        CHECKERS.incrementAndGet();
    }

    /** Called once for each {@link #checkerStarted}. */
    public static void checkerClosed() {
        CHECKERS.decrementAndGet();
    }
}
