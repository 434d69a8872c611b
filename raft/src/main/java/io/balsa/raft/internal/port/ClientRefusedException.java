package io.balsa.raft.internal.port;

/** The credentials of a client are wrong, or can't be checked now. The message is for the client, and has no secret. */
public final class ClientRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean tryAgain;

    /** The credentials are wrong. The requests of the client fail at once. */
    public ClientRefusedException(String message) {
        this(message, false);
    }

    /** @param tryAgain whether the credentials can't be checked now, so that the client tries another server, and this one again */
    public ClientRefusedException(String message, boolean tryAgain) {
        super(message);
        this.tryAgain = tryAgain;
    }

    /** Whether another attempt may succeed, here or at another server. */
    public boolean tryAgain() {
        return tryAgain;
    }
}
