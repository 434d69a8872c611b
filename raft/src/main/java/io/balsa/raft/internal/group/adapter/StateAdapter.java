package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.CopyOnWriteState;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.adapter.SharedStoreCheck.SharedStoreException;
import io.balsa.raft.internal.group.adapter.SharedStoreCheck.Written;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import io.balsa.raft.internal.state.spill.HeldBytes;
import io.balsa.raft.internal.state.spill.HeldSnapshot;
import io.balsa.raft.internal.state.spill.SpareHeap;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import io.balsa.raft.port.StateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Adapts a {@link ReplicatedState} to the {@link StateMachine} that a node needs.
 *
 * @param <M> the type of the state
 */
public final class StateAdapter<M extends ReplicatedState> implements StateMachine {
    private static final int FORMAT = 1;
    private static final byte[] EMPTY = new byte[0];

    /** The size of what a snapshot has before the state's own bytes. */
    public static final int HEADER_BYTES = Integer.BYTES + 2 * Long.BYTES;

    private final Supplier<? extends M> newState;
    private final SharedStoreCheck sharing;
    private final EmptyState empty;
    private final TrialRestore trial;
    private M state;
    private long index;
    private long timeMillis;

    /** The repeated {@code advance} has changed a restored state, so the snapshot must be read again without it. */
    public static final class ChangedByAdvance extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param newState returns a new, empty state at each call */
    public StateAdapter(Supplier<? extends M> newState) {
        this.newState = newState;
        this.state = Objects.requireNonNull(newState.get(), "the function that makes the state returned null");
        Optional<Written> initial = Written.by(state).filter(Written::isSmall);
        this.sharing = new SharedStoreCheck(initial);
        this.empty = new EmptyState(initial);
        this.trial = new TrialRestore(this, sharing, empty);
    }

    /** The present state. After {@link #restore} it is another object. */
    public M state() {
        return state;
    }

    /** Present if a library supplies the states for the application. */
    public Optional<StateLayer> layer() {
        return newState instanceof StateLayer layer ? Optional.of(layer) : Optional.empty();
    }

    long index() {
        return index;
    }

    M anotherState() {
        M fresh = newState.get();
        if (fresh == state) {
            throw new IllegalStateException("the function that makes the state returned the same "
                    + state.getClass().getSimpleName()
                    + " again; it must make a new one at each call, with an empty store of its own."
                    + " For a store that exists only once, see docs/reference/migrating.md#keep-a-singleton-store");
        }
        return fresh;
    }

    /** Whether a new object has data that the live one got from the log. */
    boolean hasData(ReplicatedState fresh) {
        return index > 0 && sharing.hasData(fresh, state);
    }

    /** A new object for a snapshot that replaces the live one. */
    private M successor() {
        M fresh = anotherState();
        if (!hasData(fresh)) {
            return fresh;
        }
        sharing.requireClearing(fresh, state);
        return anotherState();
    }

    /**
     * Replaces an object that has failed to read a snapshot by an empty one.
     *
     * @return false if a new object may have the data that was read before the failure
     */
    public boolean startOver() {
        M fresh = anotherState();
        if (sharing.mayShare(fresh, state)) {
            return false;
        }
        startOver(fresh);
        return true;
    }

    /** Like {@link #startOver()}, for a {@link #layer}, whose objects share nothing. */
    public void startOverLayered() {
        startOver(anotherState());
    }

    private void startOver(M fresh) {
        state = fresh;
        index = 0;
        timeMillis = 0;
    }

    @Override
    public byte[] apply(LogEntry entry) {
        // A copy, because the log still holds the entry and sends it to other members.
        return apply(entry, entry.payload().clone());
    }

    /**
     * Advances the state to an entry, and applies its command if it has one.
     *
     * @param command a copy of the entry's payload, which the application may keep and change
     */
    public byte[] apply(LogEntry entry, byte[] command) {
        advance(entry);
        return entry.type() == EntryType.COMMAND ? state.apply(command) : EMPTY;
    }

    /** Gives the state the index and time of an entry. */
    public void advance(LogEntry entry) {
        index = entry.index();
        timeMillis = entry.timeMillis();
        state.advance(index, timeMillis);
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        throw new UnsupportedOperationException("this state is read by functions, with RaftGroup.read");
    }

    @Override
    public long nextDeadlineMillis() {
        return state.nextDeadlineMillis();
    }

    /** Holds the whole output of {@code writeState} in memory, unless the state is a {@link CopyOnWriteState}. */
    @Override
    public Snapshot cutSnapshot() {
        return cut(SpillingOutput.unbounded(), Optional.empty(), false);
    }

    /**
     * Fixes the current state for a snapshot.
     *
     * @param disk takes a large state during the cut
     * @param isLast whether the member closes
     */
    public Snapshot cutSnapshot(SpillingOutput.Disk disk, SnapshotTarget target, boolean isLast) {
        return cut(spillingTo(disk, target), Optional.of(target), isLast);
    }

    /**
     * Fixes the current state of a {@link #layer} for a snapshot, and leaves its trial to the caller.
     *
     * @param onWritten is not called if the state can't be written
     */
    public Snapshot cutLayered(SpillingOutput.Disk disk, SnapshotTarget target, Consumer<WrittenSnapshot> onWritten) {
        SpillingOutput bytes = spillingTo(disk, target);
        try {
            withHeader(_ -> onWritten.accept(((LayeredState) state).writeSnapshot(bytes)))
                    .writeState(new DataOutputStream(bytes));
            return HeldSnapshot.of(index, bytes, empty.noteWritten(bytes.small()));
        } catch (IOException | RuntimeException | Error failure) {
            return HeldSnapshot.failed(index, bytes, failure instanceof IOException io ? io : notWritten(failure));
        }
    }

    private static SpillingOutput spillingTo(SpillingOutput.Disk disk, SnapshotTarget target) {
        return new SpillingOutput(SpillingOutput.HEAP_SHARE, SpareHeap::canHold, disk, target::isUnwanted);
    }

    private Snapshot cut(SpillingOutput bytes, Optional<SnapshotTarget> target, boolean isLast) {
        try {
            if (state instanceof CopyOnWriteState changing) {
                return freeze(changing, target, isLast);
            }
            write(state, new DataOutputStream(bytes));
            Optional<HeldBytes> small = bytes.small();
            if (small.isPresent()) {
                try {
                    runTrial(small.get(), index, isLast);
                } catch (SuspectSnapshotException suspicion) {
                    return HeldSnapshot.checkedAfterwards(index, bytes, suspicion::report);
                }
            }
            return HeldSnapshot.of(index, bytes, empty.noteWritten(small));
        } catch (SharedStoreException proof) {
            bytes.release();
            throw proof;
        } catch (IOException | RuntimeException | Error failure) {
            // The state and the log are intact, so the node continues. If it halted here, it would halt again after
            // every restart, and so would every other member.
            return HeldSnapshot.failed(index, bytes, failure instanceof IOException io ? io : notWritten(failure));
        }
    }

    /** Only the written view shows whether the state is small, so its trial comes last if the node can pause commands then. */
    private Snapshot freeze(CopyOnWriteState changing, Optional<SnapshotTarget> target, boolean isLast)
            throws IOException {
        if (target.isEmpty() && trial.isDue()) {
            try {
                trial.run();
            } catch (SuspectSnapshotException suspicion) {
                return new StreamedSnapshot(index, withHeader(changing.freeze()), _ -> {
                    throw suspicion;
                });
            }
        }
        long cutIndex = index;
        return new StreamedSnapshot(index, withHeader(changing.freeze()), small -> {
            if (target.isPresent() && small.isPresent() && trial.isDueFor(small.get())) {
                target.get().runBetweenEntries(() -> runTrial(small.get(), cutIndex, isLast));
            }
            return empty.noteWritten(small);
        });
    }

    private void runTrial(HeldBytes snapshot, long cutIndex, boolean isLast) throws IOException {
        if (isLast) {
            trial.runLast(snapshot, index == cutIndex);
        } else if (index == cutIndex) {
            trial.run(snapshot);
        } else {
            trial.run();
        }
    }

    /** What {@code writeState} has written into a small snapshot. */
    static byte[] stateIn(HeldBytes snapshot) throws IOException {
        InputStream input = snapshot.open();
        input.skipNBytes(HEADER_BYTES);
        return input.readAllBytes();
    }

    /** The length of {@link #stateIn}. */
    static long stateSizeIn(HeldBytes snapshot) {
        return snapshot.size() - HEADER_BYTES;
    }

    /** Writes an object as a snapshot at the current index. Whatever it throws becomes an {@link IOException}. */
    public void write(ReplicatedState source, DataOutput output) throws IOException {
        withHeader(source::writeState).writeState(output);
    }

    private CopyOnWriteState.View withHeader(CopyOnWriteState.View view) {
        long cutIndex = index;
        long cutMillis = timeMillis;
        return output -> {
            output.writeInt(FORMAT);
            output.writeLong(cutIndex);
            output.writeLong(cutMillis);
            try {
                view.writeState(output);
            } catch (IOException | RuntimeException | Error failure) {
                throw notWritten(failure);
            }
        };
    }

    static IOException notWritten(Throwable failure) {
        return new IOException("the state could not be written: " + StateLayerException.describe(failure), failure);
    }

    /** Reads a snapshot at the current index into another object. */
    void readInto(ReplicatedState other, InputStream snapshot) throws IOException {
        snapshot.skipNBytes(HEADER_BYTES);
        WatchedInput watched = new WatchedInput(snapshot);
        readState(other, buffered(watched), watched);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        if (!mayKeepTime()) {
            restore(input, false);
            return;
        }
        HeldBytes bytes = new HeldBytes();
        input.transferTo(bytes);
        try {
            restore(bytes.open(), true);
        } catch (ChangedByAdvance e) {
            restore(bytes.open(), false);
        }
    }

    /**
     * Streams a snapshot into a new object. The former one is dropped first, so that the heap need not hold both.
     *
     * @throws ChangedByAdvance only if {@code advances}
     */
    public void restore(InputStream input, boolean advances) throws IOException {
        WatchedInput watched = new WatchedInput(input);
        DataInputStream data = buffered(watched);
        int format = data.readInt();
        NewerDataException.check("the state in the snapshot", format, FORMAT);
        if (format != FORMAT) {
            throw new IOException("the state has format " + format + ", which no version of Balsa writes");
        }
        state = successor();
        index = data.readLong();
        timeMillis = data.readLong();
        empty.noteRestored(data);
        readState(state, data, watched);
        if (state instanceof LayeredState layered) {
            layered.restored();
        }
        if (advances && mayKeepTime() && !tryAdvanceAgain()) {
            throw new ChangedByAdvance();
        }
    }

    private static DataInputStream buffered(InputStream input) {
        return new DataInputStream(new BufferedInputStream(input, 1 << 16));
    }

    private void readState(ReplicatedState fresh, DataInputStream data, WatchedInput watched) throws IOException {
        try {
            fresh.readState(data);
            refuseRest(data);
        } catch (OutOfMemoryError | StateLayerException failure) {
            throw failure;
        } catch (IOException | RuntimeException | Error failure) {
            if (watched.hasFailed()) {
                throw failure;
            }
            throw new UnreadableStateException(
                    fresh.getClass().getSimpleName() + ".readState failed on the state at index " + index
                            + ", although the stored bytes are intact. Remove the cause; it must read everything that writeState writes, also in earlier versions: "
                            + failure,
                    failure);
        }
    }

    /** Whether the state overrides {@code advance}, and gets that call after a restore. */
    private boolean mayKeepTime() {
        if (layer().isPresent()) {
            // Its snapshot has every field, including one with the time.
            return false;
        }
        try {
            Method advance = state.getClass().getMethod("advance", long.class, long.class);
            return advance.getDeclaringClass() != ReplicatedState.class && !(state instanceof CopyOnWriteState);
        } catch (NoSuchMethodException | LinkageError noReflection) {
            return false;
        }
    }

    /**
     * Gives a restored state the index and time of its snapshot. Only this member makes that call, so it must not change what the state writes.
     * It can't precede {@code readState}: what it derives from an empty state, such as the next expiry, would be wrong for the restored one.
     *
     * @return false if the state must be discarded
     */
    private boolean tryAdvanceAgain() {
        try {
            long before = StateChecksum.of(state::writeState);
            state.advance(index, timeMillis);
            return before == StateChecksum.of(state::writeState);
        } catch (IOException | RuntimeException | Error failure) {
            // The snapshot may still be readable, and a failure here would recur at each start.
            return false;
        }
    }

    /** Fails if bytes are left. A state that leaves out a part would differ from the other members from then on. */
    private void refuseRest(InputStream data) throws IOException {
        long rest = data.transferTo(OutputStream.nullOutputStream());
        if (rest > 0) {
            throw new IOException(rest + " bytes are left unread");
        }
    }
}
