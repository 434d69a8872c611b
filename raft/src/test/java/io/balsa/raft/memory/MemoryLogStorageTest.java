package io.balsa.raft.memory;

import io.balsa.raft.port.LogStorage;
import io.balsa.raft.storage.log.LogStorageContract;

class MemoryLogStorageTest extends LogStorageContract {
    @Override
    protected LogStorage create() {
        return new MemoryLogStorage();
    }

    @Override
    protected LogStorage reopen(LogStorage opened) {
        opened.close();
        return opened;
    }
}
