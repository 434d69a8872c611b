package io.balsa.cap.internal.gossip;

/** Bytes from another node are no message of a map. Its text says what is wrong with them. */
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedMessageException(String message) {
        super(message);
    }
}
