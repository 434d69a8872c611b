package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.log.LogStorageContract;
import java.util.SplittableRandom;

/** The simulated log passes the same contract tests as the real ones. */
class SimulatedLogStorageTest extends LogStorageContract {
    private SimulatedDisk disk;

    @Override
    protected LogStorage create() {
        disk = new SimulatedDisk("n1", new SplittableRandom(1));
        return open();
    }

    @Override
    protected LogStorage reopen(LogStorage opened) {
        opened.close();
        return open();
    }

    private LogStorage open() {
        return new SimulatedLogStorage(disk, NoFaults.INSTANCE, entries -> {});
    }
}
