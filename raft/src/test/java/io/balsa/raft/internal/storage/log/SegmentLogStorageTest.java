package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;

class SegmentLogStorageTest extends SegmentedLogStorageContract {
    SegmentLogStorageTest() {
        super(LogStorageKind.SEGMENT);
    }
}
