package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("chronicle")
@Tag("slow")
class ChronicleLogStorageTest extends SegmentedLogStorageContract {
    ChronicleLogStorageTest() {
        super(LogStorageKind.CHRONICLE);
    }

    @Test
    void otherSystemsAreRefusedSinceASyncNeedNotCoverMappedMemoryThere() {
        ChronicleLogStorage.requireLinux("Linux");
        for (String other : new String[] {"Mac OS X", "Windows 11"}) {
            assertThatThrownBy(() -> ChronicleLogStorage.requireLinux(other))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("this is " + other)
                    .hasMessageContaining("use the kind segment");
        }
    }
}
