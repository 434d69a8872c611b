package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.adapter.SharedStoreCheck.SharedStoreException;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import io.balsa.raft.internal.state.spill.HeldBytes;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads the first small snapshot after a start into a new object, before the commands that it covers are deleted from the log.
 *
 * <p>Against the contract, that object may share its data with the live one. So a trial runs only between two entries, and reads only the current
 * state: it then overwrites the data with the same values. An object that already has data gets none, since {@code
 * readState} may append. Large states get none, since the objects take several times the memory of their bytes.
 *
 * <p>A trial of the empty state can't show that {@code readState} keeps what it reads. So it runs only once, and leaves
 * the trial of the first snapshot with data due.
 */
final class TrialRestore {
    private final Log logger = Log.ofReplica(TrialRestore.class);
    private final StateAdapter<?> machine;
    private final SharedStoreCheck sharing;
    private final EmptyState empty;
    private volatile boolean isDue = true;
    private volatile boolean hasTriedEmpty;
    private boolean hasWarned;

    TrialRestore(StateAdapter<?> machine, SharedStoreCheck sharing, EmptyState empty) {
        this.machine = machine;
        this.sharing = sharing;
        this.empty = empty;
    }

    /** From any thread. */
    boolean isDue() {
        return isDue;
    }

    /** Writes the live state, and tries that. */
    void run() throws IOException {
        SpillingOutput current = SpillingOutput.onlySmall();
        try {
            machine.write(machine.state(), new DataOutputStream(current));
        } catch (IOException failure) {
            if (current.small().isPresent()) {
                throw failure;
            }
        }
        if (current.small().isPresent()) {
            run(current.small().get());
        } else {
            isDue = false;
        }
    }

    /** From any thread. */
    boolean isDueFor(HeldBytes snapshot) throws IOException {
        return isDue && !(hasTriedEmpty && empty.isIn(snapshot));
    }

    /**
     * @throws IOException if the snapshot must not replace the log; a {@link SuspectSnapshotException} if it may still
     *     be a backup
     * @throws SharedStoreException if the trial has changed the live state
     */
    void run(HeldBytes current) throws IOException {
        attempt(current, () -> {
            ReplicatedState other = machine.anotherState();
            if (machine.hasData(other)) {
                warnOfSharing(other);
            } else if (!hasTriedEmpty || !sharing.mayShare(other, machine.state())) {
                SharedStoreCheck.watch(
                        machine.state(),
                        () -> machine.readInto(other, current.open()),
                        () -> machine.readInto(machine.anotherState(), current.open()));
                judge(other, current);
            }
        });
    }

    /**
     * The trial of a member that closes, which has no time to write the live state again. It can't watch that state,
     * so it leaves out an object that may share its data.
     *
     * @param isCurrent whether no entry was applied since the snapshot was cut
     * @throws IOException if the snapshot must not be kept
     */
    void runLast(HeldBytes snapshot, boolean isCurrent) throws IOException {
        attempt(snapshot, () -> {
            ReplicatedState other = machine.anotherState();
            byte[] saved = StateAdapter.stateIn(snapshot);
            if (!sharing.mayShare(other, fresh -> !isCurrent || Arrays.equals(fresh.bytes, saved))) {
                machine.readInto(other, snapshot.open());
                judge(other, snapshot);
            }
        });
    }

    private void judge(ReplicatedState copy, HeldBytes snapshot) throws IOException {
        boolean isEmpty = empty.isIn(snapshot);
        if (!isEmpty && empty.isWrittenBy(copy)) {
            // A correct state gets here too, if it has no data but writes other bytes than a new one.
            throw new SuspectSnapshotException(
                    "after readState, a new " + copy.getClass().getSimpleName()
                            + " still writes the empty state, although the snapshot differs from that."
                            + " readState must keep everything that writeState writes."
                            + " If the state is empty, let writeState write the same bytes as for a new one");
        }
        // Before the first entry, a cut only shows the kind of the state.
        if (machine.index() > 0) {
            hasTriedEmpty = isEmpty;
            isDue = isEmpty;
        }
    }

    private void warnOfSharing(ReplicatedState other) {
        if (!hasWarned) {
            hasWarned = true;
            logger.warn(
                    "a new {} already has the data of the live one. Unless its readState clears that,"
                            + " this member halts when it must install a snapshot. {}",
                    other.getClass().getName(),
                    SharedStoreCheck.REMEDY);
        }
    }

    private void attempt(HeldBytes snapshot, SharedStoreCheck.Trial trial) throws IOException {
        try {
            if (isDueFor(snapshot)) {
                trial.run();
            }
        } catch (SharedStoreException | SuspectSnapshotException judged) {
            throw judged;
        } catch (IOException | RuntimeException | Error failure) {
            // Errors, and even a full heap, are no reason to halt: this copy is not needed.
            throw new IOException(
                    "the log is kept, since the state can't be read back: " + failure.getMessage(), failure);
        }
    }
}
