package io.balsa.raft.internal.network.wire;

import java.io.IOException;

/** The other side of a connection broke the protocol. The connection must be closed; nothing else is affected. */
public final class MalformedFrameException extends IOException {
    private static final long serialVersionUID = 1L;

    public MalformedFrameException(String message) {
        super(message);
    }

    public MalformedFrameException(String message, Throwable cause) {
        super(message, cause);
    }
}
