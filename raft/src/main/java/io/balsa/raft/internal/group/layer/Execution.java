package io.balsa.raft.internal.group.layer;

/**
 * What a {@link LayeredState} has done with a command.
 *
 * @param command its name in messages
 * @param response for its caller
 */
@SuppressWarnings("ArrayRecordComponent")
public record Execution(String command, Outcome outcome, byte[] response) {
    /** Members must agree on whether a command is {@link #DONE}. */
    public enum Outcome {
        DONE,
        /** It was rejected, undone, or not in the schema. */
        REFUSED,
        /** This build can't decode it, although a leader has. The state is unchanged. */
        UNREADABLE
    }
}
