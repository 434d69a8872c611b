package io.balsa.raft.internal.port.transport;

/** Carries the messages of many groups between the same servers over shared connections. Thread-safe. */
public interface GroupTransports extends AutoCloseable {
    /** The maximum length of a group's name, in characters. */
    int MAX_NAME_LENGTH = 64;

    /**
     * Returns the transport of one group. That group's node starts and closes it; this does not affect the other groups.
     * Messages for a group whose transport is not started, or is closed, are dropped.
     *
     * @param group a name that is the same on all servers, of 1 to {@link #MAX_NAME_LENGTH} characters
     * @throws IllegalArgumentException if the name is not valid
     * @throws IllegalStateException if the group already has a transport that is not closed, or if this object is closed
     */
    Transport of(String group);

    /** Sends the messages of all groups that are still held back; see {@link Transport#flush}. Never blocks. */
    default void flush() {}

    /** Ends all connections and threads, and so the transport of every group. Closing twice does nothing. */
    @Override
    void close();
}
