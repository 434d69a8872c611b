package io.balsa.raft.memory;

import io.balsa.raft.port.HardStateStorage;
import io.balsa.raft.storage.metadata.HardStateStorageContract;

class MemoryHardStateStorageTest extends HardStateStorageContract {
    @Override
    protected HardStateStorage create() {
        return new MemoryHardStateStorage();
    }

    @Override
    protected HardStateStorage reopen(HardStateStorage opened) {
        opened.close();
        return opened;
    }
}
