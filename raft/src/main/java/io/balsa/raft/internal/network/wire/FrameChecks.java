package io.balsa.raft.internal.network.wire;

import io.balsa.raft.core.NodeId;

/** Checks of single fields that clients and servers share. */
public final class FrameChecks {
    private FrameChecks() {}

    /**
     * Rejects the frame unless the condition holds.
     *
     * @param whatIsWrong completes the sentence "the other side sent …"
     */
    public static void require(boolean condition, String whatIsWrong) throws MalformedFrameException {
        if (!condition) {
            throw new MalformedFrameException(whatIsWrong);
        }
    }

    /** @param name of the field, for the error */
    static long notNegative(long value, String name) throws MalformedFrameException {
        if (value < 0) {
            throw new MalformedFrameException("a negative " + name);
        }
        return value;
    }

    public static NodeId nodeId(String value) throws MalformedFrameException {
        try {
            return new NodeId(value);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("an invalid node id", e);
        }
    }
}
