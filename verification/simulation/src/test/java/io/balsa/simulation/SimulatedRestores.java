package io.balsa.simulation;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One backup is restored on three machines, which an operator then adds to each other amid crashes, partitions and lost messages. For even
 * seeds, the first group has grown by two empty machines before. For odd ones, the restores are only a millisecond apart.
 */
public final class SimulatedRestores {
    private static final long MILLI = 1_000_000;
    private static final long BEGIN_MICROS = 1_766_217_600_000_000L;
    private static final Duration BOUND = Duration.ofSeconds(20);
    private static final List<NodeId> IDS =
            Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeId::of).toList();
    private static final int RESTORES = 3;
    private static final int STEPS = 60;

    private final World world;
    private final SplittableRandom random;
    private final Map<NodeId, Machine> machines = new TreeMap<>();
    private final boolean grows;

    /** Until the faults begin, each later machine reaches the first one. */
    private boolean hasFaults;

    private SimulatedRestores(World world, boolean grows) {
        this.world = world;
        this.random = world.random("restores");
        this.grows = grows;
    }

    public static SimulationResult run(long seed) {
        World world = new World(seed, new Trace(0, Optional.empty()));
        try {
            new SimulatedRestores(world, seed % 2 == 0).play();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                0,
                0,
                0,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play() {
        long distanceMicros = (grows ? 1_000_000L : 1_000L) * (random.nextBoolean() ? 1 : -1);
        Machine first = restore(IDS.get(0), BEGIN_MICROS);
        world.demand(BOUND, first::leads, "a restored server does not serve without its peers");
        if (grows) {
            IDS.subList(RESTORES, IDS.size()).forEach(id -> grow(first, id));
        }
        for (int i = 1; i < RESTORES; i++) {
            restore(IDS.get(i), BEGIN_MICROS + i * distanceMicros);
            world.runUntil(world.nowNanos() + random.nextLong(3_000 * MILLI));
        }

        hasFaults = true;
        for (int step = 0; step < STEPS; step++) {
            Machine machine = any();
            switch (random.nextInt(5)) {
                case 0 -> machine.start();
                case 1 -> machine.isCut = !machine.isCut;
                case 2 -> machine.change(new MembershipChange.Promote(any().id));
                default -> machine.change(new MembershipChange.AddLearner(any().id, ""));
            }
            world.runUntil(world.nowNanos() + random.nextLong(1_500 * MILLI));
        }
        machines.values().forEach(machine -> machine.isCut = false);
        world.demand(
                BOUND,
                () -> machines.values().stream()
                        .filter(machine -> machine.process.node.exclusion().isEmpty())
                        .allMatch(machine -> grows && machine.generation == first.generation),
                "a rival keeps serving");
        world.demand(
                BOUND,
                () -> !grows
                        || machines.values().stream()
                                .anyMatch(machine -> machine.leads() && machine.generation == first.generation),
                "rivals stop a group that has grown");
    }

    private Machine any() {
        return machines.get(IDS.get(random.nextInt(machines.size())));
    }

    private void grow(Machine first, NodeId id) {
        new Machine(id, first.generation).start();
        for (MembershipChange change :
                List.of(new MembershipChange.AddLearner(id, ""), new MembershipChange.Promote(id))) {
            world.runUntil(world.nowNanos() + 3_000 * MILLI);
            first.change(change);
        }
        world.demand(BOUND, () -> first.process.node.members().isVoter(id), "an empty server does not join");
    }

    private Machine restore(NodeId id, long nowMicros) {
        Configuration alone = Configuration.of(List.of(id));
        SnapshotMetadata first = FormerState.beginning(new SnapshotMetadata(9, 2, 0, alone), alone, nowMicros, 0);
        Machine machine = new Machine(id, first.index());
        CounterMachine state = new CounterMachine();
        state.apply(new LogEntry(first.index(), first.term(), EntryType.NO_OP, 0, new byte[0]));
        try (SnapshotStorage.Writing writing = machine.snapshots.write(first);
                StateMachine.Snapshot cut = state.cutSnapshot()) {
            cut.writeTo(writing.output());
            writing.publish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        machine.votes.save(new HardState(first.term(), Optional.empty()));
        machine.start();
        return machine;
    }

    private final class Machine {
        final NodeId id;

        /** The index after which its history begins. */
        final long generation;

        final MemoryLogStorage log = new MemoryLogStorage();
        final MemoryHardStateStorage votes = new MemoryHardStateStorage();
        final MemorySnapshotStorage snapshots = new MemorySnapshotStorage();
        final SimulatedClock clock = new SimulatedClock(world, 1, random.nextLong(1L << 50));
        Server process;
        boolean isCut;

        Machine(NodeId id, long generation) {
            this.id = id;
            this.generation = generation;
        }

        /** Crashes the running process, if there is one. */
        void start() {
            machines.put(id, this);
            Server server = new Server(this);
            process = server;
            server.node = RaftNode.builder(id)
                    .initialConfiguration(IDS.indexOf(id) < RESTORES ? Configuration.of(IDS) : Configuration.EMPTY)
                    .log(log)
                    .hardState(votes)
                    .snapshots(snapshots)
                    .transport(server)
                    .stateMachine(new CounterMachine())
                    .clock(clock)
                    .options(RaftOptions.builder().seed(random.nextLong()).build())
                    .daemon(true)
                    .dutyRunner(duty -> new VirtualDuty(world, server, duty, random.split()))
                    .executor(task -> world.after(1, task))
                    .build();
            CompletableFuture<?> unused = server.node.halted().exceptionally(cause -> {
                throw world.fail("halt", id + " halts: " + cause, cause);
            });
            server.node.start();
        }

        boolean leads() {
            return process.node.status().role() == Role.LEADER;
        }

        void change(MembershipChange change) {
            CompletableFuture<?> unused = process.node.submit(new ClientRequest.ChangeMembership(change));
        }
    }

    /** One process, from its start to its crash. */
    private final class Server implements Transport, VirtualDuty.Host {
        private final Machine machine;
        private RaftNode node;
        private Receiver receiver;

        Server(Machine machine) {
            this.machine = machine;
        }

        @Override
        public void ran(String duty) {
            node.status().leader().ifPresent(leader -> {
                if (machines.get(leader.id()).generation != machine.generation) {
                    throw world.fail(
                            "generations", machine.id + " follows " + leader.id() + ", which has another history");
                } else if (!hasFaults && machine.generation != BEGIN_MICROS) {
                    throw world.fail("generations", machine.id + " leads beside a rival that it can reach");
                }
            });
        }

        private void carry(NodeId to, Consumer<Receiver> arrival) {
            Machine there = machines.get(to);
            if (there != null && !there.isCut && !machine.isCut && !(hasFaults && random.nextInt(10) == 0)) {
                world.after(random.nextLong(1, 20 * MILLI), () -> arrival.accept(there.process.receiver));
            }
        }

        @Override
        public void start(Receiver started) {
            receiver = started;
        }

        @Override
        public void send(Message message) {
            carry(message.to(), there -> there.onMessage(message));
        }

        @Override
        public boolean sendReport(NodeId to, byte[] report) {
            carry(to, there -> there.onReport(machine.id, report));
            return true;
        }

        @Override
        public void close() {
            // Processes only crash.
        }

        @Override
        public boolean isGone() {
            return machine.process != this;
        }

        @Override
        public long pausedUntilNanos() {
            return 0;
        }

        @Override
        public SimulatedClock clock() {
            return machine.clock;
        }

        @Override
        public long latencyNanos(String duty, SplittableRandom dutyRandom) {
            return dutyRandom.nextLong(1_000, MILLI);
        }
    }
}
