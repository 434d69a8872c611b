package io.balsa.raft;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.NewerDataException;
import io.balsa.raft.port.StateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Adapts a {@link ReplicatedState} to the {@link StateMachine} that a node needs. {@link RaftGroup} does that by itself; a simulator takes this class.
 *
 * @param <M> the type of the state
 */
public final class ReplicatedStateMachine<M extends ReplicatedState> implements StateMachine {
    private static final int FORMAT = 1;
    private static final byte[] EMPTY = new byte[0];

    /**
     * The largest snapshot that is restored once as a test. The objects take several times as much memory as the bytes.
     */
    private static final long MAX_CHECKED_BYTES = 4 << 20;

    private final Supplier<? extends M> newState;
    private M state;
    private long index;
    private long timeMillis;
    /** Whether the application has successfully read a state that it wrote. Set by the thread that writes snapshots. */
    private volatile boolean isChecked;

    /** @param newState returns a new, empty state at each call */
    public ReplicatedStateMachine(Supplier<? extends M> newState) {
        this.newState = newState;
        this.state = Objects.requireNonNull(newState.get(), "the function that makes the state returned null");
    }

    /** The present state. After {@link #restore} it is another object. */
    public M state() {
        return state;
    }

    private void beginAnew() {
        M empty = newState.get();
        if (empty == state) {
            throw new IllegalStateException("the function that makes the state returned the same "
                    + state.getClass().getSimpleName() + " again; it must make a new one at each call");
        }
        state = empty;
    }

    @Override
    public byte[] apply(LogEntry entry) {
        // A copy, because the log still holds the entry and sends it to other members.
        return apply(entry, entry.payload().clone());
    }

    /** @param command a copy of the entry's payload, which the application may keep and change */
    byte[] apply(LogEntry entry, byte[] command) {
        index = entry.index();
        timeMillis = entry.timeMillis();
        state.advance(index, timeMillis);
        return entry.type() == EntryType.COMMAND ? state.apply(command) : EMPTY;
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        throw new UnsupportedOperationException("this state is read by functions, with RaftGroup.read");
    }

    @Override
    public long nextDeadlineMillis() {
        return state.nextDeadlineMillis();
    }

    @Override
    public Snapshot cutSnapshot() {
        HeldBytes bytes = new HeldBytes();
        HeldSnapshot.Check check = isChecked ? written -> {} : this::check;
        try {
            if (state instanceof CopyOnWriteState changing) {
                return new StreamedSnapshot(index, withHeader(changing.freeze()), check, MAX_CHECKED_BYTES);
            }
            withHeader(state::writeState).writeState(new DataOutputStream(bytes));
        } catch (OutOfMemoryError failure) {
            throw failure;
        } catch (IOException | RuntimeException | Error failure) {
            // The state and the log are intact, so the node continues. If it halted here, it would halt again after
            // every restart, and so would every other member.
            return new HeldSnapshot(index, new IOException("the state could not be written: " + failure, failure));
        }
        return new HeldSnapshot(index, bytes, check);
    }

    private CopyOnWriteState.View withHeader(CopyOnWriteState.View view) {
        long cutIndex = index;
        long cutMillis = timeMillis;
        return output -> {
            output.writeInt(FORMAT);
            output.writeLong(cutIndex);
            output.writeLong(cutMillis);
            view.writeState(output);
        };
    }

    /** Restores a snapshot as a test, before the commands that it covers are deleted from the log. */
    private void check(HeldBytes written) throws IOException {
        if (written.size() <= MAX_CHECKED_BYTES) {
            try {
                new ReplicatedStateMachine<M>(newState).restore(written.open());
            } catch (IOException | RuntimeException | Error failure) {
                // Errors, and even a full heap, are no reason to halt: this copy is not needed.
                throw new IOException(
                        "the log is kept, since the state can't be read back: " + failure.getMessage(), failure);
            }
        }
        isChecked = true;
    }

    @Override
    public void restore(InputStream input) throws IOException {
        WatchedInput watched = new WatchedInput(input);
        DataInputStream data = buffered(watched);
        int format = data.readInt();
        NewerDataException.check("the state in the snapshot", format, FORMAT);
        if (format != FORMAT) {
            throw new IOException("the state has format " + format + ", which no version of Balsa writes");
        }
        index = data.readLong();
        timeMillis = data.readLong();
        beginAnew();
        if (!mayKeepTime()) {
            readState(data, watched);
            return;
        }
        HeldBytes bytes = new HeldBytes();
        data.transferTo(bytes);
        readState(buffered(bytes.open()), watched);
        if (!tryAdvanceAgain()) {
            beginAnew();
            readState(buffered(bytes.open()), watched);
        }
    }

    private static DataInputStream buffered(InputStream input) {
        return new DataInputStream(new BufferedInputStream(input, 1 << 16));
    }

    private void readState(DataInputStream data, WatchedInput watched) throws IOException {
        try {
            state.readState(data);
            refuseRest(data);
        } catch (OutOfMemoryError failure) {
            throw failure;
        } catch (IOException | RuntimeException | Error failure) {
            if (watched.hasFailed()) {
                throw failure;
            }
            throw new IllegalStateException(
                    state.getClass().getSimpleName() + ".readState failed on the state at index " + index
                            + ", although the stored bytes are intact. Remove the cause; it must read everything that writeState writes, also in earlier versions: "
                            + failure,
                    failure);
        }
    }

    /** Whether the state overrides {@code advance}, and the heap holds its snapshots anyway. */
    private boolean mayKeepTime() {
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
            byte[] before = digest();
            state.advance(index, timeMillis);
            return Arrays.equals(before, digest());
        } catch (IOException | NoSuchAlgorithmException | RuntimeException | Error failure) {
            // The snapshot may still be readable, and a failure here would recur at each start.
            return false;
        }
    }

    private byte[] digest() throws IOException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (DataOutputStream output = new DataOutputStream(
                new BufferedOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest)))) {
            state.writeState(output);
        }
        return digest.digest();
    }

    /** Fails if bytes are left. A state that leaves out a part would differ from the other members from then on. */
    private void refuseRest(InputStream data) throws IOException {
        long rest = data.transferTo(OutputStream.nullOutputStream());
        if (rest > 0) {
            throw new IOException(rest + " bytes are left unread");
        }
    }
}
