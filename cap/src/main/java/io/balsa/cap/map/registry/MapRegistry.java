package io.balsa.cap.map.registry;

import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.GossipMap;
import io.balsa.cap.internal.gossip.GossipNodeAccess;
import io.balsa.cap.internal.gossip.MapNames;
import io.balsa.cap.map.EventualMaps;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.statemachine.session.ServiceInstance;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A service registry on each node that needs no quorum: every part of a cluster lists the instances whose nodes it can hear, and takes
 * registrations. All members open it. Thread-safe.
 *
 * <p>Give {@link #backend} to {@link io.balsa.discovery.RegistryDiscovery#over}.
 */
public final class MapRegistry {
    private static final String MAP = "balsa.services";

    private final RegistryOptions options;
    private final GossipLimits limits;
    private final GossipDriver driver;
    private final GossipMap map;
    private final ServiceTable table;
    private final List<RegistryWatch> watches = new CopyOnWriteArrayList<>();
    private final AtomicLong index = new AtomicLong();

    /**
     * Opens the registry on this node.
     *
     * @param spreading how its map is spread; its merge strategy does not count: a registration that a removal had not seen always stays.
     *     Without deltas, its interval is at most that of the nodes' heartbeats
     */
    public MapRegistry(EventualMaps maps, RegistryOptions options, MapOptions spreading, GossipLimits limits) {
        driver = GossipNodeAccess.driverOf(maps.node());
        this.options = options;
        this.limits = limits;
        MapNames names = new MapNames("the service registry", ServiceTable::nameOf);
        map = driver.open(MAP, names, mapOptions(spreading, options), limits, Registered::heapBytes);
        table = new ServiceTable(new Owner(driver.self(), map.run()), options, new MapStore());
        map.onTick(this::tick);
        map.listen(keys -> {
            table.changed(keys);
            tell();
        });
    }

    /** Heartbeats are writes to the map. If they waited for a long interval, the instances of live nodes would be hidden. */
    private static MapOptions mapOptions(MapOptions spreading, RegistryOptions options) {
        long intervalMillis = spreading.synchronization() == Synchronization.DELTA
                ? spreading.intervalMillis()
                : Math.min(spreading.intervalMillis(), options.ttl().toMillis() / ServiceTable.BEATS);
        return spreading
                .withStrategy(MergeStrategy.CONFLICT_FREE)
                .withSynchronization(spreading.synchronization(), intervalMillis);
    }

    /** The registry for one client, such as a {@link io.balsa.discovery.ServiceDiscovery}. Closing it leaves the registry open. */
    public RegistryBackend backend() {
        return backend(ThreadLocalRandom.current().nextLong());
    }

    /**
     * The registry for one client whose requests come over the network.
     *
     * @param client a random number of this client. It distinguishes the client's heartbeats from those of others
     */
    public RegistryBackend backend(long client) {
        return backend(client, options.ttl());
    }

    /**
     * The same for a client whose instances end after another time without heartbeats than the usual one.
     *
     * @throws IllegalArgumentException if the time is shorter than {@link RegistryOptions#MIN_TTL} or longer than {@link
     *     RegistryOptions#MAX_TTL}
     */
    public RegistryBackend backend(long client, Duration ttl) {
        RegistryOptions.requireTtl(ttl);
        return new MapRegistryBackend(this, client, ttl);
    }

    /** The instances that this node knows, of owners that it hears. */
    public List<ServiceInstance> list(ServiceSelection selection) {
        return table.list(selection);
    }

    /** Why an instance can't be registered on this node; empty if it can. */
    Optional<String> refusalOf(ServiceInstance instance) {
        int keyLength = ServiceTable.key(instance.name(), instance.id()).length();
        int bytes = InstanceJson.write(instance).getBytes(StandardCharsets.UTF_8).length;
        if (keyLength > GossipLimits.MAX_KEY_LENGTH) {
            return Optional.of("the name and the id of a service instance have together about "
                    + GossipLimits.MAX_KEY_LENGTH + " characters at most, not " + keyLength);
        }
        if (bytes > limits.maxValueBytes()) {
            return Optional.of("the service instance has " + bytes + " bytes, and at most " + limits.maxValueBytes()
                    + " are allowed; shorten its metadata");
        }
        return Optional.empty();
    }

    RegistryOptions options() {
        return options;
    }

    GossipLimits limits() {
        return limits;
    }

    GossipMap map() {
        return map;
    }

    /** Only on the thread of the maps. */
    ServiceTable table() {
        return table;
    }

    /** Grows with each change. */
    long index() {
        return index.get();
    }

    void add(RegistryWatch watch) {
        watches.add(watch);
        driver.runAside(watch);
    }

    void remove(RegistryWatch watch) {
        watches.remove(watch);
    }

    private void tick(long millis) {
        table.tick(millis);
        tell();
        watches.forEach(watch -> {
            if (watch.isDue(millis)) {
                driver.runAside(watch);
            }
        });
    }

    /** Tells the watches of what changed. */
    void tell() {
        Set<String> services = table.takeChanges();
        if (services.isEmpty()) {
            return;
        }
        index.incrementAndGet();
        for (RegistryWatch watch : watches) {
            if (services.stream().anyMatch(watch.selection()::includes) && watch.schedule()) {
                driver.runAside(watch);
            }
        }
    }

    private final class MapStore implements ServiceTable.Store {
        @Override
        public Optional<byte[]> get(String key) {
            return map.values(key).stream().findFirst();
        }

        @Override
        public void put(String key, byte[] value) {
            map.apply(key, Optional.of(value));
        }

        @Override
        public void remove(String key) {
            map.apply(key, Optional.empty());
        }
    }
}
