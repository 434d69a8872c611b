package io.balsa.raft.internal.network.wire;

import java.util.OptionalInt;

/**
 * The protocol versions that one side of a connection supports.
 *
 * @param min the oldest one, at least 1
 * @param max the newest one
 */
public record ProtocolVersions(int min, int max) {
    /** The versions that this build supports. */
    public static final ProtocolVersions CURRENT = new ProtocolVersions(2, 2);

    public ProtocolVersions {
        if (min < 1 || max < min) {
            throw new IllegalArgumentException("invalid protocol versions: " + min + " to " + max);
        }
    }

    /** The newest version that both sides support; empty if there is none. */
    OptionalInt newestCommon(int otherMin, int otherMax) {
        int common = Math.min(max, otherMax);
        return common >= Math.max(min, otherMin) ? OptionalInt.of(common) : OptionalInt.empty();
    }
}
