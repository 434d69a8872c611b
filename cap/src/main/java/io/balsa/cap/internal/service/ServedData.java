package io.balsa.cap.internal.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.cap.CapClient;
import io.balsa.cap.CapKey;
import io.balsa.cap.CapMaps;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ResourceKind;
import io.balsa.cap.StrategyRules;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.gossip.ClusterMembers;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.GossipMap;
import io.balsa.cap.internal.gossip.MapMembers;
import io.balsa.cap.internal.gossip.MapNames;
import io.balsa.cap.internal.gossip.MemberGossip;
import io.balsa.cap.internal.manager.WatchedNode;
import io.balsa.cap.internal.options.CapValues;
import io.balsa.cap.internal.options.StrategyChecks;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapAnswer.Outcome;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.registry.MapRegistry;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The maps and services with the strategy {@code ap} that a node keeps for clients in other processes, which use
 * {@link CapClient}. Every node of the cluster must have one, with the same options. Thread-safe.
 */
public final class ServedData implements FallibleTask, AutoCloseable {
    /** Among the services of its node. */
    private static final String NAME = FallibleTask.PREFIX + "served maps";

    private static final String TOPIC = "cap-data";
    /** One map of the nodes holds the entries of all maps of clients, so that a map exists on all nodes as soon as a client writes to it. */
    private static final String MAP = "balsa.maps";
    /** In the keys of that map, between the name of the client's map and its key. */
    private static final char SEPARATOR = '\0';

    /** Maps and services may each take this part of the heap. */
    private static final int HEAP_PART = 10;

    private final CapOptions options;
    private final GossipDriver driver;
    private final EventualMaps maps;
    private final GossipMap entries;
    private final MapRegistry registry;
    private final Copies writes;
    private final Copies reads;

    /**
     * Begins to keep the maps and services.
     *
     * @param messages carry them between the nodes
     * @throws IllegalStateException if the library for the compression is missing
     */
    public ServedData(MemberMessages messages, MapMembers members, CapOptions options, MemoryBudget budget) {
        this.options = options;
        boolean isForMaps = options.strategy() == CapStrategy.AP;
        writes = isForMaps ? options.consistency().write() : Copies.ONE;
        reads = isForMaps ? options.consistency().read() : Copies.ONE;
        GossipLimits usual = GossipLimits.DEFAULT;
        GossipLimits limits = new GossipLimits(
                usual.requestTimeout(),
                Math.min(usual.maxBytes(), budget.heapBytes() / HEAP_PART),
                usual.maxValueBytes());
        driver = new GossipDriver(
                new MemberGossip(messages, TOPIC),
                members,
                options.synchronization().compression(),
                budget);
        maps = EventualMapsAccess.over(driver);
        MapNames names = new MapNames("the store of the maps", ServedData::nameOf);
        entries = driver.open(MAP, names, CapMaps.optionsOf(options), limits);
        RegistryOptions registryOptions = RegistryOptions.DEFAULT;
        registry = new MapRegistry(
                maps,
                new RegistryOptions(registryOptions.ttl(), registryOptions.memory(), writes),
                CapMaps.optionsOf(options),
                limits);
    }

    /**
     * Begins to keep the maps and services of a node.
     *
     * @return empty if no map and no service has the strategy {@code ap}
     * @throws IllegalStateException if the library for the compression is missing
     */
    public static Optional<ServedData> open(CoordinationNode node, CapOptions options) {
        if (!StrategyChecks.hasAvailableData(options.rules())) {
            return Optional.empty();
        }
        ServedData data = new ServedData(
                node.memberMessages(),
                new ClusterMembers(node),
                options,
                CoordinationNodeAccess.running(node).memory());
        node.services().register(NAME, data);
        return Optional.of(data);
    }

    /** What {@link #open} has returned for a node. */
    public static Optional<ServedData> of(CoordinationNode node) {
        return node.services().get(NAME, ServedData.class);
    }

    @Override
    public Optional<String> failure() {
        return node().failure().or(this::isolation);
    }

    /**
     * The instances that this node knows, in any order. The caller checks the permission.
     *
     * @throws NotAppliedException if this node serves no requests, for example because it was removed
     */
    public List<ServiceInstance> instances(ServiceSelection selection) {
        requireServing();
        return registry.list(selection);
    }

    private void requireServing() {
        driver.refusal().ifPresent(reason -> {
            throw new NotAppliedException(reason);
        });
    }

    private Optional<String> isolation() {
        String silent = entries.silentMembers().stream().map(Object::toString).collect(Collectors.joining(", "));
        return silent.isEmpty()
                ? Optional.empty()
                : Optional.of("exchanges no maps with " + silent
                        + ", so requests that need those copies time out; give all nodes the same"
                        + " cap.strategy, cap.maps, cap.services and data_merge_strategy");
    }

    /** What clients call an entry. */
    private static String nameOf(String key) {
        int end = key.indexOf(SEPARATOR);
        return "'" + key.substring(end + 1) + "' in map '" + key.substring(0, end) + "'";
    }

    /** The thread and the connections of the maps, for {@link WatchedNode#watch}. */
    public GossipNode node() {
        return maps.node();
    }

    @Override
    public void close() {
        maps.close();
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    /** Whether a request is served however many there are, since it keeps an instance registered or removes one. */
    static boolean isUpkeep(CapRequest request) {
        return switch (request.getKind()) {
            case RENEW, RELEASE, DEREGISTER -> true;
            default -> false;
        };
    }

    /** Whether a request needs {@code min_available_nodes}. */
    static boolean isWrite(CapRequest request) {
        return switch (request.getKind()) {
            case PUT, REMOVE, REGISTER -> true;
            default -> false;
        };
    }

    /** Serves a request. The future never fails. */
    CompletableFuture<CapAnswer> serve(CapRequest request) {
        CompletableFuture<CapAnswer> answer;
        try {
            requireServing();
            answer = switch (request.getKind()) {
                case GET, PUT, REMOVE, LIST_ENTRIES -> serveMap(request);
                case REGISTER, RENEW, DEREGISTER, RELEASE -> serveInstance(request);
                case LIST_INSTANCES -> listInstances(request);
                case STRATEGIES -> CompletableFuture.completedFuture(strategies(options.rules(), request.getName()));
                case READ, DEGRADE, RECOVER, UNSPECIFIED, UNRECOGNIZED ->
                    throw new InvalidRequestException("this node does not know the request: update it");
            };
        } catch (RuntimeException refused) {
            answer = CompletableFuture.failedFuture(refused);
        }
        return answer.exceptionally(ServedData::refusal);
    }

    static CapAnswer refusal(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        Outcome outcome = cause instanceof OutcomeUnknownException
                ? Outcome.UNKNOWN
                : cause instanceof InvalidRequestException || cause instanceof IllegalArgumentException
                        ? Outcome.INVALID
                        : Outcome.NOT_APPLIED;
        return CapAnswer.newBuilder()
                .setOutcome(outcome)
                .setReason(String.valueOf(cause.getMessage()))
                .build();
    }

    private static CapAnswer.Builder done() {
        return CapAnswer.newBuilder().setOutcome(Outcome.DONE);
    }

    // ---- maps ------------------------------------------------------------------------------------------------------

    private CompletableFuture<CapAnswer> serveMap(CapRequest request) {
        String map = request.getName();
        if (map.isEmpty() || map.indexOf(SEPARATOR) >= 0) {
            throw new InvalidRequestException("a map needs a name without control characters");
        }
        StrategyChecks.requireAvailable(options, map);
        String prefix = map + SEPARATOR;
        if (request.getKind() == CapRequest.Kind.LIST_ENTRIES) {
            // The first part has asked the other nodes already.
            Copies asked = request.getKey().isEmpty() ? reads : Copies.ONE;
            return entries.refresh(Optional.empty(), asked).thenApply(read -> listEntries(prefix, request.getKey()));
        }
        String key = prefix + request.getKey();
        if (request.getKey().isEmpty() || key.length() > GossipLimits.MAX_KEY_LENGTH) {
            throw new InvalidRequestException("a key has from 1 to " + (GossipLimits.MAX_KEY_LENGTH - prefix.length())
                    + " characters in the map '" + map + "'");
        }
        return switch (request.getKind()) {
            case PUT ->
                entries.write(key, Optional.of(request.getValue().toByteArray()), writes)
                        .thenApply(written -> done().build());
            case REMOVE -> entries.write(key, Optional.empty(), writes).thenApply(written -> done().build());
            default ->
                entries.refresh(Optional.of(key), reads).thenApply(read -> {
                    List<byte[]> values = entries.values(key);
                    return values.isEmpty()
                            ? done().build()
                            : done().addEntries(entry(request.getKey(), values)).build();
                });
        };
    }

    private CapAnswer listEntries(String prefix, String after) {
        ListPage page = new ListPage(prefix + after);
        entries.forEach((key, values) -> {
            if (key.startsWith(prefix)) {
                page.offer(key, () -> entry(key.substring(prefix.length()), values));
            }
        });
        return page.addTo(done()).build();
    }

    private static CapAnswer.Entry entry(String key, List<byte[]> values) {
        CapAnswer.Entry.Builder entry = CapAnswer.Entry.newBuilder().setKey(key);
        values.forEach(value -> entry.addValues(UnsafeByteOperations.unsafeWrap(value)));
        return entry.build();
    }

    // ---- services --------------------------------------------------------------------------------------------------

    /** Which strategies a service has. Needs no maps, so a node also answers this while it starts. */
    static CapAnswer strategies(StrategyRules rules, String service) {
        boolean isAvailable = service.isEmpty()
                ? StrategyChecks.uses(rules, ResourceKind.SERVICE, CapStrategy.AP)
                : rules.strategyOf(ResourceKind.SERVICE, service) == CapStrategy.AP;
        boolean isConsistent = service.isEmpty()
                ? StrategyChecks.uses(rules, ResourceKind.SERVICE, CapStrategy.CP)
                        || StrategyChecks.uses(rules, ResourceKind.SERVICE, CapStrategy.CA)
                : !isAvailable;
        return done().setIsAvailable(isAvailable).setIsConsistent(isConsistent).build();
    }

    private CompletableFuture<CapAnswer> serveInstance(CapRequest request) {
        String service = request.getName();
        CapStrategy strategy = options.rules().strategyOf(ResourceKind.SERVICE, service);
        if (strategy != CapStrategy.AP) {
            throw new InvalidRequestException(
                    "the service '" + service + "' has the strategy " + CapValues.nameOf(strategy)
                            + ", so the replicated log keeps it; use a session, or set " + CapKey.SERVICES.path() + "."
                            + service
                            + " to ap on all nodes");
        }
        RegistryBackend backend = request.getTtlMillis() == 0
                ? registry.backend(request.getClient())
                : registry.backend(request.getClient(), Duration.ofMillis(request.getTtlMillis()));
        CompletableFuture<Boolean> found =
                switch (request.getKind()) {
                    case REGISTER -> backend.register(instance(request)).thenApply(registered -> true);
                    case RENEW -> backend.renew(instance(request));
                    case RELEASE -> backend.release(instance(request));
                    default -> backend.deregister(service, request.getKey());
                };
        return found.thenApply(was -> done().setFound(was).build());
    }

    private static ServiceInstance instance(CapRequest request) {
        ServiceInstance instance = InstanceJson.read(request.getValue().toStringUtf8());
        if (!instance.name().equals(request.getName())) {
            throw new InvalidRequestException("the instance belongs to another service");
        }
        return instance;
    }

    private CompletableFuture<CapAnswer> listInstances(CapRequest request) {
        String name = request.getName();
        ServiceSelection selection = name.isEmpty()
                ? ServiceSelection.all()
                : request.getIsPrefix() ? ServiceSelection.prefix(name) : ServiceSelection.service(name);
        return registry.backend()
                .list(selection, ReadConsistency.LOCAL)
                .thenApply(list -> listInstances(list, request.getKey()));
    }

    private static CapAnswer listInstances(InstanceList list, String after) {
        ListPage page = new ListPage(after);
        list.instances().forEach(instance -> {
            String key = instance.name() + SEPARATOR + instance.id();
            page.offer(
                    key,
                    () -> entry(
                            key,
                            List.of(ByteString.copyFromUtf8(InstanceJson.write(instance))
                                    .toByteArray())));
        });
        return page.addTo(done()).setIndex(list.index()).build();
    }
}
