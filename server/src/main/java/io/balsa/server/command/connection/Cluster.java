package io.balsa.server.command.connection;

import io.balsa.cap.CapClient;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.network.wire.ServerKind;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.Credentials;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.EnvironmentVariables;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name the cluster, and the connections to it. */
public class Cluster {
    /** Long enough to survive a change of leader, and short enough that the cluster soon forgets a command that was killed. */
    private static final Duration SESSION_TTL = Duration.ofSeconds(15);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = {"--cluster", "--endpoints"},
            paramLabel = "HOST:PORT,…",
            description = "Client addresses of the nodes; one reachable node "
                    + "is enough. Default: $BALSA_CLUSTER, or else the local node at localhost:7201.")
    private String addresses =
            Optional.ofNullable(System.getenv("BALSA_CLUSTER")).orElse("localhost:7201");

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "The nodes' cluster.id; nodes of other clusters get no request. Default: $BALSA_CLUSTER_ID, "
                    + "or else the only cluster at these addresses that has a leader.")
    private String clusterId;

    @Mixin
    private TlsArguments tls = new TlsArguments();

    @Mixin
    private UserArguments user = new UserArguments();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Timeout per request, including retries. Default: 5s.")
    private Duration timeout;

    /** Those of the operator's connections, which say what the nodes replicate. */
    private final Map<HostAndPort, NettyRaftService> connected = new ConcurrentHashMap<>();

    /** The group that the user has selected; empty for none. */
    public String group() {
        return "";
    }

    /** The cluster that the user has named; empty for none. */
    private String clusterId() {
        if (clusterId == null) {
            return Objects.requireNonNullElse(EnvironmentVariables.get("BALSA_CLUSTER_ID"), "");
        }
        // A script with an unset variable must not lose the check.
        if (clusterId.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--cluster-id: must not be empty");
        }
        return clusterId;
    }

    /** Whether a node that has answered so far runs groups of an application. */
    public boolean isOfApplication() {
        return hasMet(ServerKind.ONE_GROUP) || hasMet(ServerKind.MANY_GROUPS);
    }

    /** Whether a node that has answered so far runs many groups, of which the user has selected none. */
    public boolean lacksGroup() {
        return group().isEmpty() && hasMet(ServerKind.MANY_GROUPS);
    }

    /** Fails if {@link #lacksGroup}. */
    public void requireGroup() {
        if (lacksGroup()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    addresses + " runs many groups: select one with --group; `balsa status` lists them");
        }
    }

    private boolean hasMet(ServerKind kind) {
        return connected.values().stream().anyMatch(node -> node.serverKind().equals(Optional.of(kind)));
    }

    /** Whether the user has set {@link #timeout}. */
    public boolean hasOwnTimeout() {
        return timeout != null;
    }

    /** The addresses for clients, as the user gave them. */
    public List<HostAndPort> endpoints() {
        Set<HostAndPort> distinct = new LinkedHashSet<>();
        for (String address : addresses.split(",", -1)) {
            distinct.add(CommandFailure.unlessWrong("--cluster: ", () -> HostAndPort.parse(address.strip())));
        }
        return List.copyOf(distinct);
    }

    /** The nodes that these addresses stand for now. For commands that end soon; the others keep the names, whose addresses may change. */
    public NodeAddresses resolve() {
        return NodeAddresses.resolve(endpoints(), timeout());
    }

    /**
     * Connects to the nodes of one cluster, as the user and by the files for TLS that the options name. Each connection must be closed.
     * These are an operator's connections, for which a node has a reserve.
     *
     * @param threads of the connections
     */
    public Function<HostAndPort, NettyRaftService> connector(ServiceConnectionLimits limits, NetworkThreads threads) {
        return connector(limits, threads, connections -> {
            ClientCluster cluster = ClientCluster.of(clusterId(), resolve().nodes(), limits, connections, threads);
            cluster.awaitLeader();
            return cluster;
        });
    }

    /** Like {@link #connector}, for questions to each node, whatever its cluster is, unless the user has named one. */
    Function<HostAndPort, NettyRaftService> connectorToAny(ServiceConnectionLimits limits, NetworkThreads threads) {
        return connector(limits, threads, connections -> ClientCluster.named(clusterId()));
    }

    private Function<HostAndPort, NettyRaftService> connector(
            ServiceConnectionLimits limits, NetworkThreads threads, Function<Tls, ClientCluster> choice) {
        String group = group();
        Tls connections = Tls.open(tls.options());
        Optional<Credentials> credentials = user.credentials();
        ClientCluster cluster = choice.apply(connections);
        return address -> {
            NettyRaftService node = new NettyRaftService(
                    address,
                    cluster,
                    group,
                    limits.withPurpose(ClientPurpose.OPERATOR),
                    connections,
                    credentials,
                    threads);
            connected.put(address, node);
            return node;
        };
    }

    /** For a request that is not retried elsewhere, so that connecting and the handshake may each take the whole timeout. */
    public static ServiceConnectionLimits limitsOfOneAttempt(Duration timeout) {
        long millis = timeout.toMillis();
        ServiceConnectionLimits usual = ServiceConnectionLimits.DEFAULT;
        return new ServiceConnectionLimits(
                usual.maxFrameBytes(), millis, millis, millis, usual.keepAliveMillis(), usual.retryMillis());
    }

    public Duration timeout() {
        return timeout == null ? DEFAULT_TIMEOUT : positive("--timeout", timeout);
    }

    /**
     * Reads or writes without a session: reads add nothing to the log of the cluster, and each write adds one entry.
     *
     * @param request what to do with the client, which is closed afterwards
     */
    public <T> T request(Function<StateClient, T> request) {
        try (CommandClient client = new CommandClient(endpoints(), options(SESSION_TTL), false)) {
            return explained(() -> request.apply(client.state()));
        }
    }

    /** Like {@link #request}, for requests without a result. */
    public void send(Consumer<StateClient> request) {
        request(client -> {
            request.accept(client);
            return true;
        });
    }

    /**
     * Reads at the level that the nodes choose: as new as possible, unless their section {@code cap} says otherwise.
     *
     * @param output hears of an answer by a degraded node
     */
    public <T> T read(Output output, Function<StateClient, T> request) {
        try (CommandClient client = new CommandClient(endpoints(), options(SESSION_TTL), true)) {
            T answer = explained(() -> request.apply(client.state()));
            if (client.isDegraded()) {
                output.note(
                        "a degraded node answered, so the newest writes may be missing; `balsa cap status` says why it"
                                + " is degraded");
            }
            return answer;
        }
    }

    /** Waits for an answer, and throws its {@link RequestException}. */
    public static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RequestException cause) {
                throw cause;
            }
            throw failure;
        }
    }

    /** Sends a request. If the cluster can't be reached, the exception also says what to check. */
    public static <T> T explained(Supplier<T> request) {
        try {
            return request.get();
        } catch (NotAppliedException failure) {
            // A refusal by the cluster has no such cause, or the cluster was reached.
            if (!(failure.getCause() instanceof NotAppliedException)
                    || failure.getCause() instanceof BusyException
                    || failure instanceof AccessDeniedException
                    || failure instanceof StateFullException) {
                throw failure;
            }
            throw explained(failure);
        }
    }

    /** The failure of a request that reached no node, with what to check. */
    public static NotAppliedException explained(NotAppliedException failure) {
        if (FailureCode.CONNECTION_LIMIT.isOf(failure)) {
            return failure;
        }
        NotAppliedException explained = new NotAppliedException(failure.getMessage()
                + "; if it fails again, check the addresses, that most of the nodes run, and that no firewall closes"
                + " their ports for clients");
        explained.initCause(failure);
        return explained;
    }

    /** Makes a client that needs no session. */
    public StateClient withoutSession() {
        return StateClient.connect(addressList(), options(SESSION_TTL));
    }

    /** Makes a client for maps and services that need no quorum. */
    public CapClient available() {
        // It tries each address once, and the names remain for when their addresses have changed.
        String all = Stream.concat(resolve().nodes().stream(), endpoints().stream())
                .map(HostAndPort::toString)
                .collect(Collectors.joining(","));
        return CapClient.connect(all, timeout(), tls.options(), user.credentials(), clusterId());
    }

    /** Opens a session with the usual time to live. */
    public Session connect() {
        return connectWithTtl(SESSION_TTL);
    }

    /** Opens a session with the usual time to live, or with this one if it is longer. */
    public Session connect(Duration minTtl) {
        return connectWithTtl(minTtl.compareTo(SESSION_TTL) < 0 ? SESSION_TTL : minTtl);
    }

    /** Opens a session. */
    public Session connectWithTtl(Duration ttl) {
        return Session.connect(addressList(), options(ttl(ttl)));
    }

    private SessionOptions options(Duration ttl) {
        SessionOptions.Builder options = SessionOptions.builder()
                .ttl(ttl)
                .clusterId(clusterId())
                .requestTimeout(timeout())
                .clientName("balsa " + SessionOptions.defaults().clientName());
        tls.options().ifPresent(options::tls);
        user.credentials().ifPresent(options::credentials);
        return options.build();
    }

    private String addressList() {
        return endpoints().stream().map(HostAndPort::toString).collect(Collectors.joining(","));
    }

    /** Sends a request to the leader of the cluster. */
    public <T> T administer(Function<RaftClient, CompletableFuture<T>> request) {
        return administer(UnaryOperator.identity(), request);
    }

    /** The same, with other settings of the client. */
    public <T> T administer(
            UnaryOperator<RaftClientBuilder> settings, Function<RaftClient, CompletableFuture<T>> request) {
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(
                timeout().toMillis());
        try (NetworkThreads threads = NetworkThreads.create("admin", 1)) {
            Function<HostAndPort, NettyRaftService> connector = connector(limits, threads);
            try (RaftClient client = settings.apply(new RaftClientBuilder())
                    .connector(address -> connector.apply(HostAndPort.parse(address)))
                    .addresses(resolve().nodes().stream()
                            .map(HostAndPort::toString)
                            .toList())
                    .executor(Runnable::run)
                    .build()) {
                return request.apply(client).join();
            }
        } catch (CompletionException failure) {
            requireGroup();
            if (failure.getCause() instanceof RequestException cause) {
                throw cause;
            }
            throw failure;
        }
    }

    /** Checks that a time to live is not too short for the cluster. Options accept no duration that is too long. */
    public static Duration ttl(Duration ttl) {
        Duration shortest = Duration.ofMillis(StateLimit.SHORTEST_TTL_MILLIS.value());
        if (ttl.compareTo(shortest) < 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--ttl: must be at least " + Durations.text(shortest) + ", not " + Durations.text(ttl));
        }
        return ttl;
    }

    public static Duration positive(String option, Duration duration) {
        if (duration.isZero()) {
            throw new CommandFailure(ExitCode.USAGE, option + ": must be at least 1ms");
        }
        return duration;
    }
}
