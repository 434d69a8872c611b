package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.port.storage.LogStorage;

/** The log of the only group in a shared log, over a log in memory that truncates exactly where it is asked to. */
class SharedGroupLogsInMemoryTest extends LogStorageContract {
    private static final String STORE_ID = "00112233445566778899aabbccddeeff";
    private static final int SEGMENT_BYTES = 4 << 10;

    private final LogStorage journal = new MemoryLogStorage();
    private SharedGroupLogs logs;

    @Override
    protected LogStorage create() {
        logs = SharedGroupLogs.open(journal, "memory", STORE_ID, SEGMENT_BYTES);
        return logs.of("group", STORE_ID);
    }

    @Override
    protected LogStorage reopen(LogStorage opened) {
        for (int step = 0; step < 3; step++) {
            logs.idle();
        }
        opened.close();
        logs.close();
        return create();
    }
}
