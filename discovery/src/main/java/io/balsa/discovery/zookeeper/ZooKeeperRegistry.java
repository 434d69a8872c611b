package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.base.SharedReads;
import io.balsa.backends.internal.zookeeper.Ensemble;
import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;

/** Stores instances as ephemeral nodes of ZooKeeper, in Curator's format. */
final class ZooKeeperRegistry extends DescribedRegistry {
    private static final int BYTES_LIMIT = 100_000;
    /**
     * The longest time until an instance is registered again after its session has expired. The session keeps its nodes without heartbeats.
     * These only detect a lost session or a deleted node, and normally send no request.
     */
    private static final Duration LONGEST_HEARTBEAT = Duration.ofSeconds(3);

    private final CuratorFramework client;
    private final boolean isOwnClient;
    private final ZooKeeperDiscoveryOptions options;
    private final boolean hasPersistentWatches;
    private final ThreadTimer timer = new ThreadTimer("balsa-discovery-zookeeper-requests");
    private final Ensemble ensemble;
    private final NodePaths paths;
    private final Leftovers leftovers;
    private final SharedReads<ZooKeeper, Void> confirmations;
    /** The sessions in which this process registered its instances, by the paths of their nodes. */
    private final Map<String, Long> registered = new ConcurrentHashMap<>();
    /** The sessions that watch these nodes. Each node was right at its last read, and has not changed since then. */
    private final Map<String, Long> confirmed = new ConcurrentHashMap<>();

    private final Watcher whenChanged = event -> {
        if (event.getType() == EventType.None) {
            // The connection was lost, and perhaps the watches too.
            confirmed.clear();
        } else {
            confirmed.remove(event.getPath());
        }
    };

    /** @param hasPersistentWatches false for servers older than 3.6 */
    ZooKeeperRegistry(
            CuratorFramework client,
            boolean isOwnClient,
            ZooKeeperDiscoveryOptions options,
            boolean hasPersistentWatches) {
        super(
                "zookeeper",
                Set.of(Capability.STRONG_READS, Capability.WIDE_WATCH),
                options.requestTimeout(),
                Optional.of(Collections.min(List.of(options.sessionTimeout().dividedBy(3), LONGEST_HEARTBEAT))));
        this.client = client;
        this.isOwnClient = isOwnClient;
        this.options = options;
        this.hasPersistentWatches = hasPersistentWatches;
        ensemble = new Ensemble(client, options.requestTimeout(), timer);
        paths = new NodePaths(client.getNamespace(), options.basePath());
        leftovers = new Leftovers(ensemble, timer);
        confirmations = new SharedReads<>(session -> Requests.confirm(session, paths.base()));
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        String path = paths.instance(instance.name(), instance.id());
        byte[] data = CuratorFormat.write(instance, options.springPayload());
        if (data.length > BYTES_LIMIT) {
            throw new InvalidRequestException("the instance '" + instance.name() + "/" + instance.id() + "' has "
                    + data.length + " bytes; the limit in ZooKeeper is " + BYTES_LIMIT + "; shorten its metadata");
        }
        boolean wasLeft = leftovers.forget(path);
        InstanceWrite write = new InstanceWrite(path, data, options.acl());
        return ensemble.change(
                        what("register", instance.name(), instance.id()),
                        session -> write.send(session, registered.containsKey(path)))
                .whenComplete((session, failure) -> {
                    write.stop();
                    if (failure == null) {
                        registered.put(path, session);
                    } else if (wasLeft
                            || (Futures.unwrap(failure) instanceof OutcomeUnknownException
                                    && !registered.containsKey(path))) {
                        // For the caller, the instance is not registered.
                        leftovers.delete(path);
                    }
                })
                .thenAccept(session -> {});
    }

    private static String what(String verb, String service, String id) {
        return verb + " service '" + service + "/" + id + "'";
    }

    /** Sends a request only if the session or the node has changed since the last call. */
    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        String path = paths.instance(instance.name(), instance.id());
        return ensemble.read(what("check", instance.name(), instance.id()), session -> {
            Long watching = confirmed.get(path);
            return watching != null && watching == session.getSessionId()
                    ? CompletableFuture.completedFuture(true)
                    : look(session, path);
        });
    }

    private CompletableFuture<Boolean> look(ZooKeeper session, String path) {
        confirmed.put(path, session.getSessionId());
        return Requests.exists(session, path, whenChanged).handle((stat, failure) -> {
            boolean isThere = failure == null
                    && stat.isPresent()
                    && isKept(
                            session.getSessionId(),
                            registered.get(path),
                            stat.get().getEphemeralOwner());
            if (!isThere) {
                confirmed.remove(path);
            }
            if (failure != null) {
                throw new CompletionException(failure);
            }
            return isThere;
        });
    }

    /** Whether a node will stay: it belongs to the present session, or to another process that has taken over the instance. */
    private static boolean isKept(long session, Long registeredIn, long owner) {
        return owner == session || registeredIn == null || owner != registeredIn;
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        String path = paths.instance(service, id);
        boolean wasLeft = leftovers.forget(path);
        boolean isOwn = registered.remove(path) != null || wasLeft;
        AtomicBoolean isRepeated = new AtomicBoolean();
        return ensemble.change(
                        what("deregister", service, id), session -> delete(session, path, isRepeated.getAndSet(true)))
                .whenComplete((wasThere, failure) -> {
                    if (failure != null && isOwn) {
                        leftovers.delete(path);
                    }
                });
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        String path = paths.instance(instance.name(), instance.id());
        Long registeredIn = registered.remove(path);
        CompletableFuture<Void> deletion = new CompletableFuture<>();
        AtomicInteger attempts = new AtomicInteger();
        return ensemble.change(what("deregister", instance.name(), instance.id()), session -> {
                    attempts.incrementAndGet();
                    return leftovers.deleteOwn(session, path, registeredIn, deletion);
                })
                .whenComplete((deleted, failure) -> {
                    deletion.complete(null);
                    if (failure != null) {
                        leftovers.delete(path);
                    }
                })
                // An attempt without a response may have deleted it.
                .thenApply(deleted -> deleted || attempts.get() > 1);
    }

    /** @param isRepeated whether the node may be gone because an earlier request has deleted it */
    private static CompletableFuture<Boolean> delete(ZooKeeper session, String path, boolean isRepeated) {
        return Requests.delete(session, path, -1)
                .thenApply(done -> true)
                .exceptionallyCompose(failure -> Failures.code(failure) == Code.NONODE
                        ? CompletableFuture.completedFuture(isRepeated)
                        : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        Scope scope;
        try {
            scope = Scope.of(paths, selection);
        } catch (InvalidRequestException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return ensemble.read("list " + selection, session -> upToDate(session, consistency)
                .thenCompose(done -> Listing.read(session, scope, null))
                .thenApply(Listing.Found::list));
    }

    private CompletableFuture<Void> upToDate(ZooKeeper session, ReadConsistency consistency) {
        return switch (consistency) {
            case LINEARIZABLE, LEASE -> confirmations.read(session);
            case SESSION, LOCAL -> CompletableFuture.completedFuture(null);
        };
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        InstanceWatch watch =
                new InstanceWatch(ensemble, Scope.of(paths, selection), listener, timer, hasPersistentWatches);
        watch.begin();
        return watch;
    }

    /** Closing the own client ends the session, which deletes all its nodes. */
    @Override
    public boolean removesInstancesOnClose() {
        return isOwnClient;
    }

    @Override
    public void close() {
        if (isOwnClient) {
            Uninterrupted.run(
                    "balsa-zookeeper-close", client::close, requestTimeout().toNanos());
        }
    }
}
