package io.balsa.spring.discovery;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stands in for a list of services that this application can't get. Spring's health indicator asks for the list by default, and would
 * report a working application as {@code DOWN}. Thread-safe.
 */
final class UnlistedServices {
    private static final Log LOG = Log.of(UnlistedServices.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Whether the user may not read all services, or the registry has no such list. An outage stays a failure. */
    static boolean isPermanent(Throwable failure) {
        return failure instanceof AccessDeniedException || failure instanceof UnsupportedOperationException;
    }

    List<String> none(Throwable failure) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "The discovery client lists no services, but still finds them by name: {}. To stop Spring's health indicator from"
                            + " asking, set spring.cloud.discovery.client.health-indicator.use-services-query=false",
                    failure.getMessage());
        }
        return List.of();
    }
}
