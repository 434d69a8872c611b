package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The state machine of one process. It reports to the {@link Ledger}. */
class WatchedMachine implements StateMachine {
    private final Cluster cluster;
    private final SimulatedNode node;
    private final StateMachine machine;

    WatchedMachine(Cluster cluster, SimulatedNode node, StateMachine machine) {
        this.cluster = cluster;
        this.node = node;
        this.machine = machine;
    }

    StateMachine machine() {
        return machine;
    }

    @Override
    public byte[] apply(LogEntry entry) {
        cluster.ledger().applying(node, entry);
        byte[] result = machine.apply(entry);
        cluster.ledger().applied(node, entry, result, machine);
        cluster.gates().ifPresent(gates -> gates.applied(node, entry, machine));
        return result;
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        machine.read(query, reply);
    }

    @Override
    public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        machine.watch(query, answers, reply);
    }

    @Override
    public long nextDeadlineMillis() {
        return machine.nextDeadlineMillis();
    }

    @Override
    public Snapshot cutSnapshot() {
        Snapshot cut = machine.cutSnapshot();
        cluster.ledger().compareState(node, cut.index(), machine);
        return cut;
    }

    @Override
    public void restore(InputStream input) throws IOException {
        machine.restore(input);
        cluster.ledger().restored(node, machine);
    }

    /** The same for a node that takes a snapshot when it closes, as the member of a group does. */
    static final class SavedOnClose extends WatchedMachine implements HostedMachine {
        SavedOnClose(Cluster cluster, SimulatedNode node, StateMachine machine) {
            super(cluster, node, machine);
        }

        @Override
        public boolean snapshotsOnClose() {
            return true;
        }
    }
}
