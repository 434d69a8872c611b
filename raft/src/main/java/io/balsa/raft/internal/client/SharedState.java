package io.balsa.raft.internal.client;

import java.util.Optional;

/** The state of the node in a client's process, which callers read on their own threads. Thread-safe. */
public interface SharedState {
    /**
     * Runs a query beside other readers. It may block briefly while a command is applied.
     *
     * @param query must neither wait for a change nor modify anything, not even a cache
     * @return empty if the node can't serve it now
     */
    Optional<byte[]> read(byte[] query);
}
