package io.balsa.simulation.internal.scenarios;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.SimulatedClient;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.cluster.SimulatedPath;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** A healthy new cluster, and a session whose {@link SimulatedPath} to it drops connections or is slow. The session must not suffer. */
public final class FaultyPaths {
    private static final long MILLI = 1_000_000;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ATTEMPT_TIMEOUT = REQUEST_TIMEOUT.dividedBy(2);
    private static final long FAST_BYTES_PER_SECOND = 100_000_000;
    private static final int DROPS = 4;

    /** What a watch may need to ask again and get its answer, once it has a connection. */
    private static final long RESUME_NANOS = 500 * MILLI;

    private final World world;
    private final Duration progressBound;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final Duration ttl;
    private long watchedRevision;

    /** @param progressBound how long a healthy cluster may take until it serves its clients */
    public FaultyPaths(World world, Duration progressBound) {
        this.world = world;
        this.progressBound = progressBound;
        this.random = world.random("faulty paths");
        SimulationOptions options = SimulationOptions.builder()
                .faults(EnumSet.of(Fault.DRIFT))
                .nodes(3)
                .build();
        this.cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(0));
        this.ttl = Duration.ofMillis(random.nextLong(3_000, 15_000));
        cluster.nodes().forEach(SimulatedNode::start);
    }

    /** Drops the connections of an idle or busy session, which has a watch. */
    public void dropConnections() {
        SimulatedClient other = new SimulatedClient(() -> cluster, 1, "writer");
        Session writer = open(other, other.connect());
        SimulatedClient process = new SimulatedClient(() -> cluster, 0, "dropped");
        SimulatedPath path = pathOf(process, FAST_BYTES_PER_SECOND);
        Session session = open(process, clientOver(path, process));
        session.keyValues().watch(KeyRange.ofKey("watched"), changes -> watchedRevision = changes.revision());
        for (int drop = 0; drop < DROPS; drop++) {
            world.runUntil(world.nowNanos() + random.nextLong(500 * MILLI, ttl.toNanos() / 2));
            List<CompletableFuture<?>> puts = start(random.nextInt(3) * random.nextInt(8), i -> session.keyValues()
                    .putAsync("k" + i, new byte[100]));
            world.runUntil(world.nowNanos() + random.nextLong(20 * MILLI));
            process.note(() -> "loses its connections");
            path.dropConnections();
            long deadlineNanos = world.nowNanos() + ttl.toNanos() / 3 + RESUME_NANOS;
            long revision = await(writer.keyValues().putAsync("watched", new byte[drop]), "a put of another client");
            world.run(deadlineNanos, () -> watchedRevision >= revision);
            require(watchedRevision >= revision, "dead-connection", "a watch is still silent after a third of the TTL");
            puts.forEach(put -> await(put, "dead-connection", "a put"));
        }
        requireAlive(session, "dead-connection");
    }

    /** Writes and reads more than the link carries within the TTL. */
    public void transferSlowly() {
        long bytesPerSecond = random.nextLong(100_000, 200_000);
        int valueBytes = random.nextInt(20_000, 500_000);
        int count = (int) (bytesPerSecond * (ttl.toSeconds() + 2) / valueBytes) + 1;
        SimulatedClient process = new SimulatedClient(() -> cluster, 0, "slow");
        SimulatedPath path = pathOf(process, bytesPerSecond);
        Session session = open(process, clientOver(path, process));
        process.note(() -> "moves " + count + " values of " + valueBytes + " bytes at " + bytesPerSecond + " B/s");
        start(count, i -> session.keyValues().putAsync("k" + i % 2, new byte[valueBytes]))
                .forEach(put -> await(put, "slow-link", "a put"));
        start(count, i -> session.keyValues().getAsync("k0", ReadConsistency.LINEARIZABLE))
                .forEach(get -> await(get, "slow-link", "a read"));
        requireAlive(session, "slow-link");
        long needed = 2L * count * valueBytes;
        require(
                path.carriedBytes() < needed + Math.max(valueBytes / 2, needed / 50),
                "slow-link",
                "the link carried " + path.carriedBytes() + " bytes for " + needed + " bytes of values");
    }

    private SimulatedPath pathOf(SimulatedClient process, long bytesPerSecond) {
        return new SimulatedPath(world, process.timer(), random.nextLong(MILLI / 10, 15 * MILLI), bytesPerSecond);
    }

    /** A client that knows all servers, or only the leader. */
    private RaftClient clientOver(SimulatedPath path, SimulatedClient process) {
        world.demand(progressBound, () -> leader().isPresent(), "no leader is elected");
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(REQUEST_TIMEOUT.toMillis())
                .forSessionTtlMillis(ttl.toMillis());
        return new RaftClientBuilder()
                .connector(address -> path.linkTo(
                        cluster.nodes().stream()
                                .filter(node -> node.clientAddress().equals(address))
                                .findFirst()
                                .orElseThrow(),
                        limits))
                .timer(process.timer())
                .addresses(
                        random.nextBoolean()
                                ? cluster.clientAddresses()
                                : List.of(leader().orElseThrow().clientAddress()))
                .executor(Runnable::run)
                .attemptTimeout(ATTEMPT_TIMEOUT)
                .seed(random.nextLong())
                .build();
    }

    private Optional<SimulatedNode> leader() {
        return cluster.nodes().stream()
                .filter(node -> node.status()
                        .filter(status -> status.role() == Role.LEADER)
                        .isPresent())
                .findFirst();
    }

    private Session open(SimulatedClient process, RaftClient client) {
        SessionOptions options = SessionOptions.builder()
                .ttl(ttl)
                .requestTimeout(REQUEST_TIMEOUT)
                .openTimeout(progressBound)
                .clientName(process.name())
                .build();
        return await(Session.overAsync(client, options, client::close, process.sessionRuntime()), "opening a session");
    }

    private static List<CompletableFuture<?>> start(int count, IntFunction<CompletableFuture<?>> call) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(call.apply(i));
        }
        return calls;
    }

    private <T> T await(CompletableFuture<T> call, String what) {
        return await(call, "liveness", what);
    }

    private <T> T await(CompletableFuture<T> call, String invariant, String what) {
        world.demand(progressBound.plus(ttl), call::isDone, what + " does not end");
        Throwable failure = call.handle((result, cause) -> cause).join();
        require(failure == null, invariant, what + " fails: " + failure);
        return call.join();
    }

    private void requireAlive(Session session, String invariant) {
        require(session.state() != SessionState.LOST, invariant, "the session is lost");
    }

    private void require(boolean condition, String invariant, String otherwise) {
        if (!condition) {
            throw world.fail(invariant, otherwise + " (the TTL is " + ttl.toMillis() + " ms)");
        }
    }
}
