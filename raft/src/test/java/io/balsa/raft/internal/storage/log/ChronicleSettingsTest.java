package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The application uses Chronicle Queue too, with its own settings or another version. */
@Tag("chronicle")
@Tag("slow")
class ChronicleSettingsTest {
    private static final LogOptions SMALL = new LogOptions(16 << 10, 4096);

    @TempDir
    Path log;

    @BeforeEach
    void createLog() {
        SegmentedLogStorage.create(log, LogImages.NONE);
    }

    /** Gives each entry a segment of its own. */
    private void append(LogStorageKind kind, int entries) throws IOException {
        try (SegmentedLogStorage storage = LogKinds.open(kind, log, SMALL, LogImages.NONE)) {
            for (int i = 0; i < entries; i++) {
                storage.append(List.of(new LogEntry(storage.lastIndex() + 1, 1, EntryType.COMMAND, 0, new byte[100])));
                storage.sync();
                storage.endSegment();
            }
        }
        // A recovery would search the rest of Chronicle's block, which has no data.
        for (Path segment : SegmentFiles.listActive(log).values()) {
            try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                channel.truncate(SMALL.segmentBytes());
            }
        }
    }

    private void assertHasEntries(int entries) throws IOException {
        assertThat(LogImages.recover(log).stream().map(LogEntry::index))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, entries).boxed().toList());
    }

    /** Leaves the files as earlier versions did with another epoch. */
    private void appendShifted(int entries) throws IOException {
        append(LogStorageKind.CHRONICLE, entries);
        var written = SegmentFiles.listActive(log);
        for (int segment : written.keySet()) {
            Files.move(written.get(segment), SegmentFiles.active(log, segment - 1));
        }
        Files.write(written.lastEntry().getValue(), new byte[4096]);
    }

    private static Syncer beforeDirectorySync(Runnable action) {
        return new Syncer() {
            @Override
            public void force(FileChannel channel, Path file) {
                // No power is cut.
            }

            @Override
            public void forceDirectory(Path directory) {
                action.run();
            }
        };
    }

    @ParameterizedTest
    @CsvSource({
        "defaultEpoch, 61200000",
        "defaultEpoch, -3600000",
        "defaultEpoch, 1700000000000",
        "defaultRollCycle, net.openhft.chronicle.queue.RollCycles:FAST_HOURLY"
    })
    void theLogIgnoresTheDefaultsOfTheApplication(String name, String value) throws IOException {
        append(LogStorageKind.SEGMENT, 2);
        System.setProperty("net.openhft.queue.builder." + name, value);
        try {
            append(LogStorageKind.CHRONICLE, 2);
        } finally {
            System.clearProperty("net.openhft.queue.builder." + name);
        }

        assertHasEntries(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {61_200_000, -3_600_000})
    void aStartThatWritesToAnotherFileFailsAndLeavesNoSegment(long epoch) throws IOException {
        append(LogStorageKind.CHRONICLE, 2);
        assertHasEntries(2);
        // The epoch in a queue's metadata overrides that of the builder.
        SingleChronicleQueueBuilder.binary(log)
                .rollCycle(LegacyRollCycles.DAILY)
                .epoch(epoch)
                .build()
                .close();

        assertThatThrownBy(() -> new ChronicleSegmentWriter(log, 3, SMALL, LogImages.NONE))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("Chronicle writes to");
        assertThat(SegmentFiles.listActive(log)).isEmpty();
        assertHasEntries(2);
    }

    @ParameterizedTest
    @ValueSource(classes = {NoSuchMethodError.class, ExceptionInInitializerError.class, OutOfMemoryError.class})
    void anotherKindOpensTheLogAfterAnError(Class<? extends Error> type) throws Exception {
        append(LogStorageKind.SEGMENT, 2);
        Error error = type.getConstructor().newInstance();
        Syncer failing = beforeDirectorySync(() -> {
            if (Files.exists(log.resolve(SegmentFiles.CHRONICLE_TABLE))) {
                throw error;
            }
        });

        assertThatThrownBy(() -> ChronicleLogStorage.open(log, SMALL, failing)).isSameAs(error);
        append(LogStorageKind.SEGMENT, 1);
        assertHasEntries(3);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "0, 3", "2, 0", "2, 1", "2, 3"})
    void shiftedSegmentsAreRepaired(int earlier, int shifted) throws IOException {
        if (earlier > 0) {
            append(LogStorageKind.SEGMENT, earlier);
        }
        appendShifted(shifted);

        assertThat(SegmentedLogStorage.holdsRecords(log)).isTrue();
        append(LogStorageKind.SEGMENT, 1);
        assertHasEntries(earlier + shifted + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anInterruptedRepairContinues(int renames) throws IOException {
        append(LogStorageKind.SEGMENT, 2);
        appendShifted(3);
        AtomicInteger syncs = new AtomicInteger();
        Syncer crashing = beforeDirectorySync(() -> {
            if (syncs.incrementAndGet() == renames) {
                throw new IllegalStateException("crash");
            }
        });

        assertThatThrownBy(() -> ShiftedSegments.repair(log, LogImages.salt(log), crashing))
                .hasMessage("crash");
        assertHasEntries(5);
    }

    @Test
    void aCopyOfASealedSegmentIsStillRejected() throws IOException {
        append(LogStorageKind.SEGMENT, 2);
        append(LogStorageKind.CHRONICLE, 0);
        Files.copy(SegmentFiles.sealed(log, 2), SegmentFiles.active(log, 2));
        Files.write(SegmentFiles.active(log, 3), new byte[4096]);

        assertThatThrownBy(() -> LogImages.recover(log)).hasMessageContaining("are the same segment");
    }

    @Test
    void anEmptyFileBeforeIntactSegmentsMovesNone() throws IOException {
        append(LogStorageKind.SEGMENT, 2);
        append(LogStorageKind.CHRONICLE, 2);
        Path empty = Files.createFile(SegmentFiles.active(log, 2));

        assertThatThrownBy(() -> LogImages.recover(log)).hasMessageContaining("are the same segment");
        Files.delete(empty);
        assertHasEntries(4);
    }
}
