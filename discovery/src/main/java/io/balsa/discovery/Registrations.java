package io.balsa.discovery;

import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The instances that this process registered. Requests for one instance run one after the other, in the order of the calls, so
 * that a late heartbeat can't restore a deregistered instance.
 */
// Results and failures reach the caller's future.
@SuppressWarnings("FutureReturnValueIgnored")
final class Registrations {
    private static final Log LOG = Log.of(Registrations.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Key(String service, String id) {
        @Override
        public String toString() {
            return "'" + service + "/" + id + "'";
        }
    }

    /** An instance that is or may be registered, or has a request in progress. Guarded by the registrations. */
    private static final class Kept {
        private final Key key;
        private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        private int requests;
        /** The registered instance; null if it should not be registered. */
        private ServiceInstance instance;
        /** Whether the registry may have another state of the instance. */
        private boolean isDoubtful;

        /** The last instance whose registration was requested; null if there was none. */
        private ServiceInstance requested;

        private boolean hasHeartbeat;
        private int failures;

        Kept(Key key) {
            this.key = key;
        }
    }

    private final RegistryBackend backend;
    private final ThreadTimer timer;
    /** Empty if the registry needs no heartbeats. */
    private final Optional<Duration> heartbeat;

    private final RequestWindow window = new RequestWindow();
    // Guarded by this.
    private final Map<Key, Kept> all = new HashMap<>();
    private boolean isClosed;

    Registrations(RegistryBackend backend, ThreadTimer timer) {
        this.backend = backend;
        this.timer = timer;
        this.heartbeat = backend.heartbeat();
    }

    CompletableFuture<Void> register(ServiceInstance instance) {
        return inTurn(new Key(instance.name(), instance.id()), instance, kept -> backend.register(instance)
                .whenComplete((done, failure) -> registered(kept, instance, failure)));
    }

    CompletableFuture<Void> update(ServiceInstance instance) {
        return inTurn(new Key(instance.name(), instance.id()), instance, kept -> {
            CompletableFuture<Void> write = isRegistered(kept) ? backend.update(instance) : backend.register(instance);
            return write.whenComplete((done, failure) -> registered(kept, instance, failure));
        });
    }

    private synchronized boolean isRegistered(Kept kept) {
        return kept.instance != null;
    }

    private void registered(Kept kept, ServiceInstance instance, Throwable failure) {
        synchronized (this) {
            if (failure != null) {
                kept.isDoubtful |= Futures.unwrap(failure) instanceof OutcomeUnknownException;
                return;
            }
            kept.isDoubtful = false;
            kept.instance = instance;
            if (kept.hasHeartbeat) {
                return;
            }
            kept.hasHeartbeat = heartbeat.isPresent();
        }
        heartbeat.ifPresent(interval -> beatLater(kept, interval.toNanos()));
    }

    CompletableFuture<Boolean> deregister(String service, String id) {
        Key key = new Key(service, id);
        // If that registration fails, the listed instance may be another process's.
        ServiceInstance requested = requested(key);
        return inTurn(key, kept -> {
            ServiceInstance own;
            synchronized (this) {
                own = kept.instance == null ? requested : kept.instance;
                kept.instance = null;
                kept.isDoubtful = false;
            }
            return own == null ? backend.deregister(service, id) : backend.release(own);
        });
    }

    private synchronized ServiceInstance requested(Key key) {
        return all.containsKey(key) ? all.get(key).requested : null;
    }

    /** Refuses further registrations, and removes all instances that this process registered. */
    CompletableFuture<Void> deregisterAll() {
        List<Key> registered;
        synchronized (this) {
            isClosed = true;
            registered = all.values().stream()
                    .filter(kept -> kept.instance != null || (kept.requested != null && kept.requests > 0))
                    .map(kept -> kept.key)
                    .toList();
        }
        return CompletableFuture.allOf(
                registered.stream().map(key -> inTurn(key, this::release)).toArray(CompletableFuture[]::new));
    }

    /** Leaves another process's instance alone, even if the request before this one has failed or was a removal. */
    private CompletableFuture<Boolean> release(Kept kept) {
        ServiceInstance own;
        synchronized (this) {
            own = kept.instance == null && kept.isDoubtful ? kept.requested : kept.instance;
            kept.instance = null;
        }
        return own == null ? CompletableFuture.completedFuture(false) : backend.release(own);
    }

    /** Ends the heartbeats, and leaves the instances to the registry. */
    synchronized void forgetAll() {
        isClosed = true;
        all.values().forEach(kept -> kept.instance = null);
    }

    /** Sends a heartbeat for an instance if it was registered here, and registers it again if the registry has lost it. */
    CompletableFuture<Void> renew(String service, String id) {
        return inTurn(new Key(service, id), this::renew);
    }

    private CompletableFuture<Void> renew(Kept kept) {
        ServiceInstance instance;
        boolean isDoubtful;
        synchronized (this) {
            instance = kept.instance;
            isDoubtful = kept.isDoubtful;
        }
        if (instance == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Boolean> isThere =
                isDoubtful ? CompletableFuture.completedFuture(false) : backend.renew(instance);
        return isThere.thenCompose(there -> {
            if (there) {
                return CompletableFuture.completedFuture(null);
            }
            LOG.info(
                    "{} is registered again, since the registry '{}' does not have it any more",
                    kept.key,
                    backend.name());
            return backend.register(instance).whenComplete((done, failure) -> registered(kept, instance, failure));
        });
    }

    /**
     * Schedules the next heartbeat at a random time in the second half of the interval, so that many clients do not send theirs
     * at once after an outage.
     */
    private void beatLater(Kept kept, long intervalNanos) {
        long delay = ThreadLocalRandom.current().nextLong(intervalNanos / 2, intervalNanos);
        timer.schedule(
                delay, () -> inTurn(kept.key, this::renew).whenComplete((done, failure) -> beaten(kept, failure)));
    }

    private void beaten(Kept kept, Throwable failure) {
        long intervalNanos = heartbeat.orElseThrow().toNanos();
        synchronized (this) {
            if (kept.instance == null) {
                kept.hasHeartbeat = false;
                return;
            }
            if (failure == null) {
                kept.failures = 0;
            } else {
                if (kept.failures == 0) {
                    LOG.warn(
                            "{}: no heartbeat reached the registry '{}', and is tried again: {}",
                            kept.key,
                            backend.name(),
                            Futures.unwrap(failure).getMessage());
                }
                intervalNanos = new Backoff(FIRST_PAUSE_NANOS, intervalNanos).delayNanos(kept.failures);
                kept.failures++;
            }
        }
        beatLater(kept, intervalNanos);
    }

    private <T> CompletableFuture<T> inTurn(Key key, Function<Kept, CompletableFuture<T>> request) {
        return inTurn(key, null, request);
    }

    /** Starts a request when the previous request for the same instance is over. */
    private <T> CompletableFuture<T> inTurn(
            Key key, ServiceInstance toRegister, Function<Kept, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        boolean isRegistration = toRegister != null;
        Kept kept;
        CompletableFuture<?> before;
        synchronized (this) {
            // With the lock that also assigns the turn, or the deregistration of a close could get ahead of this.
            if (isRegistration && isClosed) {
                return CompletableFuture.failedFuture(new DiscoveryClosedException("register service " + key));
            }
            kept = all.computeIfAbsent(key, Kept::new);
            if (isRegistration) {
                kept.requested = toRegister;
            }
            kept.requests++;
            before = kept.last;
            kept.last = answer;
        }
        before.whenComplete((value, failure) -> window.submit(() -> request.apply(kept), answer));
        return answer.whenComplete((value, failure) -> ended(kept));
    }

    private synchronized void ended(Kept kept) {
        kept.requests--;
        if (kept.requests == 0 && kept.instance == null && !kept.isDoubtful) {
            all.remove(kept.key, kept);
        }
    }
}
