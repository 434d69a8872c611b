package io.balsa.raft.internal.client.builder;

import io.balsa.raft.client.CallTracing;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.Endpoints;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.RaftService;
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
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Collects the settings of a {@link RaftClient}, and creates it. */
public final class RaftClientBuilder {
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

    /** The first servers to try, each as {@code host:port}. Their hints may lead to other servers. */
    public RaftClientBuilder addresses(List<String> value) {
        addresses.addAll(value);
        return this;
    }

    /**
     * Further servers that were found since, best first, in case the first ones have been replaced. The client asks for them whenever it
     * looks for a server, on any thread, so this must not block. Default: none.
     */
    public RaftClientBuilder moreAddresses(Supplier<List<String>> value) {
        moreAddresses = Objects.requireNonNull(value, "moreAddresses");
        return this;
    }

    /**
     * The thread that does the client's work, and sends the commands that it finds queued together. Best is the thread that would get them
     * next anyway, such as that of the network. If it hangs, other threads take over. Default: whichever thread finds the client idle.
     */
    public RaftClientBuilder batchOn(Executor value) {
        loop = Objects.requireNonNull(value, "batchOn");
        return this;
    }

    /** Adds a server that needs no connection, such as one in this process. The client does not close it. */
    public RaftClientBuilder service(String address, RaftService service) {
        services.put(address, Objects.requireNonNull(service, "service"));
        return this;
    }

    /**
     * Sets what creates the service for an address, once for each address. It must not block. If the service is
     * {@link AutoCloseable}, the client closes it.
     */
    public RaftClientBuilder connector(Function<String, RaftService> value) {
        connector = Objects.requireNonNull(value, "connector");
        return this;
    }

    /** The server to try first for reads that need no leader. Default: any server. */
    public RaftClientBuilder preferred(String address) {
        preferred = Optional.of(address);
        return this;
    }

    /** A part of the name of the client's thread. Default: "client". */
    public RaftClientBuilder name(String value) {
        name = Objects.requireNonNull(value, "name");
        return this;
    }

    /** Completes the futures. Default: threads that all clients of the process share. */
    public RaftClientBuilder executor(Executor value) {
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
    public RaftClientBuilder attemptTimeout(Duration value) {
        attemptTimeout = positive("attemptTimeout", value);
        return this;
    }

    /**
     * The pauses between two rounds over all servers. They double from the first to the longest. Default: 10 ms to 250
     * ms.
     */
    public RaftClientBuilder pauses(Duration first, Duration longest) {
        firstPause = positive("first pause", first);
        longestPause = positive("longest pause", longest);
        return this;
    }

    /**
     * The maximum number and total bytes of the calls under way. Further calls fail at once. Default: 16384 calls and 64
     * MiB. Commands, upkeep, reads, waiting reads and watches have this limit each. Requests that a silent server
     * keeps after the end of their calls have the same limit of their own.
     */
    public RaftClientBuilder maxPending(int calls, long bytes) {
        maxPendingCalls = calls;
        maxPendingBytes = bytes;
        return this;
    }

    /** Traces calls. Default: none. */
    public RaftClientBuilder tracing(CallTracing value) {
        tracing = Objects.requireNonNull(value, "tracing");
        return this;
    }

    /** Makes the random pauses and the order of the servers reproducible. */
    public RaftClientBuilder seed(long value) {
        seed = OptionalLong.of(value);
        return this;
    }

    /** Sets the client's time. The client closes the timer. The default is the system's time, on its own thread. */
    public RaftClientBuilder timer(Timer value) {
        timer = Optional.of(value);
        return this;
    }

    /** Creates the client. It connects when it is first used. */
    public RaftClient build() {
        Set<String> known = new LinkedHashSet<>(addresses);
        known.addAll(services.keySet());
        if (known.isEmpty()) {
            throw new IllegalArgumentException("a client needs the address of at least one server");
        }
        Random random = seed.isPresent() ? new Random(seed.getAsLong()) : new Random();
        Endpoints endpoints = new Endpoints(
                known, moreAddresses, services, connector, preferred.orElse(null), random.nextInt(known.size()));
        Dispatcher dispatcher = new Dispatcher(
                endpoints,
                new Dispatcher.Settings(
                        timer.orElseGet(() -> new ThreadTimer("balsa-client-" + name)),
                        Optional.ofNullable(loop),
                        executor,
                        tracing,
                        Durations.toNanos(attemptTimeout),
                        Backoff.of(firstPause, longestPause),
                        maxPendingCalls,
                        maxPendingBytes,
                        random));
        return dispatcher.newClient();
    }

    private static Duration positive(String option, Duration value) {
        if (Durations.toMillis(value) <= 0) {
            throw new IllegalArgumentException("the " + option + " must be at least 1 ms, not " + value);
        }
        return value;
    }
}
