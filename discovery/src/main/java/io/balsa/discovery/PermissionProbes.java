package io.balsa.discovery;

import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.port.ReadConsistency;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells a missing permission from an outage. A watch waits for either to pass, but a read without permission is denied at once. Thread-safe.
 */
final class PermissionProbes {
    /** Most lookups are answered sooner, and need no read. */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RegistryBackend backend;
    private final ThreadTimer timer;
    /** Lookups share a read, so that they don't add to the load of a slow registry. Only the timer's thread adds to it. */
    private final Map<ServiceSelection, CompletableFuture<InstanceList>> inFlight = new ConcurrentHashMap<>();

    PermissionProbes(RegistryBackend backend, ThreadTimer timer) {
        this.backend = backend;
        this.timer = timer;
    }

    /** Fails a lookup that keeps waiting for a watch, if a read of the same services is denied. */
    void check(ServiceSelection selection, CompletableFuture<?> lookup) {
        timer.schedule(DELAY_NANOS, () -> {
            if (!lookup.isDone()) {
                probe(selection, lookup);
            }
        });
    }

    private void probe(ServiceSelection selection, CompletableFuture<?> lookup) {
        CompletableFuture<InstanceList> read = inFlight.computeIfAbsent(
                selection, absent -> Futures.begin(() -> backend.list(selection, ReadConsistency.SESSION)));
        var unused = read.whenComplete((list, failure) -> {
            inFlight.remove(selection, read);
            if (Futures.unwrap(failure) instanceof AccessDeniedException denied) {
                lookup.completeExceptionally(denied);
            }
        });
    }
}
