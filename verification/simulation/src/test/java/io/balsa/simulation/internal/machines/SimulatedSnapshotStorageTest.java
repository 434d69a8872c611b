package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract;

/** The simulated snapshot storage passes the same contract tests as the real ones. */
class SimulatedSnapshotStorageTest extends SnapshotStorageContract {
    @Override
    protected SnapshotStorage create() {
        return new SimulatedSnapshotStorage(new SimulatedSnapshotFiles(() -> {}), NoFaults.INSTANCE, damaged -> {});
    }

    @Override
    protected SnapshotStorage reopen(SnapshotStorage opened) {
        opened.close();
        return ((SimulatedSnapshotStorage) opened).reopened();
    }
}
