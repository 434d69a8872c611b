package io.balsa.raft.internal.network.connection;

/** TLS failed on a connection. The message is for users: it says which certificate or setting is wrong, and the way out. */
final class TlsException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message without control characters, since it may have the names of a foreign certificate */
    TlsException(String message, Throwable cause) {
        super(message, cause);
    }
}
