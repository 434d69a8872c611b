package io.balsa.simulation.internal.scenarios;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.Gates;
import io.balsa.simulation.internal.cluster.SimulatedClient;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Bootstraps a cluster again and again at the same addresses, without its data, while clients stay connected. Each generation gets a new client
 * first, which does what its predecessors did, so sessions, tokens and revisions repeat. None of them may be valid in another generation.
 */
public final class LostData {
    private static final long MILLI = 1_000_000;
    private static final int GENERATIONS = 3;
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int MAX_PAUSE_MILLIS = 200;

    /** After this time, no response of a stopped server is on its way. */
    private static final long LAST_RESPONSES_NANOS = 500 * MILLI;

    private static final long IDLE_NANOS = 4_000 * MILLI;

    private final World world;
    private final Duration progressBound;
    private final SplittableRandom generationIds;
    private final List<Client> clients = new ArrayList<>();
    private Cluster cluster;
    private int generation;

    /** @param progressBound how long a healthy cluster may take until it serves its clients */
    public LostData(World world, Duration progressBound) {
        this.world = world;
        this.progressBound = progressBound;
        this.generationIds = world.random("generation ids");
    }

    public void play() {
        SimulationOptions options =
                SimulationOptions.builder().faults(Set.of()).nodes(3).build();
        FaultPlan plan = FaultPlan.draw(world.random("plan"), options).forScenario(0);
        for (generation = 1; generation <= GENERATIONS; generation++) {
            cluster = new Cluster(world, options, plan);
            cluster.useGates(new Gates(world, generationIds));
            cluster.nodes().forEach(SimulatedNode::start);
            world.demand(
                    progressBound, () -> cluster.ledger().committedEntries() > 0, "a new cluster elects no leader");
            clients.forEach(client -> client.process.pause(IDLE_NANOS));
            clients.add(new Client(new SimulatedClient(() -> cluster, generation % plan.clients(), "d" + generation)));
            world.demand(
                    progressBound,
                    () -> clients.stream().allMatch(Client::hasCaughtUp),
                    "a client does not go on in the next generation of its cluster");

            cluster.nodes().forEach(SimulatedNode::kill);
            world.runUntil(world.nowNanos() + LAST_RESPONSES_NANOS);
        }
        clients.forEach(client -> client.process.end());
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            // An exception would only fail a future. The run ends after this event.
            InvariantBroken unused = world.fail("generations", problem);
        }
    }

    /** Holds a lock, renews it, writes keys, and mirrors the keys of all clients through a watch without a session. */
    private final class Client {
        private final SimulatedClient process;
        private final Set<Integer> mirroredGenerations = new TreeSet<>();
        private Session session;
        private LockGrant held;
        private int heldIn;
        private int writtenIn;
        private int writes;

        Client(SimulatedClient process) {
            this.process = process;
            SessionOptions options = SessionOptions.builder()
                    .ttl(LONG)
                    .requestTimeout(Duration.ofSeconds(1))
                    .clientName(process.name())
                    .build();
            open(options);
            KeyWatch unused = StateClient.over(process.connect(), options, process.sessionRuntime())
                    .keyValues()
                    .watch(KeyRange.of(""), this::mirror);
        }

        boolean hasCaughtUp() {
            return writtenIn == generation && mirroredGenerations.contains(generation);
        }

        private void open(SessionOptions options) {
            RaftClient client = process.connect();
            CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                    .whenComplete((opened, failure) -> {
                        session = opened;
                        later(failure == null ? this::useLock : () -> open(options));
                    });
        }

        private void mirror(KeyChanges changes) {
            if (changes.areAllKeys()) {
                mirroredGenerations.clear();
            }
            if (!changes.changes().isEmpty()) {
                mirroredGenerations.add(generation);
            }
            require(
                    mirroredGenerations.size() <= 1,
                    process.name() + " mirrors the keys of generations " + mirroredGenerations);
        }

        private void useLock() {
            if (held == null) {
                then(session.locks().acquireAsync("shared", LONG, Duration.ZERO), this::write, grant -> {
                    held = grant.orElse(null);
                    heldIn = generation;
                });
            } else {
                then(
                        session.locks().renewAsync(held.id(), LONG),
                        this::write,
                        renewed -> require(
                                renewed.isEmpty() || heldIn == generation,
                                process.name() + " has renewed " + held.id() + " of generation " + heldIn
                                        + " in generation " + generation));
            }
        }

        private void write() {
            String key = process.name() + "/" + ++writes;
            then(session.keyValues().putAsync(key, new byte[0]), this::useLock, revision -> {
                require(isInLog(revision, key), "the acknowledged write of " + key + " is not in entry " + revision);
                String owner = commandAt(commandAt(revision).getSession())
                        .getOpenSession()
                        .getClientName();
                require(owner.equals(process.name()), process.name() + " has written in a session of " + owner);
                writtenIn = generation;
            });
        }

        private <T> void then(CompletableFuture<T> response, Runnable next, Consumer<T> check) {
            CompletableFuture<?> unused = response.whenComplete((value, failure) -> {
                if (failure == null) {
                    check.accept(value);
                }
                later(next);
            });
        }

        private void later(Runnable task) {
            process.after(Duration.ofMillis(1 + process.random().nextInt(MAX_PAUSE_MILLIS)), task);
        }
    }

    private boolean isInLog(long index, String key) {
        return commandAt(index).getPut().getKey().equals(key);
    }

    /** An empty command if the current log has none there. */
    private Command commandAt(long index) {
        LogEntry entry = index >= 1 && index <= cluster.ledger().committedEntries()
                ? cluster.ledger().committed(index)
                : null;
        try {
            return Command.parseFrom(
                    entry != null && entry.type() == EntryType.COMMAND ? entry.payload() : new byte[0]);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("only clients of Balsa write to this log", e);
        }
    }
}
