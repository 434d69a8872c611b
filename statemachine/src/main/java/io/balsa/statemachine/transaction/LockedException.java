package io.balsa.statemachine.transaction;

import io.balsa.raft.client.NotAppliedException;

/**
 * A command was not applied, or a read not served, because a transaction over several groups is about to change what it names. A client retries or
 * waits, up to its request timeout, before it throws this exception.
 */
public class LockedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    public LockedException(String message) {
        super(message);
    }
}
