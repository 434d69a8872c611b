package io.balsa.raft;

import io.balsa.raft.SharedStoreCheck.SharedStoreException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.state.spill.HeldBytes;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Reads the first small snapshot after a start into a new object, before the commands that it covers are deleted from the log.
 *
 * <p>Against the contract, that object may share its data with the live one. So a trial runs only between two entries, and reads only the current
 * state: it then overwrites the data with the same values. An object that already has data gets none, since {@code
 * readState} may append. Large states get none, since the objects take several times the memory of their bytes.
 */
final class TrialRestore {
    private final Log logger = Log.ofReplica(TrialRestore.class);
    private final ReplicatedStateMachine<?> machine;
    private volatile boolean isDue = true;
    private boolean hasWarned;

    TrialRestore(ReplicatedStateMachine<?> machine) {
        this.machine = machine;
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
        run(current);
        if (current.small().isEmpty()) {
            isDue = false;
        }
    }

    void run(SpillingOutput current) throws IOException {
        if (isDue && current.small().isPresent()) {
            run(current.small().get());
        }
    }

    /**
     * @throws IOException if the snapshot must not replace the log
     * @throws SharedStoreException if the trial has changed the live state
     */
    void run(HeldBytes current) throws IOException {
        try {
            ReplicatedState other = machine.anotherState();
            if (!machine.hasData(other)) {
                SharedStoreCheck.watch(
                        machine.state(),
                        () -> machine.readInto(other, current.open()),
                        () -> machine.readInto(machine.anotherState(), current.open()));
                // Before the first entry, a cut only shows the kind of the state.
                isDue = machine.index() == 0;
            } else if (!hasWarned) {
                hasWarned = true;
                logger.warn(
                        "a new {} already has the data of the live one. Unless its readState clears that,"
                                + " this member halts when it must install a snapshot. {}",
                        other.getClass().getName(),
                        SharedStoreCheck.REMEDY);
            }
        } catch (SharedStoreException proof) {
            throw proof;
        } catch (IOException | RuntimeException | Error failure) {
            // Errors, and even a full heap, are no reason to halt: this copy is not needed.
            throw new IOException(
                    "the log is kept, since the state can't be read back: " + failure.getMessage(), failure);
        }
    }
}
