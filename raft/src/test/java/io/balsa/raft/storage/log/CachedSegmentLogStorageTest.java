package io.balsa.raft.storage.log;

import io.balsa.raft.adapter.LogStorageKind;

class CachedSegmentLogStorageTest extends SegmentedLogStorageContract {
    CachedSegmentLogStorageTest() {
        super(LogStorageKind.SEGMENT_CACHED);
    }
}
