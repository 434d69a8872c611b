package io.balsa.simulation.internal.scenarios;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.snapshots.StoppedReplay;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.Nemesis;
import io.balsa.simulation.internal.cluster.SimulatedClient;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.machines.SimulatedDisk;
import io.balsa.simulation.internal.machines.SimulatedHardStateStorage;
import io.balsa.simulation.internal.machines.SimulatedLogStorage;
import io.balsa.simulation.internal.machines.SimulatedSnapshotStorage;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Restores a cluster several times from copies of its data directories, also from copies of restored ones, while clients stay connected.
 * Nothing of one cluster may be taken for another's: all numbers that clients get grow from each to the next.
 */
public final class Generations {
    private static final long MILLI = 1_000_000;
    private static final int RESTORATIONS = 3;
    private static final int CLIENTS = 2;
    private static final long LONGEST_MILLIS = 3_000;
    /** After this time, no answer of a stopped server is on its way. */
    private static final long LAST_ANSWERS_NANOS = 500 * MILLI;

    private static final long LOOK_EVERY_NANOS = 100 * MILLI;
    private static final long BEGIN_MICROS = 1_766_217_600_000_000L;

    private static final SimulatedDisk.Faults NO_FAULTS = new SimulatedDisk.Faults() {
        @Override
        public void beforeOperation(String operation) {
            // The operator's machine works.
        }

        @Override
        public void afterOperation(String operation) {
            // The operator's machine works.
        }
    };

    private final World world;
    private final SplittableRandom random;
    private final List<SimulatedDisk> copies = new ArrayList<>();
    private final List<SimulatedClient> processes = new ArrayList<>();
    private Cluster cluster;
    /** The largest number that a former cluster can have given out. */
    private long formerNumbers;

    private long succeeded;

    /** @param first without faults */
    public Generations(Cluster first) {
        this.cluster = first;
        this.world = first.world();
        this.random = world.random("generations");
    }

    public void play() {
        for (int i = 0; i < CLIENTS; i++) {
            SimulatedClient process = new SimulatedClient(() -> cluster, i, "g" + (i + 1));
            processes.add(process);
            new GenerationClient(this, process).begin();
        }
        Nemesis counting = cluster.nemesis();
        serve();
        for (int i = 0; i < RESTORATIONS; i++) {
            copies.add(copyOne());
            serve();
            restore(copies.get(random.nextInt(copies.size())).copy());
            counting.struck(Fault.RESTORED_CLUSTER);
            serve();
        }
        processes.forEach(SimulatedClient::end);
    }

    /** Runs a while, and until a client is served. */
    private void serve() {
        long before = succeeded;
        long deadline = world.nowNanos() + cluster.options().progressBound().toNanos();
        world.runUntil(world.nowNanos() + random.nextLong(LONGEST_MILLIS) * MILLI);
        while (succeeded == before) {
            if (world.nowNanos() >= deadline) {
                throw world.fail("liveness", "a restored cluster without faults serves no client");
            }
            world.runUntil(world.nowNanos() + LOOK_EVERY_NANOS);
        }
    }

    private SimulatedDisk copyOne() {
        List<SimulatedNode> members = cluster.ledger().configuration().voters().stream()
                .map(cluster::node)
                .filter(node -> !node.isRuined())
                .toList();
        SimulatedNode node = members.get(random.nextInt(members.size()));
        node.kill();
        SimulatedDisk copy = node.copyDirectory().disk();
        node.start();
        return copy;
    }

    private void restore(SimulatedDisk copy) {
        cluster.nodes().forEach(SimulatedNode::kill);
        world.runUntil(world.nowNanos() + LAST_ANSWERS_NANOS);
        formerNumbers = Math.max(formerNumbers, cluster.ledger().committedEntries());

        CoordinationStateMachine machine = new CoordinationStateMachine();
        SnapshotMetadata last = StoppedReplay.replay(
                        snapshotsOf(copy),
                        new SimulatedLogStorage(copy, NO_FAULTS, entries -> {}),
                        machine,
                        Configuration.of(cluster.firstVoters()))
                .orElseThrow();
        Configuration members = last.configuration();
        NodeId first = members.voters().get(random.nextInt(members.voters().size()));
        SnapshotMetadata begins = FormerState.beginning(
                last,
                members,
                BEGIN_MICROS + world.nowNanos() / 1_000,
                world.random("first index").nextLong());
        SnapshotMetadata waits = FormerState.waiting(last, members, first);
        cluster = new Cluster(cluster, begins);
        for (SimulatedNode node : cluster.nodes()) {
            if (node.id().equals(first)) {
                fill(node.disk(), begins, output -> writeState(machine, begins, output));
            } else {
                fill(node.disk(), waits, output -> FormerState.writeEmpty(waits, output));
            }
            world.after(random.nextLong(LONGEST_MILLIS) * MILLI, node::start);
        }
        cluster.nemesis()
                .note("restored from entry " + last.index() + ", begins with " + begins.index() + " on " + first);
    }

    private static SnapshotStorage snapshotsOf(SimulatedDisk disk) {
        return new SimulatedSnapshotStorage(disk.snapshots(), NO_FAULTS, damaged -> {});
    }

    private interface Content {
        void writeTo(OutputStream output) throws IOException;
    }

    /** Does what the command {@code data restore} does with a data directory. */
    private static void fill(SimulatedDisk disk, SnapshotMetadata begins, Content content) {
        try (SnapshotStorage.Writing writing = snapshotsOf(disk).write(begins)) {
            content.writeTo(writing.output());
            writing.publish();
        } catch (IOException e) {
            throw new UncheckedIOException("memory takes every byte", e);
        }
        disk.reset(begins.index() + 1);
        new SimulatedHardStateStorage(disk, NO_FAULTS, state -> {})
                .save(new HardState(begins.term(), Optional.empty()));
    }

    private static void writeState(StateMachine former, SnapshotMetadata begins, OutputStream output)
            throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (StateMachine.Snapshot cut = former.cutSnapshot()) {
            cut.writeTo(state);
        }
        FormerState.writeForNewCluster(new ByteArrayInputStream(state.toByteArray()), begins.index(), output);
    }

    // ---- what clients say ------------------------------------------------------------------------------------------

    /** Called when the cluster has answered a client with a number that only this cluster may use. */
    void given(String what, long number) {
        succeeded++;
        if (number <= formerNumbers) {
            throw world.fail(
                    "generations",
                    what + " " + number + " may be one of a former cluster, whose last number was " + formerNumbers);
        }
    }

    /** Called when a write was acknowledged. Its revision is the index of its entry. */
    void written(long revision, byte[] command) {
        given("the revision", revision);
        boolean isThere = revision <= cluster.ledger().committedEntries();
        LogEntry entry = isThere ? cluster.ledger().committed(revision) : null;
        if (entry == null || entry.type() != EntryType.COMMAND || !contains(entry.payload(), command)) {
            throw world.fail("generations", "an acknowledged write is not in the log, but " + entry);
        }
    }

    private static boolean contains(byte[] payload, byte[] value) {
        for (int from = 0; from + value.length <= payload.length; from++) {
            if (Arrays.equals(payload, from, from + value.length, value, 0, value.length)) {
                return true;
            }
        }
        return false;
    }
}
