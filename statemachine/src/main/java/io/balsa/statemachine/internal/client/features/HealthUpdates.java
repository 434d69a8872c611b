package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the status of one registered instance, unless another client has registered it meanwhile. Each attempt costs a log
 * entry. So after a refusal the pauses grow, until this client has registered the instance again. Owned by the loop.
 */
final class HealthUpdates {
    private static final Backoff RETRIES = Backoff.of(Duration.ofSeconds(5), Duration.ofMinutes(5));

    private final Engine engine;
    private final LastingRegistrations registrations;

    /** The registration of this client that another client has replaced. */
    private long replacedIndex = LastingRegistrations.NOT_REGISTERED;

    private long refusedNanos;
    private int refusals;

    HealthUpdates(Engine engine, LastingRegistrations registrations) {
        this.engine = engine;
        this.registrations = registrations;
    }

    /** Writes the instance again. Fails if it was deregistered, or if another client has registered it. */
    CompletableFuture<?> write(ServiceInstance instance) {
        String what = LastingRegistrations.operation(instance).what();
        if (!registrations.contains(instance)) {
            return CompletableFuture.failedFuture(
                    new NotAppliedException(what + ": the instance is not registered in this session"));
        }
        long index = registrations.indexOf(instance);
        if (index == LastingRegistrations.NOT_REGISTERED || isPausing(index)) {
            return CompletableFuture.failedFuture(new NotAppliedException(
                    what + ": the instance is not registered again yet; this client tries again later"));
        }
        LastingRegistrations.Attempt attempt = registrations.begin(instance);
        return SessionServices.follow(attempt, registrations.claim(instance).thenApply(claim -> {
            if (claim.isTaken()) {
                replaced(index);
                throw new NotAppliedException(
                        what + ": session " + claim.takenBy() + " has registered the instance meanwhile");
            }
            return claim.registrationIndex();
        }));
    }

    private boolean isPausing(long index) {
        if (index != replacedIndex) {
            replacedIndex = LastingRegistrations.NOT_REGISTERED;
            return false;
        }
        return engine.runtime().nanosSince(refusedNanos) < RETRIES.delayNanos(refusals);
    }

    private void replaced(long index) {
        refusals = index == replacedIndex ? refusals + 1 : 0;
        replacedIndex = index;
        refusedNanos = engine.runtime().nanoTime();
    }
}
