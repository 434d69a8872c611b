package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.server.Forwarder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The network of a client that reaches only one node: a load balancer, which gives each new connection to some node. The addresses in hints
 * refuse connections, drop them, or work for a while. The node's end of a connection is the real {@link Forwarder}.
 */
final class SimulatedBalancer {
    static final String ADDRESS = "balancer:1";

    private static final long MILLI = 1_000_000;
    /** A connection to a node that fails its health check for this long is closed. */
    private static final long UNHEALTHY_NANOS = 1_000 * MILLI;

    /** What happens to a connection to the address in a hint. */
    enum Hints {
        REFUSED,
        DROPPED,
        REACHABLE
    }

    private final Supplier<Cluster> cluster;
    private final World world;
    private final SplittableRandom random;
    private final BooleanSupplier isClientGone;
    private Hints hints;
    private long nextChangeNanos;
    /** Null while there is none. */
    private Connection current;

    SimulatedBalancer(Supplier<Cluster> cluster, String client, BooleanSupplier isClientGone) {
        this.cluster = cluster;
        this.world = cluster.get().world();
        // With the same numbers, each new client of a process would get the same node, also one that is cut off.
        this.random = world.random("balancer " + client + " at " + world.nowNanos());
        this.isClientGone = isClientGone;
    }

    Hints hints() {
        if (world.nowNanos() >= nextChangeNanos) {
            hints = random.nextInt(4) == 0 ? Hints.REACHABLE : random.nextBoolean() ? Hints.REFUSED : Hints.DROPPED;
            nextChangeNanos = world.nowNanos() + random.nextLong(1_000 * MILLI, 10_000 * MILLI);
        }
        return hints;
    }

    /** The client's connection through the balancer; empty while no node is healthy. */
    Optional<Connection> connection() {
        List<SimulatedNode> nodes = cluster.get().nodes();
        if (current != null && isHealthy(current.node)) {
            current.healthyNanos = world.nowNanos();
        }
        if (current == null
                || !nodes.contains(current.node)
                || !current.node.process().equals(Optional.of(current.process))
                || world.nowNanos() - current.healthyNanos > UNHEALTHY_NANOS) {
            List<SimulatedNode> healthy =
                    nodes.stream().filter(SimulatedBalancer::isHealthy).toList();
            current = healthy.isEmpty() ? null : new Connection(healthy.get(random.nextInt(healthy.size())));
        }
        return Optional.ofNullable(current);
    }

    /** A connection to a running node at its own address, which may also get requests to forward. */
    RaftService directTo(SimulatedNode node) {
        return new Connection(node);
    }

    private static boolean isHealthy(SimulatedNode node) {
        return node.leader().isPresent();
    }

    /** The node's end of a connection. */
    final class Connection implements RaftService, Forwarder.Node {
        private final SimulatedNode node;
        private final Executor process;
        private final Forwarder forwarder;
        private long healthyNanos = world.nowNanos();
        /** The response to the request that the forwarder has got last. */
        private CompletableFuture<ClientResponse> toClient;

        Connection(SimulatedNode node) {
            this.node = node;
            this.process = node.process().orElseThrow();
            this.forwarder = new Forwarder(node::submit, this);
        }

        SimulatedNode node() {
            return node;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            process.execute(() -> {
                toClient = response;
                CompletableFuture<?> unused = forwarder.submit(request).thenAccept(response::complete);
            });
            return response;
        }

        @Override
        public Optional<NodeId> otherLeader() {
            return node.leader().map(LeaderHint::id).filter(leader -> !leader.equals(node.id()));
        }

        @Override
        public RaftConnection connect(NodeId leader) {
            return new ToLeader(node.cluster().node(leader));
        }

        @Override
        public void schedule(long delayMillis, Runnable task) {
            if (!isClientGone.getAsBoolean()) {
                world.after(delayMillis * MILLI, () -> process.execute(task));
            }
        }

        /** Meets the same faults as Raft's messages between the two nodes. */
        private final class ToLeader implements RaftConnection {
            private final SimulatedNode leader;
            private final List<CompletableFuture<ClientResponse>> inFlight = new ArrayList<>();

            ToLeader(SimulatedNode leader) {
                this.leader = leader;
            }

            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                node.cluster().nemesis().struck(Fault.ONE_REACHABLE_NODE);
                SimulatedNetwork network = node.cluster().network();
                CompletableFuture<ClientResponse> response = new CompletableFuture<>();
                inFlight.removeIf(CompletableFuture::isDone);
                inFlight.add(response);
                CompletableFuture<ClientResponse> atLeader = new CompletableFuture<>();
                CompletableFuture<?> unusedCheck = atLeader.thenAcceptBoth(toClient, this::check);
                network.sendRequest(node.index(), leader.index(), () -> {
                    CompletableFuture<?> unused = leader.submit(request).thenAccept(answer -> {
                        atLeader.complete(answer);
                        network.sendRequest(
                                leader.index(),
                                node.index(),
                                () -> process.execute(() -> {
                                    response.complete(answer);
                                }));
                    });
                });
                return response;
            }

            private void check(ClientResponse atLeader, ClientResponse atClient) {
                if (atLeader instanceof ClientResponse.Applied
                        && !(atClient instanceof ClientResponse.Applied
                                || atClient instanceof ClientResponse.Unknown)) {
                    throw world.fail(
                            "forwarded-outcome",
                            leader + " applied a command, and " + node + " told its client: " + atClient);
                }
            }

            @Override
            public void close() {
                List.copyOf(inFlight)
                        .forEach(
                                response -> response.complete(new ClientResponse.Unknown("the connection was closed")));
                inFlight.clear();
            }
        }
    }
}
