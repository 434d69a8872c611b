package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;

class CachedSegmentLogStorageTest extends SegmentedLogStorageContract {
    CachedSegmentLogStorageTest() {
        super(LogStorageKind.SEGMENT_CACHED);
    }
}
