package io.balsa.raft.adapter;

import io.balsa.raft.port.StorageException;
import java.nio.file.Path;

/**
 * Remembers the data directories of the other servers, so that a wiped or copied one is refused. Thread-safe.
 *
 * @deprecated {@link io.balsa.raft.RaftGroup} remembers the directories of its peers by itself
 */
@Deprecated(forRemoval = false)
public final class KnownPeers {
    final io.balsa.raft.storage.metadata.KnownPeers known;

    KnownPeers(io.balsa.raft.storage.metadata.KnownPeers known) {
        this.known = known;
    }

    /** Remembers them until the process ends. */
    public static KnownPeers inMemory() {
        return new KnownPeers(io.balsa.raft.storage.metadata.KnownPeers.inMemory());
    }

    /**
     * Remembers them in a file, which is created if it is missing.
     *
     * @throws StorageException if it is damaged or can't be read
     */
    public static KnownPeers open(Path file) {
        return new KnownPeers(io.balsa.raft.storage.metadata.KnownPeers.open(file));
    }
}
