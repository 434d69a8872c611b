package io.balsa.cap.internal.service;

import io.balsa.cap.CapClient;
import io.balsa.cap.CapManager;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapState;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.StrategyRules;
import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitOptions;
import io.balsa.cap.internal.availability.Admission;
import io.balsa.cap.internal.availability.RequestLimits;
import io.balsa.cap.internal.manager.Refusals;
import io.balsa.cap.internal.options.StrategyChecks;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.cap.internal.protocol.CapStateText;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.node.PartsService;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks the requests of clients before a node serves them. It refuses those that the strategy does not allow now, limits their rate, and
 * answers questions for the {@link CapState}. Thread-safe.
 *
 * <p>Some requests are always served: those that keep a session or a lock alive, those that release something, and questions for the
 * status. Messages between nodes do not pass through this class.
 */
public final class CapService implements PartsService {
    /** The part of a node that answers with the {@link CapState}. */
    private static final String STATE = "balsa-cap-state";

    private static final Demand STATE_DEMAND = new Demand("cap status", "", Set.of());

    private static final long QUERY_MILLIS = 2_000;

    private final RaftService service;
    private final Shared shared;
    private final String client;

    /**
     * What the services of all clients share.
     *
     * @param maxRate the requests per second that one client gets at most
     * @param manager holds null until {@link #begin}
     * @param data holds null if this node keeps no maps and services without a quorum
     */
    private record Shared(
            AtomicReference<CapManager> manager,
            AtomicReference<ServedData> data,
            StrategyRules rules,
            RequestLimits limits,
            int maxRate,
            DefaultLevelReads reads,
            Clock clock) {}

    /**
     * A service whose manager comes later, since a node takes clients before it is complete. Until then only the rate is limited, and a node that
     * is to keep maps withholds its status.
     *
     * @param service the node's own
     */
    public CapService(RaftService service, CapOptions options, Clock clock) {
        this(
                service,
                new Shared(
                        new AtomicReference<>(),
                        new AtomicReference<>(),
                        options.rules(),
                        new RequestLimits(options.availability().rateLimit(), clock::nanoTime),
                        maxRateOf(options.availability().rateLimit()),
                        new DefaultLevelReads(options),
                        clock),
                "");
    }

    private static int maxRateOf(RateLimitOptions limits) {
        return Stream.concat(limits.total().stream(), limits.perClient().stream())
                .mapToInt(RateLimit::requestsPerSecond)
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private CapService(RaftService service, Shared shared, String client) {
        this.service = service;
        this.shared = shared;
        this.client = client;
    }

    @Override
    public Demand demandOf(ClientRequest.ForPart request) {
        return request.part().equals(CapRequests.PART) ? CapDemands.of(CapRequests.decode(request)) : STATE_DEMAND;
    }

    @Override
    public String resultOf(ClientRequest.ForPart request, byte[] answer) {
        return CapRequests.answer(answer)
                .map(read -> switch (read.getOutcome()) {
                    case DONE -> "done";
                    case UNKNOWN -> "unknown";
                    case INVALID -> "invalid";
                    default -> "refused";
                })
                .orElse("done");
    }

    /** Serves what this manager allows from now on. */
    public void begin(CapManager newManager) {
        shared.manager().set(newManager);
    }

    /** Counts the cache of the degradation strategy {@code cache_only} in a node's budget, with the maps. Call it once. */
    public void chargeTo(MemoryBudget budget) {
        budget.share(MemoryBudget.Use.MAPS).measure(shared.reads()::cacheBytes);
    }

    /** Also serves maps and services that need no quorum from now on, to {@link CapClient}s. */
    public void serve(ServedData newData) {
        shared.data().set(newData);
    }

    /** The same service for the requests of one client, which has limits of its own. Requests of no client count as those of one. */
    @Override
    public CapService forClient(String name) {
        return new CapService(service, shared, name);
    }

    /** The same, where the service of the node also checks the user of the client. */
    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity identity) {
        return service.forClient(identity).thenApply(own -> new CapService(own, shared, identity.host()));
    }

    /**
     * Asks a node for its state.
     *
     * @return empty if the node does not answer, or has no {@link CapManager}
     */
    public static CompletableFuture<Optional<CapState>> stateOf(RaftService node, Clock clock) {
        return node.submit(new ClientRequest.ForPart(STATE, new byte[0], false, QUERY_MILLIS))
                .thenApply(response -> response instanceof ClientResponse.Answer answer
                        ? CapStateText.decode(answer.answer(), millis(clock))
                        : Optional.empty());
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        Optional<CapManager> present = Optional.ofNullable(shared.manager().get());
        if (request instanceof ClientRequest.ForPart forPart) {
            if (forPart.part().equals(CapRequests.PART)) {
                return serveData(forPart);
            }
            return present.isPresent() && forPart.part().equals(STATE)
                    ? CompletableFuture.completedFuture(new ClientResponse.Answer(
                            0, CapStateText.encode(present.get().state(), millis(shared.clock()))))
                    : service.submit(request);
        }
        if (request instanceof ClientRequest.Status
                && present.isEmpty()
                && StrategyChecks.hasAvailableData(shared.rules())) {
            // The status could not say yet that the node lacks the maps, so the cluster would seem healthy.
            return unavailable("the node is starting");
        }
        boolean isWrite = request instanceof ClientRequest.Propose propose && !propose.isUpkeep();
        if (!isWrite && !(request instanceof ClientRequest.Read)) {
            return service.submit(request);
        }
        Optional<String> refusal = present.flatMap(there -> Refusals.of(there, levelOf(request), isWrite)
                .or(() -> isWrite ? Refusals.ofDegraded(there) : Optional.empty()));
        if (refusal.isPresent()) {
            return unavailable(refusal.get());
        }
        return admit(() -> serve(request, isWrite));
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        service.takeBack(submitted);
    }

    /** Serves a request that needs no quorum. The strategy of the cluster does not count, since the map or service has its own. */
    private CompletableFuture<ClientResponse> serveData(ClientRequest.ForPart read) {
        Optional<CapRequest> request = CapRequests.decode(read);
        if (request.isEmpty()) {
            return refuse("the request is damaged");
        }
        if (request.get().getKind() == CapRequest.Kind.STRATEGIES) {
            return answer(ServedData.strategies(shared.rules(), request.get().getName()));
        }
        CapManager watching = shared.manager().get();
        if (request.get().getKind() == CapRequest.Kind.READ) {
            return shared.reads().serve(request.get(), read.timeoutMillis(), isDegraded(watching), this);
        }
        if (isCommand(request.get())) {
            return watching == null ? unavailable("the node is starting") : answer(runCommand(request.get(), watching));
        }
        ServedData present = shared.data().get();
        if (present == null) {
            return StrategyChecks.hasAvailableData(shared.rules())
                    ? unavailable("the node is starting")
                    : refuse("no map and no service has the strategy ap in the configuration of this node");
        }
        Optional<String> refusal = Optional.ofNullable(shared.manager().get())
                .filter(there -> ServedData.isWrite(request.get()))
                .flatMap(there -> Refusals.ofWrites(there.state()));
        if (refusal.isPresent()) {
            return refuse(refusal.get());
        }
        if (ServedData.isUpkeep(request.get())) {
            return present.serve(request.get()).thenCompose(CapService::answer);
        }
        return admit(() -> present.serve(request.get()).thenCompose(CapService::answer));
    }

    private static CompletableFuture<ClientResponse> refuse(String reason) {
        return answer(ServedData.refusal(new NotAppliedException(reason)));
    }

    private static CompletableFuture<ClientResponse> answer(CapAnswer answer) {
        return CompletableFuture.completedFuture(new ClientResponse.Answer(0, CapRequests.encode(answer)));
    }

    private static boolean isDegraded(CapManager manager) {
        return manager != null && manager.requests().isDegraded();
    }

    private static ConsistencyLevel levelOf(ClientRequest request) {
        return request instanceof ClientRequest.Read read
                ? ConsistencyLevel.of(read.consistency())
                : ConsistencyLevel.STRONG;
    }

    /** Serves a request at once, later, or not at all, as the limits want it. */
    private CompletableFuture<ClientResponse> admit(Supplier<CompletableFuture<ClientResponse>> serve) {
        Admission admission = shared.limits().admit(client);
        if (!admission.isAdmitted()) {
            // Clients need the rate to fail the reads that can't be admitted in time.
            return CompletableFuture.completedFuture(admission.rejection(shared.maxRate()));
        }
        if (admission.waitNanos() == 0) {
            return serve.get();
        }
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        ApplicationThreads.schedule(Duration.ofNanos(admission.waitNanos()), () -> admitted.complete(null));
        return admitted.thenCompose(ready -> serve.get());
    }

    private CompletableFuture<ClientResponse> serve(ClientRequest request, boolean isWrite) {
        CompletableFuture<ClientResponse> response = service.submit(request);
        if (isWrite) {
            // Reads may wait for something on purpose, such as a lock.
            long began = shared.clock().nanoTime();
            var unused = response.thenAccept(
                    answer -> Optional.ofNullable(shared.manager().get()).ifPresent(there -> there.requests()
                            .record(hasFailed(answer), shared.clock().nanoTime() - began)));
        }
        return response;
    }

    private static boolean hasFailed(ClientResponse response) {
        return response instanceof ClientResponse.Busy
                || response instanceof ClientResponse.Unavailable
                || response instanceof ClientResponse.Unknown;
    }

    private static CompletableFuture<ClientResponse> unavailable(String reason) {
        return CompletableFuture.completedFuture(new ClientResponse.Unavailable(reason));
    }

    private static long millis(Clock clock) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    private static boolean isCommand(CapRequest request) {
        return request.getKind() == CapRequest.Kind.DEGRADE || request.getKind() == CapRequest.Kind.RECOVER;
    }

    /** Does what a command says. */
    private static CapAnswer runCommand(CapRequest command, CapManager manager) {
        if (command.getKind() == CapRequest.Kind.DEGRADE) {
            manager.degrade();
        } else {
            manager.restore();
            if (manager.state().mode() == CapMode.DEGRADED) {
                manager.recover();
            }
        }
        return CapAnswer.newBuilder().setOutcome(CapAnswer.Outcome.DONE).build();
    }
}
