package io.balsa.discovery;

import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The local copies of all services that this process uses. Each has one watch at the registry, which ends when the copy is idle.
 */
final class ServiceCopies {
    /** How long the registry has to answer before a saved list is used instead. */
    private static final long SAVED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Kept(ServiceCopy copy, Registration watch) {}

    private final RegistryBackend backend;
    private final ThreadTimer timer;
    private final Executor threads;
    private final Duration idleTime;
    private final SavedLists saved;
    /** The copies by service name, for lookups without allocation. */
    private final Map<String, ServiceCopy> services = new ConcurrentHashMap<>();
    // Guarded by this.
    private final Map<ServiceSelection, Kept> kept = new ConcurrentHashMap<>();
    private boolean isClosed;

    ServiceCopies(
            RegistryBackend backend, ThreadTimer timer, Executor threads, DiscoveryOptions options, SavedLists saved) {
        this.backend = backend;
        this.timer = timer;
        this.threads = threads;
        this.idleTime = options.idleTime();
        this.saved = saved;
        sweepLater();
    }

    /** The copy of a service if it has a list; otherwise null. */
    ServiceCopy ready(String service) {
        ServiceCopy copy = services.get(service);
        return copy != null && copy.first().isDone() && !copy.first().isCompletedExceptionally() ? copy : null;
    }

    /** Whether a selection has a list that needs no response from the registry: in a copy, or saved by an earlier run. */
    boolean knows(ServiceSelection selection) {
        Kept present = kept.get(selection);
        return (present != null
                        && present.copy().first().isDone()
                        && !present.copy().isClosed())
                || saved.find(selection).isPresent();
    }

    /** The copy for a selection of services. Creates it if necessary. */
    synchronized ServiceCopy get(ServiceSelection selection) {
        if (isClosed) {
            throw new DiscoveryClosedException("find " + selection);
        }
        Kept present = kept.get(selection);
        if (present != null && !present.copy().isClosed()) {
            return present.copy();
        }
        if (present != null) {
            present.watch().close();
        }
        ServiceCopy copy = new ServiceCopy(selection, backend.name(), saved, threads);
        Optional<InstanceList> earlier = saved.find(selection);
        kept.put(selection, new Kept(copy, backend.watch(selection, copy)));
        if (selection.kind() == ServiceSelection.Kind.SERVICE) {
            services.put(selection.text(), copy);
        }
        earlier.ifPresent(list -> timer.schedule(SAVED_AFTER_NANOS, () -> copy.adopt(list)));
        return copy;
    }

    private void sweepLater() {
        timer.schedule(idleTime.toNanos(), () -> {
            sweep();
            sweepLater();
        });
    }

    private synchronized void sweep() {
        kept.values().removeIf(candidate -> {
            boolean isOver = candidate.copy().isClosed() || candidate.copy().closeIfIdle();
            if (isOver) {
                candidate.watch().close();
                services.remove(candidate.copy().selection().text(), candidate.copy());
            } else if (candidate.copy().first().isDone()) {
                saved.used(candidate.copy());
            }
            return isOver;
        });
    }

    /** Ends all watches. */
    void close() {
        Map<ServiceSelection, Kept> ended;
        synchronized (this) {
            isClosed = true;
            ended = Map.copyOf(kept);
            kept.clear();
            services.clear();
        }
        ended.values().forEach(present -> {
            present.watch().close();
            present.copy()
                    .ended(new DiscoveryClosedException(
                            "the watch of " + present.copy().selection() + " ends"));
        });
    }
}
