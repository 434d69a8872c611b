package io.balsa.raft.internal.port.storage;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.port.StorageException;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps a server's term and vote, its promises to leaders, and the founders of its group. Used by one thread at a time. */
public interface HardStateStorage extends AutoCloseable {
    /**
     * Reads the last saved state.
     *
     * @return {@link HardState#INITIAL} if nothing was ever saved
     * @throws StorageException if the saved state is damaged or missing. The storage never returns an older state instead
     */
    HardState load();

    /**
     * Makes a state durable, atomically: after a crash, {@link #load} returns this state or the one before it.
     *
     * @throws StorageException if it could not be made durable
     */
    void save(HardState state);

    /**
     * Reads the longest time for which this server may have promised a leader to vote for no other candidate, in
     * milliseconds. A leader answers reads without confirmation while such promises last. So the server must keep them
     * across a restart.
     *
     * @return empty if the time is not known. 0 for a storage that does not keep promises, which is the default: then the
     *     server keeps only the promise of its present election timeout
     * @throws StorageException if it can't be read
     */
    default OptionalLong loadPromiseMillis() {
        return OptionalLong.of(0);
    }

    /**
     * Makes the longest promise that this server may have given durable, atomically.
     *
     * @throws StorageException if it could not be made durable
     */
    default void savePromiseMillis(long millis) {}

    /**
     * Reads the members with which this server began. They count until the log or a snapshot names others. An edited list of nodes can
     * then not make the server found its group again.
     *
     * @return {@link Configuration#EMPTY} for a server that joined its group. An empty result if nothing was saved, or for a storage that
     *     does not keep the founders, which is the default
     * @throws StorageException if they are damaged or can't be read
     */
    default Optional<Configuration> loadFounders() {
        return Optional.empty();
    }

    /**
     * Makes the members with which this server begins durable, atomically.
     *
     * @throws StorageException if they could not be made durable
     */
    default void saveFounders(Configuration founders) {}

    @Override
    void close();
}
