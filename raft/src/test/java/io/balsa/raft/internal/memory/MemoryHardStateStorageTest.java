package io.balsa.raft.internal.memory;

import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.storage.metadata.HardStateStorageContract;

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
