package io.balsa.statemachine.internal.client.wire;

import io.balsa.raft.client.NotAppliedException;

/** A server of an older version does not know a query. */
public final class OlderServerException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    OlderServerException(String message) {
        super(message);
    }
}
