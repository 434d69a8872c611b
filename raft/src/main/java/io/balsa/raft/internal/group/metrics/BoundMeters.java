package io.balsa.raft.internal.group.metrics;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The meters of one owner, such as a node or a session, in one registry. They are removed when it closes. Thread-safe.
 *
 * <p>A registry keeps the first meter of a name and tags, and ignores later ones. Here the later one replaces it, and
 * the earlier owner then leaves it alone. So a successor may be bound before or after its predecessor closes.
 */
public final class BoundMeters implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Guarded by itself. Once its owners are closed, nothing in a value keeps the registry in memory. */
    private static final Map<MeterRegistry, PerRegistry> REGISTRIES = new WeakHashMap<>();

    private record PerRegistry(Map<Meter.Id, Object> claims, MeterUpdates updates) {
        PerRegistry() {
            this(new HashMap<>(), new MeterUpdates(round -> ApplicationThreads.schedule(INTERVAL, round)));
        }
    }

    private final MeterRegistry registry;
    private final Object claim = new Object();

    /** Whose meter each ID of the registry is. It also guards all other state. No read of a meter locks it. */
    private final Map<Meter.Id, Object> claims;

    private final MeterUpdates updates;
    private final Set<Meter.Id> ids = new HashSet<>();
    private Runnable cancelUpdate = () -> {};
    private boolean isClosed;

    /** The owner must close the result. */
    public BoundMeters(MeterRegistry registry) {
        this.registry = registry;
        synchronized (REGISTRIES) {
            PerRegistry shared = REGISTRIES.computeIfAbsent(registry, _ -> new PerRegistry());
            claims = shared.claims();
            updates = shared.updates();
        }
    }

    /** Meters that are removed when a stage completes. If it already has, none is ever registered. */
    public static BoundMeters until(CompletionStage<?> ownerClosed, MeterRegistry registry) {
        BoundMeters meters = new BoundMeters(registry);
        ownerClosed.thenRun(meters::close);
        return meters;
    }

    /**
     * Registers a meter, unless the owner is closed.
     *
     * @param register usually the method {@code register} of a meter's builder
     */
    public <M extends Meter> Optional<M> add(Function<MeterRegistry, M> register) {
        synchronized (claims) {
            if (isClosed) {
                return Optional.empty();
            }
            // Only the registered meter has the ID that the registry's filters give it.
            M meter = register.apply(registry);
            Object earlier = claims.put(meter.getId(), claim);
            if (earlier != null && !earlier.equals(claim)) {
                registry.remove(meter);
                meter = register.apply(registry);
            }
            ids.add(meter.getId());
            return Optional.of(meter);
        }
    }

    private void remove(Meter.Id id) {
        if (claims.remove(id, claim)) {
            registry.remove(id);
        }
    }

    /**
     * Gauges of one name that differ in one label, whose values come and go.
     *
     * @param unit may be null
     * @param value is called for each read, with the label's value
     */
    public Family family(
            String name, String description, String unit, Tags tags, String label, ToDoubleFunction<String> value) {
        return new Family(row -> Gauge.builder(name, () -> value.applyAsDouble(row))
                .description(description)
                .baseUnit(unit)
                .tags(tags.and(label, row)));
    }

    /** See {@link #family}. */
    public final class Family {
        private final Function<String, Gauge.Builder<?>> gauge;
        private final Map<String, Meter.Id> shown = new HashMap<>();

        private Family(Function<String, Gauge.Builder<?>> gauge) {
            this.gauge = gauge;
        }

        /** Adds and removes gauges, so that these values of the label have one. A gauge that stays is never absent. */
        public void show(Collection<String> rows) {
            synchronized (claims) {
                for (String row : Set.copyOf(shown.keySet())) {
                    if (!rows.contains(row)) {
                        Meter.Id id = shown.remove(row);
                        // A filter may map several rows to one meter.
                        if (!shown.containsValue(id)) {
                            ids.remove(id);
                            remove(id);
                        }
                    }
                }
                for (String row : rows) {
                    if (!shown.containsKey(row)) {
                        add(gauge.apply(row)::register).ifPresent(added -> shown.put(row, added.getId()));
                    }
                }
            }
        }
    }

    /**
     * Runs the one task that updates the families, once per second until the owner closes. A read can't trigger it,
     * since Actuator and JMX read only gauges that exist.
     */
    void keepUpdating(Runnable update) {
        synchronized (claims) {
            if (!isClosed) {
                cancelUpdate = updates.add(update);
            }
        }
    }

    /** Removes the meters that no successor has replaced. */
    @Override
    public void close() {
        synchronized (claims) {
            isClosed = true;
            cancelUpdate.run();
            ids.forEach(this::remove);
            ids.clear();
        }
    }
}
