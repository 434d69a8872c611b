package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a change of leader costs a writer, in virtual time and with the same delay on every link. Connections take no time to open. */
@Tag("slow")
@Tag("background")
class SimulatedLeaderChangeTest {
    private static final int VOTERS = 3;

    enum Product {
        GROUP,
        COORDINATION
    }

    /** Where a client runs. */
    enum Site {
        LEADER,
        SUCCESSOR,
        FOLLOWER,
        REMOTE
    }

    enum Departure {
        /** The leader's connections close. */
        KILL,
        /** They stay open. */
        PAUSE,
        /** It hands over first. */
        CLOSE
    }

    private final List<Writer> writers = new ArrayList<>();

    @SuppressWarnings("UndefinedEquals") // Futures are equal only to themselves.
    private final Set<CompletableFuture<ClientResponse>> atLeader = new LinkedHashSet<>();

    private World world;
    private Cluster cluster;
    private Product product;
    private long roundTripNanos;
    private SimulatedNode leader;
    private boolean areServersOld;
    private int sentCommands;

    /**
     * The time counts from the request for the transfer, whose first round trip gathers reports while commands go on. A session of the
     * coordination service has at most 512 commands in flight, so its backlog takes three windows.
     */
    @ParameterizedTest(name = "{0} on {1}: {2}")
    @CsvSource({
        "GROUP, LEADER, 6.1",
        "GROUP, SUCCESSOR, 5.6",
        "GROUP, FOLLOWER, 6.1",
        "GROUP, REMOTE, 6.6",
        "COORDINATION, REMOTE, 10.7"
    })
    void theBacklogOfATransferIsGoneAfterAFewRoundTrips(Product product, Site site, double roundTrips) {
        start(product, 1, 100);
        Writer writer = new Writer(site);
        writer.writeEvery(MILLI);
        pass(300);
        long askedNanos = world.nowNanos();
        CompletableFuture<?> unused = transfer();
        pass(1_400);

        assertThat((double) (writer.lastLateNanos(askedNanos) - askedNanos) / roundTripNanos)
                .isLessThanOrEqualTo(roundTrips);
        writer.requireOrder();
    }

    /** The share counts from the election. It includes the way of the news, and the command's own round trips. */
    @ParameterizedTest(name = "{2} with {0} on {1}: {3}")
    @CsvSource({
        "GROUP, FOLLOWER, KILL, 4",
        "GROUP, REMOTE, KILL, 4",
        "GROUP, FOLLOWER, CLOSE, 3",
        "GROUP, REMOTE, CLOSE, 5",
        "GROUP, FOLLOWER, PAUSE, 5",
        "GROUP, REMOTE, PAUSE, 5",
        "COORDINATION, REMOTE, KILL, 4"
    })
    void aWriterResumesAFewRoundTripsAfterTheElection(
            Product product, Site site, Departure departure, double roundTrips) {
        for (int seed = 1; seed <= 2; seed++) {
            double share = shareOfClient(product, site, departure, seed);
            assertThat(share).as("seed %d", seed).isLessThanOrEqualTo(roundTrips);
        }
    }

    @Test
    void timersFindTheLeaderAmongServersOfAnEarlierVersion() {
        areServersOld = true;
        assertThat(shareOfClient(Product.GROUP, Site.REMOTE, Departure.KILL, 1) * roundTripNanos)
                .isLessThan(300 * MILLI);
    }

    @Test
    void duringAnElectionOnlyTheFirstCommandOfEachClientRetries() {
        start(Product.GROUP, 1, 10);
        for (int i = 0; i < 10; i++) {
            new Writer(Site.REMOTE);
        }
        depart(Departure.KILL);
        sentCommands = 0;
        for (Writer writer : writers) {
            for (int i = 0; i < 100; i++) {
                writer.write();
            }
        }
        pass(1_500);

        writers.forEach(Writer::requireOrder);
        assertThat(writers).allSatisfy(writer -> assertThat(writer.responses).hasSize(100));
        // Each command goes to the dead leader and to the new one. The first one has the time for a few dozen attempts.
        assertThat(sentCommands).isLessThan(10 * (2 * 100 + 40));
    }

    /** In round trips. */
    private double shareOfClient(Product newProduct, Site site, Departure departure, int seed) {
        start(newProduct, seed, 10);
        Writer writer = new Writer(site);
        writer.writeEvery(10 * MILLI);
        pass(100 + 50 * seed);
        depart(departure);
        world.demand(Duration.ofSeconds(5), () -> others().stream().anyMatch(this::leads), "no election");
        long electedNanos = world.nowNanos();
        int before = writer.responses.size();
        world.demand(Duration.ofSeconds(5), () -> writer.responses.size() > before, "no response");
        writer.requireOrder();
        return (double) (world.nowNanos() - electedNanos) / roundTripNanos;
    }

    private void start(Product newProduct, long seed, long roundTripMillis) {
        product = newProduct;
        roundTripNanos = roundTripMillis * MILLI;
        world = new World(seed, new Trace(0, Optional.empty()));
        SimulationOptions.Builder options = SimulationOptions.builder();
        if (product == Product.GROUP) {
            options.stateMachine(CounterWithSessions::new);
        }
        cluster = new Cluster(
                world,
                options.build(),
                new FaultPlan(
                        VOTERS,
                        0,
                        1,
                        Set.of(),
                        roundTripNanos / 2,
                        0,
                        0,
                        MILLI,
                        0,
                        0,
                        MILLI / 10,
                        100_000,
                        10,
                        1 << 20,
                        false));
        cluster.network().removeJitter();
        cluster.nodes().forEach(SimulatedNode::start);
        pass(2_500);
        leader = cluster.nodes().stream().filter(this::leads).findFirst().orElseThrow();
    }

    private boolean leads(SimulatedNode node) {
        return node.status().filter(status -> status.role() == Role.LEADER).isPresent();
    }

    /** The first one is the target of a transfer. */
    private List<SimulatedNode> others() {
        return cluster.nodes().stream().filter(node -> node != leader).toList();
    }

    private CompletableFuture<ClientResponse> transfer() {
        return leader.submit(
                new ClientRequest.TransferLeadership(Optional.of(others().get(0).id())));
    }

    private void depart(Departure departure) {
        switch (departure) {
            case KILL -> {
                leader.kill();
                List.copyOf(atLeader).forEach(response -> reply(response, new ClientResponse.Unknown("reset")));
            }
            case PAUSE -> leader.pause(10_000 * MILLI);
            case CLOSE -> {
                CompletableFuture<?> unused = transfer().thenRun(() -> world.after(0, () -> depart(Departure.KILL)));
            }
        }
    }

    private void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    private CompletableFuture<ClientResponse> submit(SimulatedNode node, ClientRequest request) {
        if (node.isDown()) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable("connection refused"));
        }
        return areServersOld && NextLeader.isRequest(request)
                ? CompletableFuture.completedFuture(new ClientResponse.Invalid("this node has no such part"))
                : node.submit(request);
    }

    private RaftService linkTo(String address) {
        SimulatedNode node = cluster.nodes().stream()
                .filter(each -> each.clientAddress().equals(address))
                .findFirst()
                .orElseThrow();
        return request -> {
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            sentCommands += request instanceof ClientRequest.Propose ? 1 : 0;
            world.after(roundTripNanos / 2, () -> {
                if (node == leader) {
                    atLeader.add(response);
                }
                CompletableFuture<?> unused = submit(node, request).thenAccept(served -> reply(response, served));
            });
            return response;
        };
    }

    @SuppressWarnings("ReferenceEquality")
    private void reply(CompletableFuture<ClientResponse> response, ClientResponse served) {
        atLeader.removeIf(waiting -> waiting == response);
        world.after(roundTripNanos / 2, () -> response.complete(served));
    }

    /** @param position of the command in the order of all commands that were applied */
    private record Response(int call, long position, long calledNanos, long nanos) {}

    /** A client that does not wait for its responses. */
    private final class Writer {
        private final List<Response> responses = new ArrayList<>();
        private final List<Throwable> failures = new ArrayList<>();
        private final Supplier<CompletableFuture<Long>> command;
        private int calls;

        Writer(Site site) {
            SimulatedClient process = new SimulatedClient(() -> cluster, 0, "writer" + writers.size());
            RaftClientBuilder builder = new RaftClientBuilder()
                    .connector(SimulatedLeaderChangeTest.this::linkTo)
                    .timer(process.timer())
                    .executor(Runnable::run)
                    .seed(process.random().nextLong());
            if (site == Site.REMOTE) {
                builder.addresses(cluster.clientAddresses());
            } else {
                SimulatedNode own = site == Site.LEADER ? leader : others().get(site == Site.SUCCESSOR ? 0 : 1);
                builder.service(own.clientAddress(), request -> submit(own, request));
            }
            command = product == Product.GROUP ? proposer(builder.build()) : session(builder.build(), process);
            CompletableFuture<Long> first = command.get();
            world.demand(Duration.ofSeconds(5), first::isDone, "no first response");
            writers.add(this);
        }

        private Supplier<CompletableFuture<Long>> proposer(RaftClient client) {
            GroupProposer proposer = new GroupProposer(client, Optional.empty(), index -> {});
            return () -> proposer.propose(new byte[1], 10_000 * MILLI)
                    .thenApply(count -> ByteBuffer.wrap(count).getLong());
        }

        private Supplier<CompletableFuture<Long>> session(RaftClient client, SimulatedClient process) {
            CompletableFuture<Session> session = Session.overAsync(
                    client, SessionOptions.builder().build(), client::close, process.sessionRuntime());
            world.demand(Duration.ofSeconds(5), session::isDone, "no session");
            return () -> session.join().keyValues().putAsync("key", new byte[1]);
        }

        void write() {
            int call = calls++;
            long calledNanos = world.nowNanos();
            CompletableFuture<?> unused = command.get()
                    .thenAccept(position -> responses.add(new Response(call, position, calledNanos, world.nowNanos())))
                    .exceptionally(failure -> {
                        failures.add(failure);
                        return null;
                    });
        }

        void writeEvery(long intervalNanos) {
            write();
            world.after(intervalNanos, () -> writeEvery(intervalNanos));
        }

        /** The time of the last response that took longer than the two round trips of a remote command. */
        long lastLateNanos(long sinceNanos) {
            assertThat(responses.get(responses.size() - 1).nanos).isGreaterThan(world.nowNanos() - roundTripNanos);
            return responses.stream()
                    .filter(response -> response.nanos - response.calledNanos > 2.2 * roundTripNanos)
                    .mapToLong(Response::nanos)
                    .max()
                    .orElse(sinceNanos);
        }

        void requireOrder() {
            assertThat(failures).isEmpty();
            assertThat(responses.stream()
                            .sorted(Comparator.comparingInt(Response::call))
                            .map(Response::position)
                            .toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    private static final class CounterWithSessions extends CounterMachine {
        private final GroupSessions sessions = new GroupSessions();

        @Override
        public byte[] apply(LogEntry entry) {
            GroupSessions.Step step = sessions.take(entry);
            return sessions.respond(step, super.apply(step.entry()));
        }

        /** The echo says that the group has sessions. */
        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(query);
        }
    }
}
