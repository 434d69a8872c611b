package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last record of a log could be taken for a torn write, and be truncated. */
class NewerLogRecordTest {
    @Test
    void aRecordOfANewerFormatIsNeitherDamagedNorTruncated(@TempDir Path data) throws IOException {
        try (DataDirectory directory = DataDirectory.open(data, "shop", NodeId.of("n1"));
                LogStorage log = directory.openLog()) {
            log.append(List.of(new LogEntry(1, 1, EntryType.COMMAND, 0, new byte[8])));
            log.sync();
        }
        Path log = data.resolve("log");
        Path segment = SegmentFiles.list(log).firstEntry().getValue();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
        int start = 0;
        while (bytes.getInt(start) != LogRecord.MAGIC) {
            start++;
        }
        bytes.putShort(start + 4, (short) (LogRecord.VERSION + 1));
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), start, LogRecord.HEADER_BYTES - 4);
        bytes.putInt(start + LogRecord.HEADER_BYTES - 4, (int) crc.getValue() ^ LogImages.salt(log));
        Files.write(segment, bytes.array());

        try (DataDirectory directory = DataDirectory.open(data, "shop", NodeId.of("n1"))) {
            assertThatThrownBy(directory::openLog).isInstanceOf(NewerDataException.class);
        }
        try (StoppedNode node = StoppedNode.open(data)) {
            assertThatThrownBy(node::verifyLog).isInstanceOf(NewerDataException.class);
        }
        assertThat(segment).hasBinaryContent(bytes.array());
    }
}
