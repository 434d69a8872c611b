package io.balsa.simulation.internal.cluster;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.machines.AnswerOrder;
import io.balsa.simulation.internal.machines.ClientFrames;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.ThreadDelays;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One client process on a machine of its own: its clock, its connections to the servers, and its lifetime. */
public final class SimulatedClient implements ClientProcess {
    private static final long MICRO = 1_000;
    private static final int ONE_STRONG_READ_ANYWHERE_OF = 6;
    /** After this time without a response, a connection gives up. */
    private static final long CONNECTION_TIMEOUT_NANOS = 3_000_000_000L;

    /** Another one after each restoration. */
    private final Supplier<Cluster> cluster;

    private final World world;
    private final int endpoint;
    private final String name;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final ThreadDelays delays;
    private long pausedUntilNanos;
    private boolean gone;

    public SimulatedClient(Supplier<Cluster> cluster, int number, String name) {
        this.cluster = cluster;
        this.world = cluster.get().world();
        this.endpoint = cluster.get().mostNodes() + number;
        this.name = name;
        this.random = world.random("client " + name);
        this.delays = new ThreadDelays(world.random("threads of client " + name));
        this.clock = new SimulatedClock(world, cluster.get().pace(random), random.nextLong(1L << 50));
    }

    public int endpoint() {
        return endpoint;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public SplittableRandom random() {
        return random;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return clock.elapsedNanos(earlierNanos, laterNanos);
    }

    @Override
    public long worldNanosAt(long clockNanos) {
        return clock.worldNanosAt(clockNanos);
    }

    @Override
    public boolean isGone() {
        return gone;
    }

    public void end() {
        gone = true;
        note(() -> "ends");
    }

    public void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
        note(() -> "is paused for " + nanos / 1_000_000 + " ms");
    }

    /** Suspends the whole machine, including its clock. */
    void suspend(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
        clock.suspend(nanos);
        note(() -> "is suspended for " + nanos / 1_000_000 + " ms");
    }

    void resume() {
        clock.resume();
        pausedUntilNanos = 0;
    }

    @Override
    public void note(Supplier<String> what) {
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), name, what.get());
        }
    }

    @Override
    public void witness(long value) {
        world.trace().event(world.nowNanos(), endpoint, value);
    }

    @Override
    public void after(Duration delay, Runnable task) {
        schedule(delay.toNanos(), task);
    }

    private Alarm schedule(long delayNanos, Runnable task) {
        return new Alarm(Math.max(0, delayNanos), task);
    }

    /** Runs a task after a time on the client's clock, once the process is not paused. */
    private final class Alarm {
        private final long dueNanos;
        private final Runnable task;
        private World.Event event;

        Alarm(long delayNanos, Runnable task) {
            this.dueNanos = clock.nanoTime() + delayNanos;
            this.task = task;
            this.event = world.after(clock.worldNanosAfter(delayNanos), this::ring);
        }

        private void ring() {
            long restNanos = dueNanos - clock.nanoTime();
            if (restNanos > 0) {
                // The machine was suspended in the meantime.
                event = world.after(clock.worldNanosAfter(restNanos), this::ring);
            } else {
                whenAwake(task);
            }
        }

        void cancel() {
            event.cancel();
        }
    }

    /**
     * Runs a task later, unless it is cancelled or its owner has ended by then.
     *
     * @return cancels the task
     */
    private Runnable scheduleUnless(BooleanSupplier over, long delayNanos, Runnable task) {
        Alarm alarm = schedule(delayNanos, () -> {
            if (!over.getAsBoolean()) {
                task.run();
            }
        });
        return alarm::cancel;
    }

    private void whenAwake(Runnable task) {
        if (gone) {
            return;
        }
        if (pausedUntilNanos > world.nowNanos()) {
            world.at(pausedUntilNanos + random.nextLong(MICRO), () -> whenAwake(task));
        } else {
            task.run();
        }
    }

    @Override
    public RaftClient connect() {
        Optional<SimulatedBalancer> balancer = cluster.get().plan().kinds().contains(Fault.ONE_REACHABLE_NODE)
                ? Optional.of(new SimulatedBalancer(cluster, name, this::isGone))
                : Optional.empty();
        RaftClientBuilder client = new RaftClientBuilder();
        if (!delays.isEmbedded()) {
            client.batchOn(turn -> world.after(delays.nextNanos(), () -> whenAwake(turn)));
        }
        return client.connector(
                        address -> balancer.<RaftService>map(there -> request -> submit(there, address, request))
                                .orElseGet(() -> new Link(address)))
                .timer(new ClientTimer())
                .name(name)
                .addresses(
                        balancer.isPresent()
                                ? List.of(SimulatedBalancer.ADDRESS)
                                : cluster.get().clientAddresses())
                .executor(Runnable::run)
                .attemptTimeout(Duration.ofMillis(700))
                .seed(random.nextLong())
                .build();
    }

    @Override
    public SessionRuntime sessionRuntime() {
        return new VirtualThreads();
    }

    /** Sends a request of a client behind a load balancer. */
    private CompletableFuture<ClientResponse> submit(
            SimulatedBalancer balancer, String address, ClientRequest request) {
        Optional<Exchange> exchange;
        if (address.equals(SimulatedBalancer.ADDRESS)) {
            exchange = balancer.connection().map(connection -> new Exchange(request, connection.node(), connection));
        } else if (balancer.hints() == SimulatedBalancer.Hints.DROPPED) {
            CompletableFuture<ClientResponse> late = new CompletableFuture<>();
            schedule(
                    CONNECTION_TIMEOUT_NANOS / 2, () -> late.complete(new ClientResponse.Unavailable("no connection")));
            return late;
        } else {
            exchange = cluster.get().nodes().stream()
                    .filter(node -> balancer.hints() == SimulatedBalancer.Hints.REACHABLE
                            && !node.isDown()
                            && node.clientAddress().equals(address))
                    .findFirst()
                    .map(node -> new Exchange(request, node, balancer.directTo(node)));
        }
        exchange.ifPresent(Exchange::begin);
        return exchange.map(begun -> begun.answer)
                .orElseGet(
                        () -> CompletableFuture.completedFuture(new ClientResponse.Unavailable("connection refused")));
    }

    /** The connection to one server. */
    private final class Link implements RaftService {
        private final String address;

        Link(String address) {
            this.address = address;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            Optional<SimulatedNode> found = target(request);
            return found.isPresent()
                    ? submit(request, found.get())
                    : CompletableFuture.completedFuture(
                            new ClientResponse.Unavailable("no server listens at " + address));
        }

        /** The server for a request. Some linearizable reads go to any server, which then asks the leader. */
        private Optional<SimulatedNode> target(ClientRequest request) {
            List<SimulatedNode> nodes = cluster.get().nodes();
            boolean anyServes = request instanceof ClientRequest.Read read
                    && (read.consistency() == ReadConsistency.LINEARIZABLE
                            || read.consistency() == ReadConsistency.LEASE);
            if (anyServes && random.nextInt(ONE_STRONG_READ_ANYWHERE_OF) == 0) {
                return Optional.of(nodes.get(random.nextInt(nodes.size())));
            }
            for (SimulatedNode each : nodes) {
                if (each.clientAddress().equals(address)) {
                    return Optional.of(each);
                }
            }
            return Optional.empty();
        }

        private CompletableFuture<ClientResponse> submit(ClientRequest request, SimulatedNode node) {
            Exchange exchange = new Exchange(request, node, node::submit);
            exchange.begin();
            return exchange.answer;
        }
    }

    /** A request on its way to a server, and its answers on their way back. */
    private final class Exchange {
        private final CompletableFuture<ClientResponse> answer = new CompletableFuture<>();
        private final AnswerOrder<ClientResponse> order = new AnswerOrder<>(this::arrived);
        private final ClientRequest request;
        private final SimulatedNode node;
        private final RaftService server;
        private Alarm givesUp;

        /** @param server gets the request on the node */
        Exchange(ClientRequest request, SimulatedNode node, RaftService server) {
            this.server = server;
            this.request = request;
            this.node = node;
        }

        void begin() {
            byte[] bytes = ClientFrames.encode(request);
            awaitAnswer();
            cluster.get().network().sendRequest(endpoint, node.index(), () -> {
                CompletableFuture<?> unused =
                        server.submit(watched(ClientFrames.request(bytes))).thenAccept(this::reply);
            });
        }

        private void awaitAnswer() {
            givesUp = schedule(
                    CONNECTION_TIMEOUT_NANOS + ClientFrames.patienceNanos(request),
                    () -> answer.complete(new ClientResponse.Unknown("no answer")));
        }

        /** The request as the server has it: its answers go over the network. */
        private ClientRequest watched(ClientRequest received) {
            if (!(request instanceof ClientRequest.Read read && read.isWatched())) {
                return received;
            }
            Watcher atServer = new Watcher() {
                @Override
                public boolean take(ClientResponse.Answer next) {
                    // The server notices a closed connection.
                    boolean isOpen = !gone && !answer.isDone();
                    if (isOpen) {
                        reply(next);
                    }
                    return isOpen;
                }
            };
            read.watcher().whenEnded(() -> {
                answer.complete(new ClientResponse.ReadTimedOut());
                cluster.get().network().sendRequest(endpoint, node.index(), atServer::end);
            });
            return ((ClientRequest.Read) received).watchedBy(atServer);
        }

        private void reply(ClientResponse response) {
            byte[] bytes = ClientFrames.encode(response);
            long number = order.next();
            cluster.get()
                    .network()
                    .sendRequest(
                            node.index(),
                            endpoint,
                            () -> whenAwake(() -> order.arrived(number, ClientFrames.response(bytes))));
        }

        private void arrived(ClientResponse response) {
            givesUp.cancel();
            if (answer.isDone()) {
                return;
            }
            if (!(response instanceof ClientResponse.Answer next && next.hasMore())) {
                answer.complete(response);
            } else if (((ClientRequest.Read) request).watcher().take(next)) {
                awaitAnswer();
            } else {
                answer.complete(new ClientResponse.ReadTimedOut());
            }
        }
    }

    /** The time of this process for code that needs it apart from a client. */
    public Timer timer() {
        return new ClientTimer();
    }

    private final class ClientTimer implements Timer {
        private boolean closed;

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return scheduleUnless(() -> closed, delayNanos, task);
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** The time and the threads of a session. */
    private final class VirtualThreads implements SessionRuntime {
        private final VirtualLane callbacks = new VirtualLane();
        private final VirtualLane events = new VirtualLane();
        private boolean ended;

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public long elapsedNanos(long earlierNanos, long laterNanos) {
            return clock.elapsedNanos(earlierNanos, laterNanos);
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return scheduleUnless(() -> ended, delayNanos + delays.nextNanos(), task);
        }

        @Override
        public Executor callbacks() {
            return callbacks;
        }

        @Override
        public Executor events() {
            return events;
        }

        @Override
        public WatchExecutor watchExecutor(String watched) {
            return new VirtualLane();
        }

        @Override
        public byte[] nonce(int bytes) {
            byte[] nonce = new byte[bytes];
            for (int i = 0; i < bytes; i++) {
                nonce[i] = (byte) random.nextInt();
            }
            return nonce;
        }

        @Override
        public void begin(long session) {
            witness(session);
            note(() -> "has session " + session);
        }

        @Override
        public void end() {
            ended = true;
        }

        @Override
        public void awaitEnd() {
            // There are no threads to wait for.
        }
    }

    /** A simulated thread that runs tasks one after another. */
    private final class VirtualLane implements SessionRuntime.WatchExecutor {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private boolean closed;

        @Override
        public void execute(Runnable task) {
            if (closed) {
                return;
            }
            tasks.add(task);
            if (tasks.size() == 1) {
                next();
            }
        }

        private void next() {
            world.after(
                    delays.nextNanos(),
                    () -> whenAwake(() -> {
                        tasks.peek().run();
                        tasks.poll();
                        if (!tasks.isEmpty()) {
                            next();
                        }
                    }));
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
