package io.balsa.raft.adapter;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.HardState;
import io.balsa.raft.port.HardStateStorage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A server's term and vote in its {@link DataDirectory}. Used by one thread at a time. Only calls {@link
 * io.balsa.raft.storage.metadata.FileHardStateStorage}, which writes the file.
 *
 * @deprecated {@link io.balsa.raft.RaftGroup} opens the files of its server by itself
 */
@Deprecated(forRemoval = false)
public final class FileHardStateStorage implements HardStateStorage {
    private final HardStateStorage opened;

    FileHardStateStorage(HardStateStorage opened) {
        this.opened = opened;
    }

    @Override
    public HardState load() {
        return opened.load();
    }

    @Override
    public void save(HardState state) {
        opened.save(state);
    }

    @Override
    public OptionalLong loadPromiseMillis() {
        return opened.loadPromiseMillis();
    }

    @Override
    public void savePromiseMillis(long millis) {
        opened.savePromiseMillis(millis);
    }

    @Override
    public Optional<Configuration> loadFounders() {
        return opened.loadFounders();
    }

    @Override
    public void saveFounders(Configuration founders) {
        opened.saveFounders(founders);
    }

    @Override
    public void close() {
        opened.close();
    }
}
