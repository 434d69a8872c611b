package io.balsa.cap.map.registry;

import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.ServiceInstance;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The registered instances as one node knows them, and its part in keeping them. A function of calls and their times, without threads or
 * clocks. Only {@link #list} may be called from any thread.
 *
 * <ul>
 *   <li>The node that took a registration is its {@link Owner}. It hears the heartbeats, which are not spread, and removes the instance
 *       when they end.
 *   <li>Another node that hears a heartbeat becomes the owner. So clients may go to any node that they reach. If the earlier owner removes
 *       the instance, a node that has just heard it puts it back.
 *   <li>Each owner writes beats into the map. Instances of a silent owner are hidden, not removed: it may live in another part of the
 *       cluster, and they are there again when it is heard again.
 *   <li>The instances of an owner that stays silent are removed.
 * </ul>
 */
final class ServiceTable {
    private static final Log LOG = Log.of(ServiceTable.class);

    /** Separates the parts of a key; no valid name has it. */
    private static final char SEPARATOR = '\0';

    private static final String INSTANCE = "instance" + SEPARATOR;
    private static final String BEAT = "beat" + SEPARATOR;
    private static final String SILENT = "silent" + SEPARATOR;

    /** Beats in the time after which an owner counts as silent. */
    static final int BEATS = 5;

    /** A longer time between two ticks is a pause of this process, in which it could not hear heartbeats. */
    private static final long PAUSE_MILLIS = 1_000;

    /** The map behind the table. */
    interface Store {
        Optional<byte[]> get(String key);

        void put(String key, byte[] value);

        void remove(String key);
    }

    /**
     * Heartbeats of an instance were heard lately; or it has ended, and that is to be known for this time.
     *
     * @param freshMillis until when the heartbeat proves that the instance lives, whatever other nodes say
     */
    private record Lease(Registered registered, long endMillis, long freshMillis) {}

    private final Owner self;
    private final RegistryOptions options;
    private final Store store;
    private final Owners owners;
    private final Map<String, NavigableMap<String, Registered>> services = new ConcurrentHashMap<>();
    private final Map<String, Lease> leases = new HashMap<>();
    private final Set<String> changedServices = new HashSet<>();
    private long beat;
    private long nextBeatMillis = Long.MIN_VALUE;
    private long lastTickMillis;
    /** The time in which this node could not hear heartbeats, because its process did not run. */
    private long pausedMillis;

    ServiceTable(Owner self, RegistryOptions options, Store store) {
        this.self = self;
        this.options = options;
        this.store = store;
        owners = new Owners(self, options.ttl().toMillis());
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    void register(ServiceInstance instance, long client) {
        put(new Registered(self, client, false, instance));
    }

    /** Whether registering an instance takes no more memory: it is registered already, perhaps with another status. */
    boolean has(ServiceInstance instance) {
        Registered known = find(instance.name(), instance.id());
        return known != null && known.instance().withStatus(instance.status()).equals(instance);
    }

    /** False if the instance is not there, and must be registered again. */
    boolean renew(ServiceInstance instance, long client) {
        Registered known = find(instance.name(), instance.id());
        if (known == null || known.hasEnded()) {
            return false;
        }
        if (known.client() != client) {
            // Another client has registered it since, and answers for it.
            return true;
        }
        if (known.owner().equals(self)) {
            leases.put(key(instance.name(), instance.id()), newLease(known));
        } else {
            put(new Registered(self, client, false, known.instance()));
        }
        return true;
    }

    /**
     * Lets an instance that was heard just now end after another time than the usual one.
     *
     * @param client that sent the heartbeat
     */
    void keep(String service, String id, long client, long ttlMillis) {
        leases.computeIfPresent(
                key(service, id),
                (key, lease) -> lease.registered().client() == client
                                && !lease.registered().hasEnded()
                        ? new Lease(lease.registered(), heardMillis() + ttlMillis, lease.freshMillis())
                        : lease);
    }

    private void put(Registered registered) {
        String key = key(registered.instance().name(), registered.instance().id());
        leases.put(key, newLease(registered));
        store.put(key, registered.write());
        show(registered);
    }

    private Lease newLease(Registered registered) {
        long endMillis = heardMillis() + options.ttl().toMillis();
        return new Lease(registered, endMillis, endMillis);
    }

    /** The time in which heartbeats could be heard. */
    private long heardMillis() {
        return lastTickMillis - pausedMillis;
    }

    boolean deregister(String service, String id) {
        Registered known = find(service, id);
        if (known == null || known.hasEnded()) {
            return false;
        }
        put(new Registered(self, known.client(), true, known.instance()));
        return !owners.silent().contains(known.owner());
    }

    /** Removes an instance if this client was the last to register it. */
    boolean release(String service, String id, long client) {
        Registered known = find(service, id);
        return known != null && known.client() == client && deregister(service, id);
    }

    private void remove(Registered registered) {
        ServiceInstance instance = registered.instance();
        String key = key(instance.name(), instance.id());
        leases.remove(key);
        store.remove(key);
        hide(instance.name(), instance.id());
    }

    private Registered find(String service, String id) {
        NavigableMap<String, Registered> instances = services.get(service);
        return instances == null ? null : instances.get(id);
    }

    /** The instances whose owners are heard. From any thread. */
    List<ServiceInstance> list(ServiceSelection selection) {
        Set<Owner> silent = owners.silent();
        List<ServiceInstance> list = new ArrayList<>();
        Collection<NavigableMap<String, Registered>> chosen;
        if (selection.kind() == ServiceSelection.Kind.SERVICE) {
            chosen =
                    Optional.ofNullable(services.get(selection.text())).stream().toList();
        } else {
            chosen = new ArrayList<>();
            services.forEach((service, instances) -> {
                if (selection.includes(service)) {
                    chosen.add(instances);
                }
            });
        }
        for (NavigableMap<String, Registered> instances : chosen) {
            for (Registered registered : instances.values()) {
                if (!registered.hasEnded() && !silent.contains(registered.owner())) {
                    list.add(registered.instance());
                }
            }
        }
        return list;
    }

    // ---- the map ---------------------------------------------------------------------------------------------------

    static String key(String service, String id) {
        return INSTANCE + service + SEPARATOR + id;
    }

    /** What users call the instance of a key. */
    static String nameOf(String key) {
        int end = key.indexOf(SEPARATOR, INSTANCE.length());
        return "instance '" + key.substring(end + 1) + "' of service '" + key.substring(INSTANCE.length(), end) + "'";
    }

    private static String key(String kind, Owner owner) {
        return kind + owner.node().value() + SEPARATOR + owner.run();
    }

    /** Takes over what may have changed in the map. */
    void changed(Collection<String> keys) {
        for (String key : keys) {
            try {
                changed(key);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                LOG.warn("node {} ignores an entry of the service registry: {}", self.node(), e.getMessage());
            }
        }
    }

    private void changed(String key) {
        Optional<byte[]> value = store.get(key);
        if (key.startsWith(INSTANCE)) {
            int end = key.indexOf(SEPARATOR, INSTANCE.length());
            String service = key.substring(INSTANCE.length(), end);
            String id = key.substring(end + 1);
            if (value.isPresent()) {
                Registered registered = Registered.read(value.get());
                owners.named(registered.owner(), lastTickMillis);
                Lease lease = leases.get(key);
                if (lease != null
                        && !registered.owner().equals(self)
                        && (registered.hasEnded()
                                || registered.client() != lease.registered().client())) {
                    leases.remove(key);
                }
                if (registered.owner().equals(self)) {
                    // It may have been hidden behind the registration of another node, which has ended.
                    leases.putIfAbsent(key, newLease(registered));
                }
                show(registered);
            } else {
                hide(service, id);
                Lease lease = leases.get(key);
                if (lease != null && heardMillis() >= lease.freshMillis()) {
                    // It may have been deregistered while this node was cut off.
                    leases.remove(key);
                    return;
                }
                if (lease != null && !lease.registered().hasEnded()) {
                    // Another node no longer hears it, but this one does.
                    Registered heard = lease.registered();
                    store.put(key, new Registered(self, heard.client(), false, heard.instance()).write());
                    show(new Registered(self, heard.client(), false, heard.instance()));
                }
            }
        } else if (value.isPresent()) {
            long number = Long.parseLong(new String(value.get(), StandardCharsets.US_ASCII));
            if (key.startsWith(BEAT)) {
                owners.beat(owner(key, BEAT), number, lastTickMillis);
            } else if (key.startsWith(SILENT) && owner(key, SILENT).equals(self)) {
                store.remove(key);
            } else if (key.startsWith(SILENT)) {
                owners.foundSilent(owner(key, SILENT), number, lastTickMillis);
            }
        }
    }

    private static Owner owner(String key, String kind) {
        int end = key.indexOf(SEPARATOR, kind.length());
        return new Owner(NodeId.of(key.substring(kind.length(), end)), Long.parseLong(key.substring(end + 1)));
    }

    private void show(Registered registered) {
        ServiceInstance instance = registered.instance();
        Registered before = services.computeIfAbsent(instance.name(), unused -> new ConcurrentSkipListMap<>())
                .put(instance.id(), registered);
        if (!registered.equals(before)) {
            changedServices.add(instance.name());
        }
    }

    private void hide(String service, String id) {
        NavigableMap<String, Registered> instances = services.get(service);
        if (instances != null && instances.remove(id) != null) {
            changedServices.add(service);
            if (instances.isEmpty()) {
                services.remove(service);
            }
        }
    }

    /** The services that may have changed since the last call. */
    Set<String> takeChanges() {
        if (changedServices.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = Set.copyOf(changedServices);
        changedServices.clear();
        return taken;
    }

    // ---- time ------------------------------------------------------------------------------------------------------

    /** Does what is due. To be called a few times each second, and before anything else. */
    void tick(long nowMillis) {
        if (nextBeatMillis != Long.MIN_VALUE) {
            pausedMillis += Math.max(0, nowMillis - lastTickMillis - PAUSE_MILLIS);
        }
        lastTickMillis = nowMillis;
        if (nowMillis >= nextBeatMillis) {
            nextBeatMillis = nowMillis + options.ttl().toMillis() / BEATS;
            store.put(key(BEAT, self), number(++beat));
        }
        removeExpired();
        if (owners.look(nowMillis)) {
            changedServices.addAll(services.keySet());
        }
        if (!owners.silent().isEmpty() && owners.isFirst()) {
            owners.silent().forEach(owner -> replace(owner, nowMillis));
        }
    }

    private static byte[] number(long number) {
        return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }

    private void removeExpired() {
        List<String> expired = new ArrayList<>();
        leases.forEach((key, lease) -> {
            if (heardMillis() >= lease.endMillis()) {
                expired.add(key);
            }
        });
        for (String key : expired) {
            leases.remove(key);
            int end = key.indexOf(SEPARATOR, INSTANCE.length());
            Registered registered = find(key.substring(INSTANCE.length(), end), key.substring(end + 1));
            if (registered != null && registered.owner().equals(self)) {
                remove(registered);
            }
        }
    }

    /** Does what a silent owner would have to do: its instances end, if not with it then after a long time. */
    private void replace(Owner silent, long nowMillis) {
        if (!owners.isKnownAsSilent(silent)) {
            // For nodes that start now, and have never heard it.
            store.put(key(SILENT, silent), number(owners.lastBeat(silent)));
            owners.foundSilent(silent, owners.lastBeat(silent), nowMillis);
        }
        if (owners.silenceMillis(silent, nowMillis) >= options.memory().toMillis()) {
            List<Registered> left = new ArrayList<>();
            services.values().forEach(instances -> instances.values().stream()
                    .filter(registered -> registered.owner().equals(silent))
                    .forEach(left::add));
            left.forEach(this::remove);
            store.remove(key(BEAT, silent));
            store.remove(key(SILENT, silent));
            owners.forget(silent);
        }
    }
}
