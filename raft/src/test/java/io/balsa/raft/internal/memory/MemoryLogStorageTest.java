package io.balsa.raft.internal.memory;

import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.log.LogStorageContract;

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
