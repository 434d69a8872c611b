package io.balsa.raft.internal.storage.log;

import static io.balsa.raft.internal.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Records behind the durable mark, which a recovery moves to a new segment. */
class UnprovenTailTest {
    private static final LogOptions SMALL = new LogOptions(16 << 10, 4096);

    @TempDir
    Path temporary;

    /** Writes a log whose mark covers only the first 20 entries, and returns all its entries. */
    private List<LogEntry> writeLog(LogStorageKind kind, Path killed) throws IOException {
        Path directory = temporary.resolve("log");
        SegmentedLogStorage.create(directory);
        try (SegmentedLogStorage log = LogKinds.open(kind, directory, SMALL, Syncer.DISK)) {
            log.append(entries(1, 20, 1));
            log.sync();
            log.idle();
            log.append(entries(21, 80, 1));
            log.append(entries(50, 1, 2));
            log.append(entries(51, 10, 3));
            log.sync();
            LogImages.copy(directory, killed);
            return log.read(1, log.lastIndex(), Long.MAX_VALUE);
        }
    }

    /** The recovery was interrupted after the new segment became durable, and before the old records were cut. */
    @ParameterizedTest
    @EnumSource
    @Tag("case-40")
    @Tag("slow")
    void recordsThatAreInTheOldAndTheNewSegmentCountOnce(LogStorageKind kind) throws IOException {
        Path killed = temporary.resolve("killed");
        List<LogEntry> written = writeLog(kind, killed);
        Path recovered = temporary.resolve("recovered");
        LogImages.copy(killed, recovered);
        assertThat(LogImages.recover(recovered)).isEqualTo(written);

        Path newSegment = SegmentFiles.list(recovered).lastEntry().getValue();
        Path oldSegment = SegmentFiles.list(killed).lastEntry().getValue();
        Files.copy(newSegment, killed.resolve(newSegment.getFileName()));
        Path torn = temporary.resolve("torn");
        LogImages.copy(killed, torn);
        LogImages.overwrite(torn.resolve(oldSegment.getFileName()), 6000, new byte[100]);
        for (Path interrupted : List.of(killed, torn)) {
            assertThat(new LogVerifier(interrupted).verify())
                    .satisfies(report -> assertThat(report.damages()).isEmpty())
                    .satisfies(report -> assertThat(report.notes()).isEmpty())
                    .satisfies(report -> assertThat(report.lastIndex()).isEqualTo(60));
            assertThat(LogImages.recover(interrupted)).isEqualTo(written);
            assertThat(LogImages.recover(interrupted)).isEqualTo(written);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no inodes")
    void aLogThatWasClosedStaysAsItIs() throws IOException {
        Path killed = temporary.resolve("killed");
        writeLog(LogStorageKind.SEGMENT, killed);
        Path closed = temporary.resolve("log");
        Path segment = SegmentFiles.list(closed).firstEntry().getValue();
        Object file = Files.getAttribute(segment, "unix:ino");
        LogImages.recover(closed);
        assertThat(SegmentFiles.list(closed)).hasSize(1);
        assertThat(Files.getAttribute(segment, "unix:ino")).isEqualTo(file);

        LogImages.recover(killed);
        assertThat(SegmentFiles.list(killed)).hasSize(2);
        try (Stream<Path> files = Files.list(killed)) {
            assertThat(files.map(Path::getFileName).map(Path::toString)).noneMatch(name -> name.endsWith(".tmp"));
        }
    }
}
