package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ChronicleLogTruncationTest extends SegmentedLogTruncationContract {
    ChronicleLogTruncationTest() {
        super(LogStorageKind.CHRONICLE);
    }
}
