package io.balsa.raft.internal.port.storage;

import java.io.IOException;

/** The bytes of a snapshot are not the ones that were written. The message names the file and the position. */
public class SnapshotDamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    public SnapshotDamagedException(String message) {
        super(message);
    }
}
