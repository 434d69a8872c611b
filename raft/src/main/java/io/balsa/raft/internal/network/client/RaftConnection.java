package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.port.RaftService;

/** A server as its clients use it over a connection, which they close. Thread-safe. */
public interface RaftConnection extends RaftService, AutoCloseable {
    /** Closes the connection. Requests under way end. */
    @Override
    void close();
}
