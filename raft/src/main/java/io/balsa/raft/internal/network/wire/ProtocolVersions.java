package io.balsa.raft.internal.network.wire;

import java.util.Map;
import java.util.OptionalInt;

/**
 * The protocol versions that one side of a connection supports.
 *
 * @param min the oldest one, at least 1
 * @param max the newest one
 */
public record ProtocolVersions(int min, int max) {
    /**
     * The versions that this build supports. A release that changes the protocol raises the newest one, and a release
     * that deletes a fallback raises the oldest one.
     */
    public static final ProtocolVersions CURRENT = new ProtocolVersions(3, 3);

    /** For each version that is no longer supported, the last release that speaks both it and the next one. */
    private static final Map<Integer, String> BRIDGES = Map.of(1, "5b1043c9", 2, "a117b32b");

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

    /**
     * How to upgrade a side whose versions are all older than these. Only the newer side knows the releases between.
     *
     * @param olderMax the newest version of that side
     */
    String upgradeFrom(int olderMax) {
        String bridge = BRIDGES.get(olderMax);
        return (bridge == null ? "the releases between" : "release " + bridge)
                + " first, as \"From an earlier preview\" in docs/operations/upgrading.md describes";
    }
}
