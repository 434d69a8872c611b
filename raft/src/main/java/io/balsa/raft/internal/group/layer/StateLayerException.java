package io.balsa.raft.internal.group.layer;

/** A failure of a {@link LayeredState}. Its message names the cause and the remedy, so the node adds no advice. */
public final class StateLayerException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public StateLayerException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The message of such an exception, and the class and message of any other. */
    public static String describe(Throwable failure) {
        return failure instanceof StateLayerException ? failure.getMessage() : failure.toString();
    }
}
