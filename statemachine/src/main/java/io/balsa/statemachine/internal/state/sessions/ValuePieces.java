package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a large value into many small arrays.
 *
 * <p>The G1 collector gives an array of half a region or more whole regions of its own. With a small heap a region has 1 MiB, so
 * a value of 1 MiB in one array would take 2 MiB.
 */
final class ValuePieces {
    private static final int PIECE_BYTES = 64 << 10;

    /** Smaller values stay in one array. */
    static final int LARGE_BYTES = 2 * PIECE_BYTES;

    private ValuePieces() {}

    /** An equal value, split if it is large. */
    static ByteString of(ByteString value) {
        if (value.size() < LARGE_BYTES) {
            return value;
        }
        List<ByteString> pieces = new ArrayList<>();
        for (int from = 0; from < value.size(); from += PIECE_BYTES) {
            int to = Math.min(value.size(), from + PIECE_BYTES);
            // Copied: a substring would keep the whole value in memory.
            pieces.add(UnsafeByteOperations.unsafeWrap(value.substring(from, to).toByteArray()));
        }
        return ByteString.copyFrom(pieces);
    }
}
