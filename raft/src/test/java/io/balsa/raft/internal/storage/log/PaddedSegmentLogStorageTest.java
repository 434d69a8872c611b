package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.storage.Entries;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class PaddedSegmentLogStorageTest extends SegmentedLogStorageContract {
    PaddedSegmentLogStorageTest() {
        super(LogStorageKind.SEGMENT_PADDED);
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            disabledReason = "without direct I/O, the padding of one record fills a small segment")
    void paddingCountsInTheSizeOfTheLog() {
        for (long index = 1; index <= 11; index++) {
            log.append(List.of(Entries.entry(index, 1)));
            log.sync();
        }
        // The padding at the end of each of the small segments does not count.
        assertThat(log.sizeInBytes(1, 11)).isGreaterThan(5 * 4096);
    }
}
