package io.balsa.raft;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.group.calls.GroupServers;
import io.balsa.raft.internal.group.calls.GroupSession;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.settings.SoleGroupSettings;
import io.balsa.raft.internal.hosts.HostSettings;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.GroupLinks;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.tls.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A client of a {@link RaftGroup}, or of one group of {@link RaftGroups}, in a process that is no member. It finds the leader, fails over,
 * and follows membership changes. Thread-safe.
 *
 * <p>Futures complete on the executor of the builder, and fail with the exceptions of {@link io.balsa.raft.client}.
 */
public final class RaftGroupClient implements AutoCloseable {
    private static final String CLOSED = "the client was closed";

    private final GroupSession session;
    private final Duration requestTimeout;
    private final OpenParts parts;

    /** @param connections knows the addresses, and how to reach them */
    RaftGroupClient(RaftClientBuilder connections, GroupServers servers, Duration requestTimeout, OpenParts parts) {
        this.parts = parts;
        this.requestTimeout = requestTimeout;
        RaftClient client = parts.keep("connections", connections.build());
        parts.keep("members", servers.add(client));
        session = new GroupSession(client, client, Optional.empty());
        parts.keep("commands", () -> session.drain(CLOSED, requestTimeout));
    }

    void rejectCommands() {
        CompletableFuture<Void> unused = session.beginDrain(CLOSED);
    }

    /**
     * Starts to configure a client.
     *
     * @param addresses {@code host:port} of some members, as the members list them. They lead the client to the others
     * @throws IllegalArgumentException if there is none, or one is malformed
     */
    public static Builder builder(String... addresses) {
        return new Builder(List.of(addresses));
    }

    /** Applies a command and waits for its result, with the request timeout; see {@link #call(byte[], Duration)}. */
    public byte[] call(byte[] command) {
        return call(command, requestTimeout);
    }

    /**
     * Proposes a command and waits for its result, as {@link RaftGroup#call(byte[], Duration)} does: it waits for
     * capacity, can be interrupted, and throws the exceptions of {@link io.balsa.raft.client} unwrapped.
     */
    public byte[] call(byte[] command, Duration timeout) {
        return session.call(command, timeout);
    }

    /** Proposes a command with the request timeout; see {@link #propose(byte[], Duration)}. */
    public CompletableFuture<byte[]> propose(byte[] command) {
        return propose(command, requestTimeout);
    }

    /**
     * Proposes a command, with the guarantees of {@link RaftGroup#propose(byte[], Duration)}: the commands of this client take effect once and in
     * the order of their calls, or not at all. It is not applied while a member runs a version of Balsa without that guarantee.
     */
    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
        return session.propose(command, timeout);
    }

    /** Asks the latest state with the request timeout; see {@link #ask(ReadConsistency, Duration, byte[])}. */
    public byte[] ask(byte[] query) {
        return ask(ReadConsistency.LINEARIZABLE, requestTimeout, query);
    }

    /**
     * Like {@link #query(ReadConsistency, Duration, byte[])}, but waits for the response. If too many such calls are in
     * flight, it waits for its turn, so any number of threads may ask at once.
     *
     * @param timeout includes the wait for capacity and for a leader
     * @return the state's response
     * @throws io.balsa.raft.client.MalformedRequestException if the state rejects the query
     * @throws io.balsa.raft.client.NotAppliedException after the timeout; if this client is closed; or if the thread is
     *     interrupted, and then its interrupt status stays set
     */
    public byte[] ask(ReadConsistency consistency, Duration timeout, byte[] query) {
        return session.ask(Objects.requireNonNull(consistency, "consistency"), query, timeout);
    }

    /** Queries the latest state with the request timeout; see {@link #query(ReadConsistency, Duration, byte[])}. */
    public CompletableFuture<byte[]> query(byte[] query) {
        return query(ReadConsistency.LINEARIZABLE, requestTimeout, query);
    }

    /**
     * Sends a query to a state that is {@link Queryable}, or a {@link io.balsa.raft.port.StateMachine}. It does not wait for commands in flight.
     *
     * @param consistency as for {@link RaftGroup#read(ReadConsistency, Duration, java.util.function.Function)}. Any member serves those that need no leader
     * @return the state's response. It fails with a {@link io.balsa.raft.client.MalformedRequestException} if the state rejects the query
     */
    public CompletableFuture<byte[]> query(ReadConsistency consistency, Duration timeout, byte[] query) {
        return session.read(Objects.requireNonNull(consistency, "consistency"), query.clone(), timeout);
    }

    /** Waits for the commands in flight, for at most the request timeout, and closes the connections. Closing twice does nothing. */
    @Override
    public void close() {
        Uninterrupted.close(parts::close);
    }

    /** The settings of a client. */
    public static final class Builder {
        private final List<String> addresses;
        private Optional<String> group = Optional.empty();
        private Optional<String> clusterId = Optional.empty();
        private Optional<TlsOptions> tls = Optional.empty();
        private Duration requestTimeout = GroupSettings.REQUEST_TIMEOUT;
        private Executor executor = ApplicationThreads.shared();

        private Builder(List<String> addresses) {
            if (addresses.isEmpty()) {
                throw new IllegalArgumentException("a client needs the address of at least one member");
            }
            this.addresses = addresses.stream()
                    .map(address -> HostAndPort.parse(address).toString())
                    .toList();
        }

        /** The name of the group, if the members are {@link RaftGroups}. For more than one, use {@link #openAll}. */
        public Builder group(String name) {
            GroupNames.check(name);
            group = Optional.of(name);
            return this;
        }

        /** The name of the cluster, if the members have set one. */
        public Builder clusterId(String name) {
            clusterId = Optional.of(name);
            return this;
        }

        /** Connects by TLS. A client certificate works if the members have set {@code acceptClientCertificates()}. Default: plain text. */
        public Builder tls(TlsOptions options) {
            tls = Optional.of(options);
            return this;
        }

        /**
         * The timeout of calls that have none of their own. It includes the wait for a leader. A slow link that is moving data extends it by up to
         * 2 minutes. Default: 10 s.
         */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = GroupSettings.checkedTimeout(timeout);
            return this;
        }

        /** Completes the futures. Default: threads of Balsa, on which your code may block. */
        public Builder executor(Executor newExecutor) {
            executor = new RetryingExecutor(newExecutor);
            return this;
        }

        /**
         * Creates the client. It connects when it is first used, and briefly before that to learn the members. The group
         * need not run yet.
         *
         * @throws io.balsa.raft.tls.TlsFileException if a file of the TLS options can't be used
         */
        public RaftGroupClient open() {
            return OpenParts.create("the client of " + addresses, parts -> {
                String name = group.orElse(GroupLayout.ONLY_GROUP);
                String cluster = group.isPresent() ? HostSettings.CLUSTER_ID : SoleGroupSettings.CLUSTER_ID;
                return connect(cluster, false, parts).apply(name, parts);
            });
        }

        /**
         * Like {@link #open}, for all groups of {@link RaftGroups}.
         *
         * @throws IllegalStateException if a {@link #group} was set
         */
        public RaftGroupsClient openAll() {
            if (group.isPresent()) {
                throw new IllegalStateException(
                        "openAll() serves all groups; call group(name) on its result, not on the builder");
            }
            return OpenParts.create(
                    "the client of " + addresses,
                    parts -> new RaftGroupsClient(connect(HostSettings.CLUSTER_ID, true, parts), parts));
        }

        /** Opens the threads, and returns what opens the client of a group. Later changes of this builder do not affect it. */
        private BiFunction<String, OpenParts, RaftGroupClient> connect(
                String defaultCluster, boolean isShared, OpenParts parts) {
            Tls opened = Tls.open(tls);
            String cluster = clusterId.orElse(defaultCluster);
            Executor completions = executor;
            NetworkThreads threads = parts.keep("network threads", NetworkThreads.create("group-client", 1));
            Timer timer = parts.keep("timer", new ThreadTimer("balsa-client-" + group.orElse("groups")));
            GroupLinks links = parts.keep(
                    "links",
                    new GroupLinks((address, name) ->
                            new NettyRaftService(address, cluster, name, GroupCalls.LIMITS, opened, threads)));
            if (isShared) {
                links.shareAll();
            }
            GroupServers servers = new GroupServers(links);
            Duration timeout = requestTimeout;
            Function<String, RaftClientBuilder> connections = name -> new RaftClientBuilder()
                    .connector(member -> links.to(member, name))
                    .timer(timer.shared())
                    .addresses(addresses)
                    .moreAddresses(isShared ? links::hostsThatServed : List::of)
                    .batchOn(threads.taskLoop()::execute)
                    .executor(completions);
            return (name, own) -> new RaftGroupClient(connections.apply(name), servers, timeout, own);
        }
    }
}
