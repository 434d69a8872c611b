package io.balsa.raft.internal.port.storage;

/** Bytes are damaged or invalid. The caller knows the file or the sender, and names it in an error of its own. */
public final class DamagedRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message what is wrong, without the place */
    public DamagedRecordException(String message) {
        super(message);
    }
}
