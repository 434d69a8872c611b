package io.balsa.discovery.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.base.LoopThread;
import io.balsa.backends.internal.redis.RedisRequests;
import io.balsa.backends.internal.redis.RedisScript;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.backends.internal.redis.RedisSettings;
import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A registry in Redis. Only {@link RegistryScripts} changes its state. */
final class RedisRegistry extends DescribedRegistry {
    private static final int MOST_CHARACTERS = 64 * 1024;

    private final RedisDiscoveryOptions options;
    private final RedisServers servers;
    private final Runnable closeClient;
    private final Loop loop = new LoopThread("balsa-discovery-redis");
    private final RedisRequests connection;
    private final RegistryRequests requests;
    private final Heartbeats heartbeats;
    private final RegistryWatches watches;
    /** For each member that this process registered, the index that the registry returned. */
    private final Map<String, Long> registered = new ConcurrentHashMap<>();

    /** The end of the JSON that this process stores. It distinguishes an otherwise identical instance of another process. */
    private final String ownSuffix =
            ",\"owner\":\"" + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) + "\"}";

    /** @param closeClient called when the registry is closed */
    RedisRegistry(RedisServers servers, RedisDiscoveryOptions options, Runnable closeClient) {
        super(
                "redis",
                // No linearizable reads, because a failover may lose changes. Not every change, because messages may be
                // lost.
                Set.of(Capability.WIDE_WATCH),
                options.requestTimeout(),
                Optional.of(options.ttl().dividedBy(3)));
        this.options = options;
        this.servers = servers;
        this.closeClient = closeClient;
        RegistryKeys keys = new RegistryKeys(options.keyPrefix());
        Outages outages = new Outages(options.ttl(), loop::nanoTime);
        RedisSettings settings = new RedisSettings(servers, "registered instances");
        connection =
                new RedisRequests(servers, loop, options.requestTimeout(), outages::broke, settings::checkEviction);
        requests = new RegistryRequests(connection, keys, outages);
        heartbeats = new Heartbeats(requests, loop, ttlMillis());
        watches = new RegistryWatches(servers, requests, keys, loop, outages, options);
    }

    private String ttlMillis() {
        return Long.toString(options.ttl().toMillis());
    }

    private static String what(String verb, String service, String id) {
        return verb + " service '" + service + "/" + id + "'";
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        String what = what("register", instance.name(), instance.id());
        if (instance.name().isEmpty() || instance.id().isEmpty()) {
            throw new InvalidRequestException(
                    what + ": the " + (instance.name().isEmpty() ? "service's name" : "instance's id") + " is empty");
        }
        String json = InstanceJson.write(instance);
        if (json.length() > MOST_CHARACTERS) {
            throw new InvalidRequestException(what + ": as JSON it has " + json.length() + " characters, and may have "
                    + MOST_CHARACTERS + "; shorten its metadata");
        }
        String member = RegistryKeys.member(instance.name(), instance.id());
        String owned = json.substring(0, json.length() - 1) + ownSuffix;
        return requests.<Long>run(what, RegistryScripts.REGISTER, member, owned, ttlMillis())
                .thenAccept(index -> registered.put(member, index));
    }

    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        String member = RegistryKeys.member(instance.name(), instance.id());
        return heartbeats.send(member, registered.getOrDefault(member, 0L));
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        return remove(service, id, RegistryScripts.DEREGISTER);
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        return remove(instance.name(), instance.id(), RegistryScripts.RELEASE);
    }

    private CompletableFuture<Boolean> remove(String service, String id, RedisScript script) {
        String member = RegistryKeys.member(service, id);
        int breaks = connection.breaks();
        return requests.<Long>run(what("deregister", service, id), script, member, ownSuffix)
                .thenApply(answer -> {
                    boolean wasRegisteredHere = registered.remove(member) != null;
                    // If the request was sent twice, the first one may have removed the instance.
                    return answer == 1 || (wasRegisteredHere && breaks != connection.breaks());
                });
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        return requests.list(selection)
                .thenApply(RegisteredState::of)
                .thenApply(state -> InstanceList.of(state.instances(), state.index()));
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        return watches.watch(selection, listener);
    }

    @Override
    public void close() {
        loop.close();
        watches.close();
        connection.close();
        servers.close();
        heartbeats.sendGathered();
        closeClient.run();
    }
}
