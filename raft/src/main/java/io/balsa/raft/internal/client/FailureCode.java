package io.balsa.raft.internal.client;

/**
 * The reasons of a failure that Balsa's own code decides by, and that the API has no exception class for. A code stands
 * at the end of the failure's causes, so it survives the callers that wrap the failure in one with a better message.
 */
public enum FailureCode {
    /** The client has too many calls in flight. */
    CALL_LIMIT,
    /** A server is at its limit of client connections. Advice on addresses and firewalls is wrong then. */
    CONNECTION_LIMIT,
    /** The server does not know the query. */
    UNKNOWN_QUERY,
    /** A part of a transaction over several groups names a value that may expire while it is prepared. */
    EXPIRING_VALUE;

    /** Gives this code to a failure that has no cause yet, and returns that failure. */
    public <T extends Throwable> T attachTo(T failure) {
        failure.initCause(new CodedException(this, failure.getMessage()));
        return failure;
    }

    /** Whether a failure or one of its causes has this code. */
    public boolean isOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CodedException coded) {
                return coded.code == this;
            }
        }
        return false;
    }

    /** It repeats the failure's message, since frameworks show that of the root cause. */
    private static final class CodedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final FailureCode code;

        CodedException(FailureCode code, String message) {
            super(message, null, false, false);
            this.code = code;
        }
    }
}
