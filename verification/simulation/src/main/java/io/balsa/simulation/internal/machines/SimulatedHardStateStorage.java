package io.balsa.simulation.internal.machines;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The term, vote, promise and founders of one process on a {@link SimulatedDisk}. */
public final class SimulatedHardStateStorage implements HardStateStorage {
    private final SimulatedDisk disk;
    private final SimulatedDisk.Faults faults;
    private final Consumer<HardState> onSaved;

    /** @param onSaved is told of each durable state */
    public SimulatedHardStateStorage(SimulatedDisk disk, SimulatedDisk.Faults faults, Consumer<HardState> onSaved) {
        this.disk = disk;
        this.faults = faults;
        this.onSaved = onSaved;
    }

    @Override
    public HardState load() {
        return disk.loadHardState();
    }

    @Override
    public void save(HardState state) {
        Objects.requireNonNull(state, "state");
        disk.beginSaving(state);
        faults.beforeOperation("save");
        disk.finishSaving();
        onSaved.accept(state);
        faults.afterOperation("save");
    }

    @Override
    public OptionalLong loadPromiseMillis() {
        return OptionalLong.of(disk.promiseMillis());
    }

    @Override
    public void savePromiseMillis(long millis) {
        faults.beforeOperation("save");
        disk.savePromiseMillis(millis);
        faults.afterOperation("save");
    }

    @Override
    public Optional<Configuration> loadFounders() {
        return disk.founders();
    }

    @Override
    public void saveFounders(Configuration founders) {
        faults.beforeOperation("save");
        disk.saveFounders(founders);
        faults.afterOperation("save");
    }

    @Override
    public void close() {
        // The disk belongs to the machine.
    }
}
