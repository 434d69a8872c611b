package io.balsa.raft.internal.storage.log;

import static io.balsa.raft.internal.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power fails while a disk writes a block, and the disk then destroys the whole block. DIVERGENCES.md, number 29, says what this
 * costs each kind of log.
 */
@Tag("case-27")
class DestroyedBlockTest {
    /** Together more than one block. */
    private static final int BATCHES = 3;

    private static final int ENTRIES = 40;

    private static final Random UNLUCKY = new Random(1) {
        private static final long serialVersionUID = 1;

        @Override
        public boolean nextBoolean() {
            return true;
        }
    };

    @TempDir
    private Path directory;

    private final LogImages disk = new LogImages(false);
    private List<LogEntry> synced;

    /** Syncs some batches, and cuts the power while the next one is under way. */
    private Path cutPower(LogStorageKind kind, boolean movesMark) throws IOException {
        Path log = directory.resolve("log");
        Path image = directory.resolve("image");
        SegmentedLogStorage.create(log, disk);
        try (LogStorage storage = LogKinds.open(kind, log, LogOptions.DEFAULT, disk)) {
            for (int i = 0; i < BATCHES; i++) {
                storage.append(entries(storage.lastIndex() + 1, ENTRIES, 1));
                storage.sync();
            }
            if (movesMark) {
                storage.idle();
            }
            synced = storage.read(1, storage.lastIndex(), Long.MAX_VALUE);
            storage.append(entries(storage.lastIndex() + 1, ENTRIES, 1));
            disk.powerCut(log, image, UNLUCKY, 0);
        }
        return image;
    }

    @Test
    void aPaddedLogKeepsAllThatWasSynced() throws IOException {
        assertThat(LogImages.recover(cutPower(LogStorageKind.SEGMENT_PADDED, false)))
                .isEqualTo(synced);
    }

    /** To cut a file within a block, the kernel writes that block again. */
    @Test
    void theNextStartDoesNotCutWithinABlock() throws IOException {
        Path log = directory.resolve("log");
        SegmentedLogStorage.create(log);
        for (int start = 1; start <= 3; start++) {
            try (LogStorage storage =
                    LogKinds.open(LogStorageKind.SEGMENT_PADDED, log, LogOptions.DEFAULT, Syncer.DISK)) {
                for (Path segment : SegmentFiles.list(log).values()) {
                    assertThat(Files.size(segment) % DirectWrites.BLOCK_BYTES).isZero();
                }
                storage.append(entries(storage.lastIndex() + 1, ENTRIES, 1));
                storage.sync();
                assertThat(storage.lastIndex()).isEqualTo((long) start * ENTRIES);
            }
        }
    }

    @Test
    void anotherLogIsRefusedIfTheMarkCoversWhatIsLost() throws IOException {
        Path image = cutPower(LogStorageKind.SEGMENT, true);
        assertThatThrownBy(() -> LogImages.recover(image))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("damaged log");
    }

    /** That is why an operator of such a disk chooses the padded log. */
    @Test
    void anotherLogLosesRecordsThatTheMarkDoesNotCover() throws IOException {
        List<LogEntry> recovered = LogImages.recover(cutPower(LogStorageKind.SEGMENT, false));
        assertThat(recovered.size()).isLessThan(synced.size());
        assertThat(synced).startsWith(recovered.toArray(LogEntry[]::new));
    }
}
