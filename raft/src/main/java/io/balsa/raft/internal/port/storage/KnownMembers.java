package io.balsa.raft.internal.port.storage;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.port.StorageException;

/**
 * Remembers the members of a group outside of the data of a server. A server that has lost its data then knows that its group was founded, even
 * if the list with which it is started names no other member. Used by one thread at a time.
 */
public interface KnownMembers {
    /** Remembers nothing. */
    KnownMembers NONE = new KnownMembers() {
        @Override
        public Configuration load() {
            return Configuration.EMPTY;
        }

        @Override
        public void save(Configuration members) {}

        @Override
        public String where() {
            return "";
        }
    };

    /**
     * Reads the members that were saved last. Called only if the server has no data.
     *
     * @return {@link Configuration#EMPTY} if there are none, or the list of the server named them all
     * @throws StorageException if they can't be read
     */
    Configuration load();

    /** Saves the present members, durably. If that fails, logs the reason and what it means. */
    void save(Configuration members);

    /** The place of the members, for messages. */
    String where();
}
