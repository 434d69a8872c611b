package io.balsa.raft;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.adapter.StateAdapter;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Adapts a {@link ReplicatedState} to the {@link StateMachine} that a node needs. {@link RaftGroup} does that by itself; a simulator takes this class.
 *
 * @param <M> the type of the state
 */
public final class ReplicatedStateMachine<M extends ReplicatedState> implements StateMachine {
    private final StateAdapter<M> adapter;

    /** @param newState returns a new, empty state at each call */
    public ReplicatedStateMachine(Supplier<? extends M> newState) {
        this.adapter = new StateAdapter<>(newState);
    }

    /** The replica of an application's machine. A group treats one of this class like a state that it has adapted. */
    static <S extends StateMachine> Replica<S> replicaOf(S machine) {
        return Replica.of(machine, machine instanceof ReplicatedStateMachine<?> front ? front.adapter : machine);
    }

    /** The present state. After {@link #restore} it is another object. */
    public M state() {
        return adapter.state();
    }

    @Override
    public byte[] apply(LogEntry entry) {
        return adapter.apply(entry);
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        adapter.read(query, reply);
    }

    @Override
    public long nextDeadlineMillis() {
        return adapter.nextDeadlineMillis();
    }

    /** Holds the whole output of {@code writeState} in memory, unless the state is a {@link CopyOnWriteState}. */
    @Override
    public Snapshot cutSnapshot() {
        return adapter.cutSnapshot();
    }

    @Override
    public void restore(InputStream input) throws IOException {
        adapter.restore(input);
    }
}
