package io.balsa.raft.internal.port.storage;

import io.balsa.raft.port.StorageException;

/**
 * Storage that the logs of many groups share, so that one sync makes the new entries of all of them durable. Thread-safe.
 *
 * <p>Every method may throw a {@link StorageException}. The failure then concerns all of the logs, and the nodes of all
 * groups must halt.
 */
public interface GroupLogs {
    /**
     * Makes everything durable that was appended to any of the logs before this call. Returns when that is done. A failure
     * is final.
     */
    void sync();

    /** Whether there is work for {@link #idle()}. */
    boolean hasIdleWork();

    /**
     * Does a part of the work that {@link #sync} postponed because no request depends on it. Does nothing if another thread
     * is doing such work.
     */
    void idle();
}
