package io.balsa.statemachine.internal.state;

import io.balsa.raft.internal.port.storage.NewerDataException;

/** A committed command or a snapshot has a format that this version of Balsa does not know. The node must halt. */
public final class NewerFormatException extends NewerDataException {
    private static final long serialVersionUID = 1L;

    public NewerFormatException(String what, int format, int known) {
        super(what, Integer.toUnsignedLong(format), known);
    }
}
