package io.balsa.raft;

import io.balsa.raft.SharedStoreCheck.Written;
import io.balsa.raft.internal.state.spill.HeldBytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * What a state writes before its first command. A stub for {@code writeState} never writes anything else, and neither
 * does an object whose {@code readState} has kept nothing. A correct state can be empty too, so these bytes prove
 * nothing: they may only skip a snapshot.
 */
final class EmptyState {
    private final byte[] bytes;

    /** Whether a snapshot that was written or restored since the start had other bytes. It is never reset. */
    private volatile boolean hasDiffered;

    /** @param initial if it is unknown, only a state that writes nothing counts as empty */
    EmptyState(Optional<Written> initial) {
        bytes = initial.map(written -> written.bytes).orElse(new byte[0]);
    }

    boolean isIn(HeldBytes snapshot) throws IOException {
        return ReplicatedStateMachine.holds(snapshot, bytes);
    }

    boolean isWrittenBy(ReplicatedState state) {
        return new Written(bytes).isWrittenBy(state);
    }

    /**
     * Notes a snapshot that was written.
     *
     * @param small empty for a large one
     * @return whether the state has never been seen to write anything but the empty state
     */
    boolean noteWritten(Optional<HeldBytes> small) throws IOException {
        if (small.isEmpty() || !isIn(small.get())) {
            hasDiffered = true;
        }
        return !hasDiffered;
    }

    /**
     * Notes a snapshot that is about to be restored, and consumes nothing.
     *
     * @param state the part after the header, which supports {@code mark}
     */
    void noteRestored(InputStream state) throws IOException {
        state.mark(bytes.length + 1);
        if (!Arrays.equals(state.readNBytes(bytes.length + 1), bytes)) {
            hasDiffered = true;
        }
        state.reset();
    }
}
