package io.balsa.raft.internal.group.replica;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.group.adapter.StateAdapter;
import io.balsa.raft.internal.group.adapter.StreamedSnapshot;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.verify.StoreDigest;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.internal.state.spill.HeldSnapshot;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The replicated state of one member.
 *
 * @param state returns the object that functions read; another object after a snapshot was restored
 * @param machine the state machine for the node
 * @param sessions which a state on disk applies itself, and {@link GroupMachine} otherwise
 * @param store runs an action on a state on disk, from any thread, unless it is closed; empty for a state in memory
 * @param isLoaded whether the trial of a restore has given it the snapshot from which its node starts
 */
public record Replica<M>(
        Supplier<M> state,
        StateMachine machine,
        GroupSessions sessions,
        Optional<Predicate<Consumer<M>>> store,
        boolean isLoaded) {
    /**
     * Creates the replica of a state in memory.
     *
     * @param newState returns a new, empty state at each call. If it is a {@link StateLayer}, functions read the
     *     application's object instead, and the layer's module gives the group that type
     */
    @SuppressWarnings("unchecked")
    public static <M extends ReplicatedState> Replica<M> of(Supplier<? extends M> newState) {
        StateAdapter<M> machine = new StateAdapter<>(newState);
        Supplier<?> state = machine.layer().isPresent() ? () -> layered(machine).value() : machine::state;
        return new Replica<>((Supplier<M>) state, machine, new GroupSessions(), Optional.empty(), false);
    }

    private static LayeredState layered(StateMachine machine) {
        return (LayeredState) ((StateAdapter<?>) machine).state();
    }

    public Optional<StateLayer> layer() {
        return machine instanceof StateAdapter<?> adapter ? adapter.layer() : Optional.empty();
    }

    /** The current state of a replica that has a {@link #layer}. */
    public LayeredState layered() {
        return layered(machine);
    }

    /** The object that may serve queries and digests for the current state: that state, or its wrapper. */
    Object servantOf(M current) {
        return layer().isPresent() ? layered() : current;
    }

    /**
     * Creates the replica of an application's own state machine.
     *
     * @param state the application's machine, which functions read
     * @param machine the same object, or the {@link StateAdapter} to which it delegates
     */
    public static <M extends StateMachine> Replica<M> of(M state, StateMachine machine) {
        return new Replica<>(() -> state, machine, new GroupSessions(), Optional.empty(), false);
    }

    /**
     * A state on disk, which the node opens.
     *
     * @param directory the data directory of the group
     */
    public static <M extends DiskState> Replica<M> onDisk(
            DiskState.Opener<M> opener, GroupSettings description, String group, Optional<Path> directory) {
        Path data = directory.orElseThrow(
                () -> new IllegalArgumentException("a state on disk needs dataDirectory(…) instead of inMemory()"));
        DiskMachine<M> machine = new DiskMachine<>(
                opener,
                GroupLayout.storeOf(data),
                GroupLayout.storeOwner(description.node.clusterId, group),
                description.wayOut());
        return new Replica<>(
                machine::store, machine, machine.sessions(), Optional.of(machine::readConcurrently), false);
    }

    /** Runs a function on the current state, on a thread of the application. A store stays open meanwhile. */
    public <R> R read(Function<? super M, ? extends R> query) {
        if (!(machine instanceof DiskMachine<?> disk)) {
            return query.apply(state.get());
        }
        AtomicReference<R> result = new AtomicReference<>();
        if (!store.orElseThrow().test(open -> result.setPlain(disk.runRead(query, open, true)))) {
            throw new NotAppliedException("the read was not served: the store is closed; see health()");
        }
        return result.getPlain();
    }

    /** Writes another object of a state in memory as a snapshot that this replica can restore. */
    public void writeSnapshotOf(M loaded, OutputStream output) throws IOException {
        if (machine instanceof StateAdapter<?> adapter && adapter.state() == servantOf(state.get())) {
            adapter.write((ReplicatedState) loaded, new DataOutputStream(output));
        } else {
            try (StateMachine.Snapshot snapshot = ((StateMachine) loaded).cutSnapshot()) {
                snapshot.writeTo(output);
            }
        }
    }

    /** Wraps a function of {@link RaftGroup#read}, so that a store learns of its failures. */
    public <R> Function<? super M, ? extends R> watched(Function<? super M, ? extends R> query) {
        return machine instanceof DiskMachine<?> disk ? open -> disk.runRead(query, open, false) : query;
    }

    /** The class of the state of a node that has started. */
    public Class<?> stateType() {
        return machine instanceof DiskMachine<?> disk
                ? disk.storeType()
                : state.get().getClass();
    }

    public Replica<M> asLoaded() {
        return new Replica<>(state, machine, sessions, store, true);
    }

    /** Whether the application has given a {@link StateMachine}, which answers queries itself. */
    boolean hasOwnQueries() {
        return store.isEmpty() && !(machine instanceof StateAdapter);
    }

    /** Its kind for a data directory. Call this before the node starts. */
    public StateKind kindIn(Optional<Path> directory) {
        if (store.isPresent()) {
            return StateKind.DISK_STATE;
        }
        boolean isReplicatedState = machine instanceof StateAdapter
                || (directory.filter(StateKind.REPLICATED_STATE::isRecordedIn).isPresent() && wrapsReplicatedState());
        return isReplicatedState ? StateKind.REPLICATED_STATE : StateKind.STATE_MACHINE;
    }

    /** Whether the application's machine leaves its snapshots to a {@link StateAdapter}. */
    private boolean wrapsReplicatedState() {
        try (StateMachine.Snapshot empty = machine.cutSnapshot()) {
            return empty instanceof HeldSnapshot || empty instanceof StreamedSnapshot;
        } catch (RuntimeException needsAnEntryFirst) {
            return false;
        }
    }

    /** See {@link DiskMachine#visibleIndex}; 0 for a state in memory, which is never ahead of its node. */
    long visibleIndex() {
        return machine instanceof DiskMachine<?> disk ? disk.visibleIndex() : 0;
    }

    /** See {@link DiskMachine#openedIndex}; 0 for a state in memory. */
    long openedIndex() {
        return machine instanceof DiskMachine<?> disk ? disk.openedIndex() : 0;
    }

    /** The current state, if it has a digest. A store stays open while that runs. */
    public Optional<Verifiable> verifiable() {
        M current = state.get();
        if (current == null) {
            // A checkpoint is being installed, and no entry is applied before its store has opened.
            return Optional.of(digest -> {
                throw new IllegalStateException("the store is closed");
            });
        }
        if (!(servantOf(current) instanceof Verifiable verifiable)) {
            return Optional.empty();
        }
        return Optional.of(
                machine instanceof DiskMachine<?> disk
                        ? new StoreDigest<>(disk.allowsConcurrentReads(), store.orElseThrow())
                        : verifiable);
    }

    Optional<HostedMachine> disk() {
        return store.map(any -> (HostedMachine) machine);
    }
}
