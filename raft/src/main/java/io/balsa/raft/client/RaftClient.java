package io.balsa.raft.client;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.client.ClientBuilderAccess;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.engine.AdminCall;
import io.balsa.raft.internal.client.engine.AwaitCall;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.Endpoints;
import io.balsa.raft.internal.client.engine.ProposeCall;
import io.balsa.raft.internal.client.engine.ReadCall;
import io.balsa.raft.internal.client.engine.StatusCall;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A client of a group. It finds the leader among several servers, follows their hints, pauses and retries, and reports one
 * result for each call. Thread-safe.
 *
 * <p>Every call has a timeout. Its future completes with the result or with an exception: {@link NotAppliedException} if no
 * attempt can have had an effect, {@link OutcomeUnknownException} if one may have had. Futures complete on the executor of
 * the builder. A timeout does not count the time in which a slow link is moving data, up to two minutes per call.
 *
 * <p>An application does not build one itself: sessions and the clients of groups make their own.
 *
 * <p>Write the addresses as the servers write their own. Otherwise a hint leads to a second connection to the same server.
 */
public final class RaftClient implements AutoCloseable {
    static {
        Dispatcher.grant(new Dispatcher.Access() {
            @Override
            public Dispatcher dispatcherOf(RaftClient client) {
                return client.dispatcher;
            }

            @Override
            public void setReason(RequestException failure, String reason) {
                failure.because(reason);
            }
        });
    }

    private final Dispatcher dispatcher;

    private RaftClient(Builder builder) {
        Set<String> known = new LinkedHashSet<>(builder.addresses);
        known.addAll(builder.services.keySet());
        if (known.isEmpty()) {
            throw new IllegalArgumentException("a client needs the address of at least one server");
        }
        Random random = builder.seed.isPresent() ? new Random(builder.seed.getAsLong()) : new Random();
        Endpoints endpoints = new Endpoints(
                known,
                builder.moreAddresses,
                builder.services,
                builder.connector,
                builder.preferred.orElse(null),
                random.nextInt(known.size()));
        dispatcher = new Dispatcher(
                endpoints,
                new Dispatcher.Settings(
                        builder.timer.orElseGet(() -> new ThreadTimer("balsa-client-" + builder.name)),
                        Optional.ofNullable(builder.loop),
                        builder.executor,
                        builder.tracing,
                        Durations.toNanos(builder.attemptTimeout),
                        Backoff.of(builder.firstPause, builder.longestPause),
                        builder.maxPendingCalls,
                        builder.maxPendingBytes,
                        random));
    }

    /** Starts to configure a client. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Proposes a command.
     *
     * @param exactlyOnce whether the state machine recognizes a repeated command. Then the client may send it again even if
     *     an earlier attempt may have been applied. Otherwise the call fails at once with an {@link OutcomeUnknownException}
     */
    public CompletableFuture<ClientResponse.Applied> propose(byte[] command, Duration timeout, boolean exactlyOnce) {
        return dispatcher.submit(new ProposeCall(dispatcher, command, Durations.toNanos(timeout), exactlyOnce, false));
    }

    /**
     * Proposes a command that only keeps a session or a lock alive, or releases something. Where ordinary commands are
     * refused because there are too many, it is still accepted, up to a limit of its own: in this client and on the servers.
     * The state machine must recognize it when it is repeated.
     */
    public CompletableFuture<ClientResponse.Applied> proposeUpkeep(byte[] command, Duration timeout) {
        return dispatcher.submit(new ProposeCall(dispatcher, command, Durations.toNanos(timeout), true, true));
    }

    /**
     * Ends a call before its timeout. The client sends nothing more for it. Its future fails as after a timeout: with a
     * {@link NotAppliedException} if no attempt can have had an effect, otherwise with an {@link OutcomeUnknownException}.
     * Does nothing if the call has ended.
     *
     * @param call a future that this client returned, not one that was derived from it
     * @param reason the reason for the message of the exception
     */
    public void giveUp(CompletableFuture<?> call, String reason) {
        dispatcher.giveUp(call, reason);
    }

    /**
     * The address of the server that has a call now; empty between two attempts, and after the call has ended.
     *
     * @param call a future that this client returned, not one that was derived from it
     */
    public Optional<String> serverOf(CompletableFuture<?> call) {
        return dispatcher.serverOf(call);
    }

    /**
     * Reads a value that the state machine can return at once. If a server does not respond, the client tries the others.
     *
     * @param minIndex for {@link ReadConsistency#SESSION}: the state must include this index; otherwise 0
     */
    public CompletableFuture<ClientResponse.Answer> read(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return dispatcher.submit(new ReadCall(dispatcher, consistency, minIndex, query, Durations.toNanos(timeout)));
    }

    /**
     * Reads a value for which the state machine may have to wait.
     *
     * @param minIndex see {@link #read}
     * @return empty if there was no value within the timeout
     */
    public CompletableFuture<Optional<ClientResponse.Answer>> await(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return dispatcher.submit(
                new AwaitCall(dispatcher, consistency, minIndex, query, Durations.toNanos(timeout), Optional.empty()));
    }

    /**
     * Sends a query that the server keeps, and passes on each new answer. Like {@link #await} otherwise: the future completes when the server
     * has forgotten the query. The caller then asks again from the last answer that it has. An older server answers only once, by the future.
     *
     * <p>The client does not ask another server by itself after the first answer, since the query is outdated then. It fails instead.
     *
     * @param timeout the longest time without an answer
     * @param answers takes the answers before the last one, in their order, on a thread of the network or of the node. Must not block, and must
     *     not call this client. Returns false if it takes no more: then the future completes without an answer. {@link #giveUp} also ends the
     *     query
     */
    public CompletableFuture<Optional<ClientResponse.Answer>> watch(
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            Duration timeout,
            Predicate<ClientResponse.Answer> answers) {
        return dispatcher.submit(new AwaitCall(
                dispatcher, consistency, minIndex, query, Durations.toNanos(timeout), Optional.of(answers)));
    }

    /** Asks one server for its status. The client does not ask another server instead. */
    public CompletableFuture<NodeStatus> status(String address, Duration timeout) {
        return dispatcher.submit(new StatusCall(dispatcher, address, Durations.toNanos(timeout)));
    }

    /**
     * Asks the leader to change the members of the group. The client does not repeat this request. If its outcome is
     * unknown, look at the members in the {@linkplain #status status}.
     *
     * @return whether the change is done, or why it was refused
     */
    public CompletableFuture<ClientResponse.Administered> changeMembership(MembershipChange change, Duration timeout) {
        return dispatcher.submit(new AdminCall(
                dispatcher,
                new ClientRequest.ChangeMembership(change),
                "the change of membership",
                Durations.toNanos(timeout)));
    }

    /**
     * Asks the leader to transfer the leadership.
     *
     * @param target the voter that shall lead; empty for the most up-to-date one
     * @return whether the transfer is done or has timed out, or why it was refused
     */
    public CompletableFuture<ClientResponse.Administered> transferLeadership(
            Optional<NodeId> target, Duration timeout) {
        return dispatcher.submit(new AdminCall(
                dispatcher,
                new ClientRequest.TransferLeadership(target),
                "the transfer of the leadership",
                Durations.toNanos(timeout)));
    }

    /** Sends requests for the leader to this server first, unless the leader is known. A wrong guess only costs a redirect. */
    public void tryFirstAsLeader(String address) {
        dispatcher.tryFirstAsLeader(address);
    }

    /** The address of the leader, or of the server that forwards to it, as this client last knew it. */
    public Optional<String> leaderAddress() {
        return dispatcher.leaderAddress();
    }

    /**
     * Ends all calls with the exception that fits each of them. Then closes the connections and the timer. Closing twice
     * does nothing.
     */
    @Override
    public void close() {
        close("the client was closed");
    }

    /**
     * Closes the client for a reason that its owner knows.
     *
     * @param reason the reason for the messages of exceptions
     */
    public void close(String reason) {
        dispatcher.close(reason);
    }

    /**
     * The settings of a client. Only Balsa's own modules can give a client its connections, so a client that an
     * application builds here reaches no server.
     */
    public static final class Builder {
        static {
            ClientBuilderAccess.grant(new ClientBuilderAccess.Setters() {
                @Override
                public void service(Builder builder, String address, RaftService service) {
                    builder.service(address, service);
                }

                @Override
                public void connector(Builder builder, Function<String, RaftService> connector) {
                    builder.connector(connector);
                }

                @Override
                public void timer(Builder builder, Timer timer) {
                    builder.timer(timer);
                }
            });
        }

        private final Set<String> addresses = new LinkedHashSet<>();
        private final Map<String, RaftService> services = new LinkedHashMap<>();
        private Function<String, RaftService> connector = address -> {
            throw new IllegalStateException("this client has no way to connect to other servers");
        };
        private Optional<String> preferred = Optional.empty();
        private String name = "client";
        private Executor executor = ApplicationThreads.shared();
        private Duration attemptTimeout = Duration.ofSeconds(2);
        private Duration firstPause = Duration.ofMillis(10);
        private Duration longestPause = Duration.ofMillis(250);
        private int maxPendingCalls = 16 << 10;
        private long maxPendingBytes = 64L << 20;
        private OptionalLong seed = OptionalLong.empty();
        private Optional<Timer> timer = Optional.empty();
        private CallTracing tracing = CallTracing.NONE;
        private Executor loop;
        private Supplier<List<String>> moreAddresses = List::of;

        private Builder() {}

        /** The first servers to try, each as {@code host:port}. Their hints may lead to other servers. */
        public Builder addresses(List<String> value) {
            addresses.addAll(value);
            return this;
        }

        /**
         * Further servers that were found since, best first, in case the first ones have been replaced. The client asks for them whenever it
         * looks for a server, on any thread, so this must not block. Default: none.
         */
        public Builder moreAddresses(Supplier<List<String>> value) {
            moreAddresses = Objects.requireNonNull(value, "moreAddresses");
            return this;
        }

        /**
         * The thread that does the client's work, and sends the commands that it finds queued together. Best is the thread that would get them
         * next anyway, such as that of the network. If it hangs, other threads take over. Default: whichever thread finds the client idle.
         */
        public Builder batchOn(Executor value) {
            loop = Objects.requireNonNull(value, "batchOn");
            return this;
        }

        /** See {@link ClientBuilderAccess#service}. */
        Builder service(String address, RaftService service) {
            services.put(address, Objects.requireNonNull(service, "service"));
            return this;
        }

        /** See {@link ClientBuilderAccess#connector}. */
        Builder connector(Function<String, RaftService> value) {
            connector = Objects.requireNonNull(value, "connector");
            return this;
        }

        /** The server to try first for reads that need no leader. Default: any server. */
        public Builder preferred(String address) {
            preferred = Optional.of(address);
            return this;
        }

        /** A part of the name of the client's thread. Default: "client". */
        public Builder name(String value) {
            name = Objects.requireNonNull(value, "name");
            return this;
        }

        /** Completes the futures. Default: threads that all clients of the process share. */
        public Builder executor(Executor value) {
            boolean keepsTasks = value instanceof ApplicationThreads
                    || value instanceof BatchingExecutor
                    || value instanceof RetryingExecutor;
            executor = keepsTasks ? value : new RetryingExecutor(value);
            return this;
        }

        /**
         * How long to wait for one server before another is tried, if the request may be repeated. It restarts whenever a member of a group reports
         * that it is executing the query, which it does every 100 ms. Default: 2 s.
         */
        public Builder attemptTimeout(Duration value) {
            attemptTimeout = positive("attemptTimeout", value);
            return this;
        }

        /**
         * The pauses between two rounds over all servers. They double from the first to the longest. Default: 10 ms to 250
         * ms.
         */
        public Builder pauses(Duration first, Duration longest) {
            firstPause = positive("first pause", first);
            longestPause = positive("longest pause", longest);
            return this;
        }

        /**
         * The maximum number and total bytes of the calls under way. Further calls fail at once. Default: 16384 calls and 64
         * MiB. Commands, upkeep, reads, waiting reads and watches have this limit each. Requests that a silent server
         * keeps after the end of their calls have the same limit of their own.
         */
        public Builder maxPending(int calls, long bytes) {
            maxPendingCalls = calls;
            maxPendingBytes = bytes;
            return this;
        }

        /** Traces calls. Default: none. */
        public Builder tracing(CallTracing value) {
            tracing = Objects.requireNonNull(value, "tracing");
            return this;
        }

        /** Makes the random pauses and the order of the servers reproducible. */
        public Builder seed(long value) {
            seed = OptionalLong.of(value);
            return this;
        }

        /** See {@link ClientBuilderAccess#timer}. */
        Builder timer(Timer value) {
            timer = Optional.of(value);
            return this;
        }

        /** Creates the client. It connects when it is first used. */
        public RaftClient build() {
            return new RaftClient(this);
        }

        private static Duration positive(String option, Duration value) {
            if (Durations.toMillis(value) <= 0) {
                throw new IllegalArgumentException("the " + option + " must be at least 1 ms, not " + value);
            }
            return value;
        }
    }
}
