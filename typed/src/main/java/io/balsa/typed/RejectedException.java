package io.balsa.typed;

/**
 * A {@link Command} or {@link Query} has refused its work, for a reason of the application. The caller gets a new
 * exception with the same message. If callers must tell reasons apart, return a sealed type instead.
 */
public final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception with the reason for the caller. */
    public RejectedException(String message) {
        super(message);
    }
}
