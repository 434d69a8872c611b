package io.balsa.raft.internal.memory;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps term, vote, promise and founders until the process ends. For tests, and beside a {@link MemoryLogStorage}. */
public final class MemoryHardStateStorage implements HardStateStorage {
    private volatile HardState state = HardState.INITIAL;
    private volatile long promiseMillis;
    private volatile Optional<Configuration> founders = Optional.empty();

    @Override
    public HardState load() {
        return state;
    }

    @Override
    public void save(HardState saved) {
        state = Objects.requireNonNull(saved, "saved");
    }

    @Override
    public OptionalLong loadPromiseMillis() {
        return OptionalLong.of(promiseMillis);
    }

    @Override
    public void savePromiseMillis(long millis) {
        promiseMillis = millis;
    }

    @Override
    public Optional<Configuration> loadFounders() {
        return founders;
    }

    @Override
    public void saveFounders(Configuration saved) {
        founders = Optional.of(saved);
    }

    @Override
    public void close() {
        // The content stays readable, for tests that simulate a restart.
    }
}
