package io.balsa.raft.internal.port.storage;

import io.balsa.raft.port.StorageException;

/**
 * The disk has no room. Nothing new was written, and the earlier data is unchanged. A node that can't write its log must
 * halt. A node that can't write a snapshot may continue.
 */
public class DiskFullException extends StorageException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message) {
        super(message);
    }

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
