package io.balsa.raft.client;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Backoff;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A client of a group. It finds the leader among several servers, follows their hints, pauses and retries, and reports one
 * result for each call. Thread-safe.
 *
 * <p>Every call has a timeout. Its future completes with the result or with an exception: {@link NotAppliedException} if no
 * attempt can have had an effect, {@link OutcomeUnknownException} if one may have had. Futures complete on the executor of
 * the builder. A timeout does not count the time in which a slow link is moving data, up to two minutes per call.
 *
 * <p>Write the addresses as the servers write their own. Otherwise a hint leads to a second connection to the same server.
 */
public final class RaftClient implements AutoCloseable {
    private final Endpoints endpoints;
    private final Timer timer;
    private final Executor executor;
    private final CallTimeouts timeouts;
    private final long attemptNanos;
    private final CallContext context;
    private final LeaderRoute route;
    private final LeaderWatch leaderWatch;
    private final CallTracing tracing;
    /** Null if each command is sent at once. */
    private final CommandRuns runs;

    private final Set<Call<?>> pending = ConcurrentHashMap.newKeySet();
    private final Map<CallRoom.Kind, CallRoom> rooms = new EnumMap<>(CallRoom.Kind.class);
    /**
     * Ended calls with a request that a server has not answered. Without a limit they could pile up at a server that hangs. They
     * take no room from the calls under way, which have moved to another server.
     */
    private final Map<CallRoom.Kind, CallRoom> leftRequests = new EnumMap<>(CallRoom.Kind.class);

    private final AtomicLong lastNumber = new AtomicLong();
    private volatile boolean closed;
    /** Why calls fail after {@link #close(String)}. Written before {@link #closed}. */
    private volatile String whyClosed = "";

    private RaftClient(Builder builder) {
        Set<String> known = new LinkedHashSet<>(builder.addresses);
        known.addAll(builder.services.keySet());
        if (known.isEmpty()) {
            throw new IllegalArgumentException("a client needs the address of at least one server");
        }
        Random random = builder.seed.isPresent() ? new Random(builder.seed.getAsLong()) : new Random();
        endpoints = new Endpoints(
                known,
                builder.services,
                builder.connector,
                builder.preferred.orElse(null),
                random.nextInt(known.size()));
        timer = builder.timer.orElseGet(() -> new ThreadTimer("balsa-client-" + builder.name));
        executor = builder.executor;
        timeouts = new CallTimeouts(timer, pending);
        tracing = builder.tracing;
        attemptNanos = Durations.toNanos(builder.attemptTimeout);
        for (CallRoom.Kind kind : CallRoom.Kind.values()) {
            rooms.put(kind, new CallRoom(builder.maxPendingCalls, builder.maxPendingBytes));
            leftRequests.put(kind, new CallRoom(builder.maxPendingCalls, builder.maxPendingBytes));
        }
        context = new Context(new RetryDelays(Backoff.of(builder.firstPause, builder.longestPause), random));
        route = new LeaderRoute(endpoints, timer, this::status);
        leaderWatch = new LeaderWatch(endpoints, timer, pending, this::superviseRuns, this::status);
        // A trace belongs to the thread of its caller.
        runs = builder.loop == null || tracing != CallTracing.NONE
                ? null
                : new CommandRuns(context, builder.loop, this::startSeparately);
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
        return start(new ProposeCall(context, command, Durations.toNanos(timeout), exactlyOnce, false, attemptNanos));
    }

    /**
     * Proposes a command that only keeps a session or a lock alive, or releases something. Where ordinary commands are
     * refused because there are too many, it is still accepted, up to a limit of its own: in this client and on the servers.
     * The state machine must recognize it when it is repeated.
     */
    public CompletableFuture<ClientResponse.Applied> proposeUpkeep(byte[] command, Duration timeout) {
        return start(new ProposeCall(context, command, Durations.toNanos(timeout), true, true, attemptNanos));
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
        CallFuture.callOf(call).abandon(reason);
    }

    /**
     * The address of the server that has a call now; empty between two attempts, and after the call has ended.
     *
     * @param call a future that this client returned, not one that was derived from it
     */
    public Optional<String> serverOf(CompletableFuture<?> call) {
        return CallFuture.callOf(call).server();
    }

    /**
     * Reads a value that the state machine can return at once. If a server does not respond, the client tries the others.
     *
     * @param minIndex for {@link ReadConsistency#SESSION}: the state must include this index; otherwise 0
     */
    public CompletableFuture<ClientResponse.Answer> read(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return start(new ReadCall(context, consistency, minIndex, query, Durations.toNanos(timeout), attemptNanos));
    }

    /**
     * Reads a value for which the state machine may have to wait.
     *
     * @param minIndex see {@link #read}
     * @return empty if there was no value within the timeout
     */
    public CompletableFuture<Optional<ClientResponse.Answer>> await(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return start(new AwaitCall(
                context, consistency, minIndex, query, Durations.toNanos(timeout), attemptNanos, Optional.empty()));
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
        return start(new AwaitCall(
                context, consistency, minIndex, query, Durations.toNanos(timeout), attemptNanos, Optional.of(answers)));
    }

    /**
     * Asks a part of the servers that needs no leader. The client tries each known server once, in their order, and begins with the last one
     * that served such a request.
     *
     * @param isIdempotent whether a change may go to the next server although this one may have made it
     * @param interpreter maps each response to what it means: to {@link ClientResponse.Unavailable} if the next server shall be tried. Called
     *     on a thread of the network, so it must not block
     */
    public CompletableFuture<ClientResponse.Answer> askAny(
            ClientRequest.ForPart request,
            boolean isIdempotent,
            Duration timeout,
            UnaryOperator<ClientResponse> interpreter) {
        return start(new PartCall(context, request, isIdempotent, Durations.toNanos(timeout), interpreter));
    }

    /** Asks one server for its status. The client does not ask another server instead. */
    public CompletableFuture<NodeStatus> status(String address, Duration timeout) {
        return start(new StatusCall(context, address, Durations.toNanos(timeout)));
    }

    /**
     * Asks the leader to change the members of the group. The client does not repeat this request. If its outcome is
     * unknown, look at the members in the {@linkplain #status status}.
     *
     * @return whether the change is done, or why it was refused
     */
    public CompletableFuture<ClientResponse.Administered> changeMembership(MembershipChange change, Duration timeout) {
        return start(new AdminCall(
                context,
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
        return start(new AdminCall(
                context,
                new ClientRequest.TransferLeadership(target),
                "the transfer of the leadership",
                Durations.toNanos(timeout)));
    }

    /** Sends requests for the leader to this server first, unless the leader is known. A wrong guess only costs a redirect. */
    public void tryFirstAsLeader(String address) {
        endpoints.perhapsLeader(address);
    }

    /** The address of the leader, or of the server that forwards to it, as this client last knew it. */
    public Optional<String> leaderAddress() {
        return endpoints.leader();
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
        if (!closed) {
            whyClosed = reason;
            closed = true;
        }
        if (runs != null) {
            runs.close();
        }
        List<Call<?>> inOrder = new ArrayList<>(pending);
        inOrder.sort(Comparator.comparingLong(Call::number));
        for (Call<?> call : inOrder) {
            call.abandon(whyClosed);
        }
        timer.close();
        endpoints.close();
    }

    private <T> CompletableFuture<T> start(Call<T> call) {
        CallRoom room = rooms.get(call.kind());
        boolean hasRoom = room.enter(call.bytes());
        Optional<String> leftLimit = leftRequests.get(call.kind()).limitFor(call.bytes());
        call.numbered(lastNumber.incrementAndGet());
        if (tracing.isWanted()) {
            call.traceBy(tracing);
        }
        if (closed) {
            call.abandon(whyClosed);
        } else if (!room.canEverHold(call.bytes())) {
            call.refuse(call.bytes() + " bytes exceed the client's limit for all calls under way; split the request");
        } else if (!hasRoom) {
            call.abandon("too many calls are under way: " + room.limitMet());
        } else if (leftLimit.isPresent()) {
            call.abandon("too many calls are under way: " + leftLimit.get());
        } else if (runs != null && call instanceof ProposeCall command) {
            runs.add(command);
        } else {
            startSeparately(call);
        }
        return call.future();
    }

    private void startSeparately(Call<?> call) {
        addPending(call);
        if (!closed) {
            call.start();
        }
        watchPending(call);
    }

    private void superviseRuns() {
        if (runs != null) {
            runs.superviseSent();
        }
    }

    private void addPending(Call<?> call) {
        pending.add(call);
        if (runs != null && call.isOver()) {
            // It has ended in the queue or in its run, before it was added.
            pending.remove(call);
        }
    }

    private void watchPending(Call<?> call) {
        if (closed) {
            call.abandon(whyClosed);
        } else if (call.needsLeader() && !call.future().isDone()) {
            leaderWatch.begin();
        }
    }

    private final class Context implements CallContext {
        private final RetryDelays retryDelays;

        Context(RetryDelays retryDelays) {
            this.retryDelays = retryDelays;
        }

        @Override
        public Endpoints endpoints() {
            return endpoints;
        }

        @Override
        public LeaderRoute route() {
            return route;
        }

        @Override
        public Timer timer() {
            return timer;
        }

        @Override
        public RetryDelays retryDelays() {
            return retryDelays;
        }

        @Override
        public CallTimeouts timeouts() {
            return timeouts;
        }

        @Override
        public void supervise(Call<?> call) {
            if (call.needsSupervision()) {
                addPending(call);
                call.startClocks();
                watchPending(call);
            }
        }

        @Override
        public void complete(Call<?> call, boolean isAwaited, Runnable completion) {
            CallRoom left = leftRequests.get(call.kind());
            if (isAwaited && call.onLastResponse(() -> left.leave(call.bytes()))) {
                left.enter(call.bytes());
            }
            pending.remove(call);
            Runnable completeAndCount = () -> {
                // The call counts for its limit until its future completes. If the executor is stuck, new calls
                // therefore fail, and its queue does not grow.
                rooms.get(call.kind()).leave(call.bytes());
                completion.run();
            };
            try {
                executor.execute(completeAndCount);
            } catch (RejectedExecutionException rejected) {
                completeAndCount.run();
            }
        }
    }

    /** The settings of a client. */
    public static final class Builder {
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

        private Builder() {}

        /** The first servers to try, each as {@code host:port}. Their hints may lead to other servers. */
        public Builder addresses(List<String> value) {
            addresses.addAll(value);
            return this;
        }

        /**
         * Queues commands, and sends those that are queued together when this executor comes to it. Best is the thread that would get them
         * next anyway, such as that of the network. Without it, or with {@link #tracing}, each command is sent at once by its caller.
         */
        public Builder batchOn(Executor value) {
            loop = Objects.requireNonNull(value, "batchOn");
            return this;
        }

        /** A server that the client need not connect to, for example one in this process. The client does not close it. */
        public Builder service(String address, RaftService service) {
            services.put(address, Objects.requireNonNull(service, "service"));
            return this;
        }

        /**
         * Creates the service for an address, once for each address. Must not block. If the service is {@link
         * AutoCloseable}, the client closes it.
         */
        public Builder connector(Function<String, RaftService> value) {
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

        /** Completes the futures. Default: {@link ApplicationThreads#shared}. */
        public Builder executor(Executor value) {
            executor = Objects.requireNonNull(value, "executor");
            return this;
        }

        /** How long to wait for one server before another is tried, if the request may be repeated. Default: 2 s. */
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

        /**
         * The client's time. The client owns and closes the timer. Default: the system's time, and a thread for this client.
         */
        public Builder timer(Timer value) {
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
