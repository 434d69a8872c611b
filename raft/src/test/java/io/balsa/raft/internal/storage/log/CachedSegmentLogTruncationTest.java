package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class CachedSegmentLogTruncationTest extends SegmentedLogTruncationContract {
    CachedSegmentLogTruncationTest() {
        super(LogStorageKind.SEGMENT_CACHED);
    }
}
