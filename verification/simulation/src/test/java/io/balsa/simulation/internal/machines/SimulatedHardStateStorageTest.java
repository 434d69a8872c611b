package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.storage.metadata.HardStateStorageContract;
import java.util.SplittableRandom;

/** The simulated storage of term and vote passes the same contract tests as the real ones. */
class SimulatedHardStateStorageTest extends HardStateStorageContract {
    private SimulatedDisk disk;

    @Override
    protected HardStateStorage create() {
        disk = new SimulatedDisk("n1", new SplittableRandom(1));
        return open();
    }

    @Override
    protected HardStateStorage reopen(HardStateStorage opened) {
        opened.close();
        return open();
    }

    private HardStateStorage open() {
        return new SimulatedHardStateStorage(disk, NoFaults.INSTANCE, state -> {});
    }
}
