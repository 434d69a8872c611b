package io.balsa.cap.internal.client;

import com.google.protobuf.ByteString;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.MemberPoller;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.UnicodeText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/**
 * Sends requests for maps and services to the first node that responds. {@code CapClient} is its front, and documents
 * its methods. Thread-safe.
 */
public final class CapRequester implements AutoCloseable {
    private static final String WITHOUT_DATA =
            "a node keeps no maps and no services without a quorum; add a section cap to its configuration, and update it if it does not"
                    + " know this section";

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** What a connection may take beyond the request timeout, to be opened or given up. */
    private static final Duration SLACK = Duration.ofSeconds(5);

    private final RaftClient client;
    private final Duration requestTimeout;
    /** The connections end each attempt themselves. This is for all attempts of a request together. */
    private final Duration roundTimeout;

    private final Runnable closeNodes;

    /**
     * @param nodes the services of some nodes
     * @param closeNodes called by {@link #close}
     */
    public CapRequester(List<? extends RaftService> nodes, Duration requestTimeout, Runnable closeNodes) {
        this(servedBy(nodes), nodes.size(), requestTimeout, closeNodes);
    }

    private CapRequester(RaftClientBuilder nodes, int maxNodes, Duration requestTimeout, Runnable closeNodes) {
        this.client = nodes.name("cap").executor(Runnable::run).build();
        this.roundTimeout = requestTimeout.multipliedBy(2).plus(SLACK).multipliedBy(maxNodes);
        this.requestTimeout = requestTimeout;
        this.closeNodes = closeNodes;
    }

    private static RaftClientBuilder servedBy(List<? extends RaftService> nodes) {
        RaftClientBuilder builder = new RaftClientBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            builder.service("node " + (i + 1), nodes.get(i));
        }
        return builder;
    }

    public static CapRequester connect(
            String addresses,
            Duration requestTimeout,
            Optional<TlsOptions> tls,
            Optional<Credentials> credentials,
            String clusterId) {
        List<HostAndPort> all = Arrays.stream(addresses.split(",", -1))
                .map(address -> HostAndPort.parse(address.strip()))
                .distinct()
                .toList();
        long millis = Math.max(1, requestTimeout.toMillis());
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(millis)
                .withConnectTimeoutMillis(Math.max(1, millis / all.size()));
        Tls connections = Tls.open(tls);
        NetworkThreads threads = NetworkThreads.create("cap-client", 1);
        ClientCluster cluster = ClientCluster.of(clusterId, all, limits, connections, threads);
        RaftClientBuilder nodes = new RaftClientBuilder()
                .connector(address -> new NettyRaftService(
                        HostAndPort.parse(address), cluster, limits, connections, credentials, threads))
                .addresses(all.stream().map(HostAndPort::toString).toList());
        CapRequester connected =
                new CapRequester(nodes, all.size() + MemberPoller.MAX_MEMBERS, requestTimeout, threads::close);
        Dispatcher.of(connected.client).followMembers(address -> cluster.identify(address, credentials.isPresent()));
        return connected;
    }

    @Override
    public void close() {
        client.close();
        closeNodes.run();
    }

    // ---- maps ------------------------------------------------------------------------------------------------------

    public CompletableFuture<List<byte[]>> get(String map, String key) {
        return ask(request(CapRequest.Kind.GET, map).setKey(key))
                .thenApply(answer -> answer.getEntriesCount() == 0 ? List.of() : values(answer.getEntries(0)));
    }

    public CompletableFuture<Void> put(String map, String key, byte[] value) {
        return ask(request(CapRequest.Kind.PUT, map).setKey(key).setValue(ByteString.copyFrom(value)))
                .thenApply(answer -> null);
    }

    public CompletableFuture<Void> remove(String map, String key) {
        return ask(request(CapRequest.Kind.REMOVE, map).setKey(key)).thenApply(answer -> null);
    }

    public CompletableFuture<Map<String, List<byte[]>>> entries(String map) {
        Map<String, List<byte[]>> all = new TreeMap<>();
        return list(request(CapRequest.Kind.LIST_ENTRIES, map), entry -> all.put(entry.getKey(), values(entry)))
                .thenApply(last -> all);
    }

    private static List<byte[]> values(CapAnswer.Entry entry) {
        return entry.getValuesList().stream().map(ByteString::toByteArray).toList();
    }

    // ---- services --------------------------------------------------------------------------------------------------

    public RegistryBackend registry(Duration ttl) {
        RegistryOptions.requireTtl(ttl);
        return new CapClientRegistry(this, requestTimeout.multipliedBy(2), ttl);
    }

    /**
     * Asks which strategies a service has.
     *
     * @param create takes whether the service is available, and whether it is consistent
     */
    public <T> CompletableFuture<T> strategiesOf(String service, BiFunction<Boolean, Boolean, T> create) {
        CompletableFuture<T> result = new CompletableFuture<>();
        askForStrategies(service, System.nanoTime() + requestTimeout.toNanos(), create, result);
        return result;
    }

    private <T> void askForStrategies(
            String service, long endNanos, BiFunction<Boolean, Boolean, T> create, CompletableFuture<T> result) {
        var unused = ask(request(CapRequest.Kind.STRATEGIES, service)).whenComplete((answer, failure) -> {
            Throwable cause = Futures.unwrap(failure);
            if (cause == null) {
                result.complete(create.apply(answer.getIsAvailable(), answer.getIsConsistent()));
            } else if (cause instanceof WithoutDataException) {
                result.complete(create.apply(false, true));
            } else if (cause instanceof NotAppliedException
                    && !(cause instanceof AccessDeniedException)
                    && System.nanoTime() - endNanos < 0) {
                ApplicationThreads.schedule(PAUSE, () -> askForStrategies(service, endNanos, create, result));
            } else {
                result.completeExceptionally(cause);
            }
        });
    }

    /** Some nodes answered, but none of them knows such requests. */
    private static final class WithoutDataException extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        WithoutDataException(String message) {
            super(message);
        }
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    static CapRequest.Builder request(CapRequest.Kind kind, String name) {
        return CapRequest.newBuilder().setKind(kind).setName(name);
    }

    /** Receives the entries of a list. */
    @FunctionalInterface
    interface EntryReceiver {
        void accept(CapAnswer.Entry entry);
    }

    /** Asks for all parts of a list. Returns the last answer. */
    CompletableFuture<CapAnswer> list(CapRequest.Builder request, EntryReceiver receiver) {
        return ask(request).thenCompose(answer -> {
            answer.getEntriesList().forEach(receiver::accept);
            return answer.getHasMore() && answer.getEntriesCount() > 0
                    ? list(
                            request.setKey(answer.getEntries(answer.getEntriesCount() - 1)
                                    .getKey()),
                            receiver)
                    : CompletableFuture.completedFuture(answer);
        });
    }

    /** Sends a request to the first node that answers. */
    CompletableFuture<CapAnswer> ask(CapRequest.Builder request) {
        Optional<String> problem = UnicodeText.problem("the name", request.getName())
                .or(() -> UnicodeText.problem("the key", request.getKey()));
        if (problem.isPresent()) {
            return CompletableFuture.failedFuture(new InvalidRequestException(problem.get()));
        }
        Round round = new Round();
        return Dispatcher.of(client)
                .askAny(
                        CapRequests.encode(request.build(), requestTimeout.toMillis()),
                        request.getKind() == CapRequest.Kind.RENEW,
                        roundTimeout,
                        round::interpret)
                .handle((served, failure) -> round.outcome(failure))
                .thenCompose(CapRequester::result);
    }

    /** What the nodes say to one request. */
    private static final class Round {
        private final List<String> failures = new ArrayList<>();
        private CapAnswer answer;

        /** Whatever one node can't do, the next may: it may have a section {@code cap}, or reach more of the others. */
        synchronized ClientResponse interpret(ClientResponse response) {
            if (response instanceof ClientResponse.Denied) {
                return response;
            }
            Optional<CapAnswer> read = response instanceof ClientResponse.Answer bytes
                    ? CapRequests.answer(bytes.answer())
                    : Optional.empty();
            if (read.isPresent() && read.get().getOutcome() != CapAnswer.Outcome.NOT_APPLIED) {
                answer = read.get();
                return response;
            }
            String reason = read.map(CapAnswer::getReason).orElseGet(() -> failure(response));
            failures.add(reason);
            return response instanceof ClientResponse.Unknown || response instanceof ClientResponse.Unavailable
                    ? response
                    : new ClientResponse.Unavailable(reason);
        }

        synchronized CapAnswer outcome(Throwable failure) {
            if (failure == null) {
                return answer;
            }
            String reason = String.join("; ", failures);
            Throwable cause = Futures.unwrap(failure);
            if (failures.isEmpty() || cause instanceof AccessDeniedException) {
                throw new CompletionException(cause);
            } else if (cause instanceof OutcomeUnknownException) {
                throw new OutcomeUnknownException(
                        "a node got the request, and may have done what it asks for: " + reason);
            }
            RequestException unserved = failures.contains(WITHOUT_DATA)
                    ? new WithoutDataException(reason)
                    : new NotAppliedException(reason);
            throw FailureCode.CONNECTION_LIMIT.isOf(cause) ? FailureCode.CONNECTION_LIMIT.attachTo(unserved) : unserved;
        }
    }

    private static CompletableFuture<CapAnswer> result(CapAnswer answer) {
        return switch (answer.getOutcome()) {
            case DONE -> CompletableFuture.completedFuture(answer);
            case UNKNOWN -> CompletableFuture.failedFuture(new OutcomeUnknownException(answer.getReason()));
            case INVALID -> CompletableFuture.failedFuture(new InvalidRequestException(answer.getReason()));
            default -> CompletableFuture.failedFuture(new NotAppliedException(answer.getReason()));
        };
    }

    private static String failure(ClientResponse response) {
        if (response instanceof ClientResponse.Unavailable unavailable) {
            return unavailable.reason();
        } else if (response instanceof ClientResponse.Busy busy) {
            return busy.reason().isEmpty() ? "a node has too many requests" : busy.reason();
        } else if (response instanceof ClientResponse.Unknown unknown) {
            return unknown.reason();
        } else if (response instanceof ClientResponse.ReadTimedOut) {
            return "a node did not answer in time";
        }
        return WITHOUT_DATA;
    }
}
