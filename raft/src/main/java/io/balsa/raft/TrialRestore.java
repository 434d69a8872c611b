package io.balsa.raft;

import io.balsa.raft.logging.Log;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads the first small snapshot after a start into a new object, before the commands that it covers are deleted from the log.
 *
 * <p>Against the contract, that object may share its data with the live one. So a trial runs only between two entries, and reads only the current
 * state: it then overwrites the data with the same values. Large states get none, since the objects take several times the memory of their bytes.
 */
final class TrialRestore {
    private static final Log LOG = Log.of(TrialRestore.class);

    /** Up to this size, a snapshot may be no more than the headers of an empty state. */
    private static final int MAX_EMPTY_BYTES = 64;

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

    /** @throws IOException if the snapshot must not replace the log */
    void run(HeldBytes current) throws IOException {
        try {
            ReplicatedState other = machine.anotherState();
            if (!alreadyHolds(other, current)) {
                machine.readInto(other, current.open());
                warnIfChanged(current);
                // Before the first entry, a cut only shows the kind of the state.
                isDue = machine.index() == 0;
            } else if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "a new {} already has the data of the live one, so its readState is not tested. If they share a store, let the"
                                + " supplier of the state create a new one at each call",
                        other.getClass().getName());
            }
        } catch (IOException | RuntimeException | Error failure) {
            // Errors, and even a full heap, are no reason to halt: this copy is not needed.
            throw new IOException(
                    "the log is kept, since the state can't be read back: " + failure.getMessage(), failure);
        }
    }

    /** A {@code readState} that appends would double a shared collection. If both are merely in their initial state, the next snapshot is tried. */
    private boolean alreadyHolds(ReplicatedState other, HeldBytes current) {
        return machine.index() > 0 && current.size() > MAX_EMPTY_BYTES && writes(other, current);
    }

    /** A store that is tiny or only partly shared is not detected before the trial. This is no proof, since {@code writeState} need not repeat its bytes. */
    private void warnIfChanged(HeldBytes before) {
        if (machine.index() > 0 && !writes(machine.state(), before)) {
            LOG.warn(
                    "the live {} writes other bytes after a trial of readState on a new object, at index {}. If they share a store, its data is"
                            + " wrong now: let the supplier of the state create a new store at each call, and check the data",
                    machine.state().getClass().getName(),
                    machine.index());
        }
    }

    private boolean writes(ReplicatedState state, HeldBytes current) {
        SpillingOutput written = SpillingOutput.onlySmall();
        try {
            machine.write(state, new DataOutputStream(written));
            HeldBytes bytes = written.small().orElseGet(HeldBytes::new);
            return bytes.size() == current.size()
                    && Arrays.equals(bytes.open().readAllBytes(), current.open().readAllBytes());
        } catch (IOException needsACommandFirst) {
            return false;
        }
    }
}
