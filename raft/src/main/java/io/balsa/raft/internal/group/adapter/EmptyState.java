package io.balsa.raft.internal.group.adapter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.group.adapter.SharedStoreCheck.Written;
import io.balsa.raft.internal.state.spill.HeldBytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a state writes before its first command. A stub for {@code writeState} never writes anything else, and neither
 * does an object whose {@code readState} has kept nothing. A correct state can be empty too, so these bytes prove
 * nothing: they may only skip a snapshot.
 */
final class EmptyState {
    /** In Java's serialization, a map without entries: the default load factor, threshold, capacity and size. */
    private static final String EMPTY_MAP = "\\x3F\\x40\\x00\\x00.{4}\\x77\\x08.{4}\\x00{4}\\x78";

    /** The same for a set: capacity, the default load factor and size. */
    private static final String EMPTY_SET = "\\x77\\x0C.{4}\\x3F\\x40\\x00\\x00\\x00{4}\\x78";

    private static final Pattern EMPTY_HASH_TABLE = Pattern.compile(EMPTY_MAP + "|" + EMPTY_SET, Pattern.DOTALL);

    private final byte[] bytes;

    /** Whether a snapshot that was written or restored since the start had other bytes. It is never reset. */
    private volatile boolean hasDiffered;

    /** @param initial if it is unknown, only a state that writes nothing counts as empty */
    EmptyState(Optional<Written> initial) {
        bytes = initial.map(written -> written.bytes).orElse(new byte[0]);
    }

    /**
     * Whether a snapshot has no data. Java's serialization writes the capacity of an emptied {@code HashMap} or {@code
     * HashSet}, which reading it does not bring back, so that may differ.
     */
    boolean isIn(HeldBytes snapshot) throws IOException {
        return StateAdapter.stateSizeIn(snapshot) == bytes.length
                && withoutCapacities(StateAdapter.stateIn(snapshot)).equals(withoutCapacities(bytes));
    }

    private static String withoutCapacities(byte[] state) {
        return EMPTY_HASH_TABLE.matcher(new String(state, ISO_8859_1)).replaceAll("");
    }

    private boolean isExactlyIn(HeldBytes snapshot) throws IOException {
        return StateAdapter.stateSizeIn(snapshot) == bytes.length
                && Arrays.equals(StateAdapter.stateIn(snapshot), bytes);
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
        if (small.isEmpty() || !isExactlyIn(small.get())) {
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
