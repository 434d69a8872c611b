package io.balsa.discovery.consul;

import io.balsa.discovery.backend.RegistryListener;
import io.balsa.discovery.consul.ConsulRequests.Listing;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.kiwiproject.consul.model.health.ServiceHealth;
import org.kiwiproject.consul.option.ConsistencyMode;

/**
 * Follows one service by blocking queries. Each query names the index of the previous answer. Only one query runs at a time, so
 * the fields need no lock.
 */
// This class handles every result.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulWatch implements Registration {
    /** The pause between two queries, so that a service with constant changes does not overload Consul. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause is longer for long lists. */
    private static final long PAUSE_NANOS_PER_INSTANCE = TimeUnit.MICROSECONDS.toNanos(50);

    /** The pause between two reads if this service has no blocking query. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Backoff BACKOFF = Backoff.ofMillis(250, 16_000);

    /** How long a query waits for a change. The time is random, so that many clients do not send queries at once. */
    private static final int MIN_WAIT_SECONDS = 20;

    private static final int MAX_WAIT_SECONDS = 40;

    private final String service;
    private final RegistryListener listener;
    private final ConsulRequests requests;
    private final Timer timer;

    /** Limits the number of blocking queries. */
    private final Semaphore waiting;

    // Used by one query after the other.
    /** The index of the last list; negative without one. */
    private long last = -1;
    /** The index that the next query names; 0 for the present list. */
    private long next;

    /** A change of the token's permissions changes the list, but not its index. */
    private List<ServiceHealth> lastInstances = List.of();

    private int failures;

    private volatile boolean isClosed;

    ConsulWatch(String service, RegistryListener listener, ConsulRequests requests, Timer timer, Semaphore waiting) {
        this.service = service;
        this.listener = listener;
        this.requests = requests;
        this.timer = timer;
        this.waiting = waiting;
    }

    void begin() {
        try {
            ConsulInstances.requireName(service);
        } catch (RequestException invalid) {
            listener.ended(invalid);
            return;
        }
        ask();
    }

    private void ask() {
        if (isClosed) {
            return;
        }
        boolean waits = next > 0 && waiting.tryAcquire();
        boolean isLookingIn = next > 0 && !waits;
        CompletableFuture<Listing> answer = waits
                ? requests.awaitChange(
                        service, next, ThreadLocalRandom.current().nextInt(MIN_WAIT_SECONDS, MAX_WAIT_SECONDS + 1))
                : requests.list(service, ConsistencyMode.DEFAULT);
        answer.whenComplete((listing, failure) -> {
            if (waits) {
                waiting.release();
            }
            if (isClosed) {
                return;
            }
            if (failure == null) {
                long pauseNanos = isLookingIn
                        ? LOOK_NANOS
                        : PAUSE_NANOS
                                + PAUSE_NANOS_PER_INSTANCE * listing.instances().size();
                answered(listing);
                timer.schedule(jittered(pauseNanos), this::ask);
            } else {
                failed(failure);
            }
        });
    }

    private void answered(Listing listing) {
        failures = 0;
        long index = listing.index();
        // The servers were restored from a snapshot, or set up again.
        boolean isBackwards = index < last;
        if (last < 0 || isBackwards) {
            listener.listed(ConsulRegistry.read(listing));
        } else if (index > last || !listing.instances().equals(lastInstances)) {
            listener.followed(ConsulRegistry.read(listing));
        } else {
            listener.unchanged(Duration.ZERO);
        }
        last = index;
        lastInstances = listing.instances();
        // Consul always answers a query with the index 0 at once.
        next = isBackwards ? 0 : Math.max(1, index);
    }

    private void failed(Throwable failure) {
        listener.failed(ConsulRegistry.ofRead("service '" + service + "' was not listed", service, failure));
        long pauseNanos = BACKOFF.delayNanos(failures);
        failures++;
        // Start at 0, because new servers would block a query that names an index of the old servers.
        next = 0;
        timer.schedule(jittered(pauseNanos), this::ask);
    }

    private static long jittered(long nanos) {
        return ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1);
    }

    /** The running query ends later, and its answer is ignored. */
    @Override
    public void close() {
        isClosed = true;
    }
}
