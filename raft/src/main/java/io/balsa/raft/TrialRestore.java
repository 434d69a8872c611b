package io.balsa.raft;

import io.balsa.raft.logging.Log;
import io.balsa.raft.spill.HeldBytes;
import io.balsa.raft.spill.SpillingOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the first small snapshot after a start into a new object, before the commands that it covers are deleted from the log.
 *
 * <p>Against the contract, that object may share its data with the live one. So a trial runs only between two entries, and reads only the current
 * state: it then overwrites the data with the same values. Large states get none, since the objects take several times the memory of their bytes.
 */
final class TrialRestore {
    /** Up to this size, a snapshot may be no more than the headers of an empty state. */
    private static final int MAX_EMPTY_BYTES = 64;

    /** How far a timestamp can change the size of a snapshot. Compression adds up to a hundredth of that size. */
    private static final int MAX_STAMP_BYTES = 16;

    /**
     * After one of these pauses, a fine timestamp has changed again. One in seconds rarely changes during a trial, and
     * commands must not wait for its next tick.
     */
    private static final List<Long> TICK_MILLIS = List.of(0L, 2L, 20L);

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

    /** @throws IOException if the snapshot must not replace the log */
    void run(HeldBytes current) throws IOException {
        try {
            byte[] bytes = current.open().readAllBytes();
            ReplicatedState other = machine.anotherState();
            if (!alreadyHolds(other, bytes)) {
                machine.readInto(other, current.open());
                warnIfChanged(bytes);
                // Before the first entry, a cut only shows the kind of the state.
                isDue = machine.index() == 0;
            } else if (!hasWarned) {
                hasWarned = true;
                logger.warn(
                        "a new {} already has the data of the live one, so its readState is not tested. If they share a store, let the"
                                + " supplier of the state create a new, empty store at each call",
                        other.getClass().getName());
            }
        } catch (IOException | RuntimeException | Error failure) {
            // Errors, and even a full heap, are no reason to halt: this copy is not needed.
            throw new IOException(
                    "the log is kept, since the state can't be read back: " + failure.getMessage(), failure);
        }
    }

    /** A {@code readState} that appends would double a shared collection. If both are merely in their initial state, the next snapshot is tried. */
    private boolean alreadyHolds(ReplicatedState other, byte[] current) {
        return machine.index() > 0 && current.length > MAX_EMPTY_BYTES && Arrays.equals(bytesOf(other), current);
    }

    /** A store that is tiny or only partly shared is not detected before the trial. */
    private void warnIfChanged(byte[] before) {
        if (machine.index() > 0 && hasChanged(before)) {
            logger.warn(
                    "the live {} writes other bytes after a trial of readState on a new object, at index {}. If they share a store, its data is"
                            + " wrong now: let the supplier of the state create a new, empty store at each call,"
                            + " and check the data."
                            + " Ignore this if the state writes the time in seconds",
                    machine.state().getClass().getName(),
                    machine.index());
        }
    }

    /** A correct state may write a timestamp. So other bytes of about the same size count only if they then repeat. */
    private boolean hasChanged(byte[] before) {
        byte[] after = bytesOf(machine.state());
        return !Arrays.equals(before, after)
                && (Math.abs(after.length - before.length) > MAX_STAMP_BYTES + before.length / 100 || repeats(after));
    }

    private boolean repeats(byte[] bytes) {
        try {
            for (long millis : TICK_MILLIS) {
                Thread.sleep(millis);
                if (!Arrays.equals(bytesOf(machine.state()), bytes)) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Empty if the state is not small, or can't be written. */
    private byte[] bytesOf(ReplicatedState state) {
        SpillingOutput written = SpillingOutput.onlySmall();
        try {
            machine.write(state, new DataOutputStream(written));
            return written.small().orElseGet(HeldBytes::new).open().readAllBytes();
        } catch (IOException needsACommandFirst) {
            return new byte[0];
        }
    }
}
