package io.balsa.simulation.state;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.checkers.StateHash;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The state machine of a simulated server. It answers the reads of a {@link StateSimulation} by their numbers. */
final class ReadableMachine<S> implements StateMachine, StateHash.Fingerprinted {
    private final StateSimulation<S> simulation;
    private final Copy<S> copy;
    private final List<LogEntry> applied;

    /** @param applied gets each entry before the first server applies it, also one that fails; null if that is not needed */
    ReadableMachine(StateSimulation<S> simulation, List<LogEntry> applied) {
        this.simulation = simulation;
        this.copy = simulation.newCopy();
        this.applied = applied;
    }

    @Override
    public byte[] apply(LogEntry entry) {
        if (applied != null
                && (applied.isEmpty() || applied.get(applied.size() - 1).index() < entry.index())) {
            applied.add(entry);
        }
        return copy.machine().apply(entry);
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        int number = ByteBuffer.wrap(query).getInt();
        reply.complete(simulation.read(number, copy.state().get()).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public long nextDeadlineMillis() {
        return copy.machine().nextDeadlineMillis();
    }

    @Override
    public Snapshot cutSnapshot() {
        return copy.machine().cutSnapshot();
    }

    @Override
    public byte[] fingerprint() throws IOException {
        return copy.fingerprint();
    }

    @Override
    public void restore(InputStream input) throws IOException {
        copy.machine().restore(input);
    }
}
