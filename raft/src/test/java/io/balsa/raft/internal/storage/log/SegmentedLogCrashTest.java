package io.balsa.raft.internal.storage.log;

import static io.balsa.raft.internal.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The log after power cuts and kills: synced entries are there, and each record that was not synced is there completely or
 * not at all.
 */
@ParameterizedClass
@CsvSource({
    "SEGMENT, false, true",
    "SEGMENT_CACHED, false, true",
    "SEGMENT_PADDED, false, false",
    "CHRONICLE, false, true",
    "SEGMENT, true, true"
})
@Tag("slow")
@Tag("random")
class SegmentedLogCrashTest {
    static final LogOptions SMALL = new LogOptions(16 << 10, 4096);
    private static final double[] WRITTEN = {0, 1, 0.5, 0.9};

    final LogStorageKind kind;

    @TempDir
    Path temporary;

    private final long seed = TestSeeds.seed();
    private final Random random = new Random(seed);
    private final boolean isPowersafe;
    private final LogImages images;
    private final List<LogEntry> model = new ArrayList<>();

    /** The allowed states after a power cut: the one at the last sync, and each later one. */
    private final List<List<LogEntry>> allowed = new ArrayList<>();

    private final boolean isEncrypted;
    private LogStorage log;
    private int cuts;

    /** @param isPowersafe whether a write leaves the bytes beside it alone when the power fails */
    SegmentedLogCrashTest(LogStorageKind kind, boolean isEncrypted, boolean isPowersafe) {
        this.kind = kind;
        this.isEncrypted = isEncrypted;
        this.isPowersafe = isPowersafe;
        this.images = new LogImages(isPowersafe);
    }

    private LogStorage open(Path path, LogOptions options, Syncer syncer) {
        return open(kind, isEncrypted, path, options, syncer);
    }

    private static LogStorage open(
            LogStorageKind kind, boolean isEncrypted, Path path, LogOptions options, Syncer syncer) {
        return isEncrypted ? Encryptions.open(kind, path, options, syncer) : LogKinds.open(kind, path, options, syncer);
    }

    private List<LogEntry> recover(Path image) throws IOException {
        return recover(image, LogImages.NONE);
    }

    private List<LogEntry> recover(Path image, Syncer syncer) throws IOException {
        List<LogEntry> stored = LogImages.recover(image, syncer);
        return isEncrypted ? Encryptions.decrypt(stored) : stored;
    }

    private Path directory() {
        return temporary.resolve("log");
    }

    private void openLog() {
        SegmentedLogStorage.create(directory(), images);
        log = open(directory(), SMALL, images);
        allowed.add(List.of());
    }

    @AfterEach
    void closeLog() {
        if (log != null) {
            log.close();
        }
    }

    /** Appends some entries, at times in place of present ones. */
    private void appendAtRandom() {
        long from = model.isEmpty() || random.nextInt(8) > 0
                ? log.lastIndex() + 1
                : log.firstIndex() + random.nextInt(model.size());
        List<LogEntry> batch = entries(from, 1 + random.nextInt(60), allowed.size() + 100L * cuts + 1);
        model.removeIf(entry -> entry.index() >= from);
        model.addAll(batch);
        allowed.add(List.copyOf(model));
        log.append(batch);
    }

    private void sync() {
        log.sync();
        allowed.clear();
        allowed.add(List.copyOf(model));
    }

    private void cutPowerAndCheck() {
        try {
            Path image = temporary.resolve("image-" + cuts++);
            images.powerCut(directory(), image, random, WRITTEN[random.nextInt(WRITTEN.length)]);
            List<LogEntry> recovered = recover(image);
            assertThat(allowed).as("seed %d, power cut %d", seed, cuts).contains(recovered);
            assertThat(recover(image)).isEqualTo(recovered);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("case-27")
    @Tag("case-29")
    void aPowerCutAtAnyMomentLosesNothingThatWasSynced() {
        openLog();
        images.beforeForce(() -> {
            if (random.nextInt(3) == 0) {
                cutPowerAndCheck();
            }
        });
        for (int step = 0; step < 300; step++) {
            if (random.nextInt(3) == 0) {
                sync();
            } else if (random.nextInt(8) == 0) {
                log.idle();
            } else {
                appendAtRandom();
            }
            if (random.nextInt(4) == 0) {
                cutPowerAndCheck();
            }
        }
        assertThat(cuts).isPositive();
    }

    /** The remains of one power cut must not mislead the next recovery. */
    @Test
    @Tag("case-27")
    @Tag("case-29")
    void aLogOutlivesOnePowerCutAfterTheOther() throws IOException {
        Path image = directory();
        SegmentedLogStorage.create(image);
        allowed.add(List.of());
        for (int life = 0; life < 60; life++) {
            String context = "seed " + seed + ", life " + life;
            LogImages disk = new LogImages(isPowersafe);
            log = open(image, SMALL, disk);
            disk.takeAllForDurable(image);
            model.clear();
            if (log.lastIndex() >= log.firstIndex()) {
                model.addAll(log.read(log.firstIndex(), log.lastIndex(), Long.MAX_VALUE));
            }
            long first = log.firstIndex();
            assertThat(allowed)
                    .as(context)
                    .anyMatch(is -> is.equals(model) || (is.size() > model.size() && endsWith(is, model, first)));
            allowed.clear();
            allowed.add(List.copyOf(model));
            cuts++;
            for (int step = random.nextInt(30); step > 0; step--) {
                doAnything();
            }
            Path next = temporary.resolve("life-" + life);
            disk.powerCut(image, next, random, WRITTEN[random.nextInt(WRITTEN.length)]);
            log.close();
            image = next;
        }
    }

    /** Whether one list equals another one without the entries below an index. */
    private static boolean endsWith(List<LogEntry> all, List<LogEntry> last, long first) {
        return all.stream().filter(entry -> entry.index() >= first).toList().equals(last);
    }

    private void doAnything() {
        switch (random.nextInt(10)) {
            case 0 -> log.idle();
            case 1, 2, 3 -> sync();
            case 4 -> {
                if (!model.isEmpty()) {
                    sync();
                    log.truncatePrefix(log.firstIndex() + random.nextInt(model.size()));
                    model.removeIf(entry -> entry.index() < log.firstIndex());
                    allowed.add(List.copyOf(model));
                }
            }
            default -> appendAtRandom();
        }
    }

    @Test
    void aSyncOfTheLogIsOneSyncOfItsSegmentAndTheMarkFollows() {
        List<String> synced = new ArrayList<>();
        SegmentedLogStorage.create(directory());
        log = open(directory(), LogOptions.DEFAULT, (channel, file) -> {
            synced.add(file.getFileName().toString());
            channel.force(false);
        });
        synced.clear();
        log.append(entries(1, 5, 1));
        log.sync();
        assertThat(synced).as("the first sync of a segment").hasSize(2).last().isEqualTo(SegmentFiles.MARK);
        assertThat(log.hasIdleWork()).isFalse();

        synced.clear();
        for (int batch = 1; batch <= 20; batch++) {
            log.append(entries(log.lastIndex() + 1, 5, 1));
            log.sync();
            log.sync();
        }
        assertThat(synced).hasSize(20).doesNotContain(SegmentFiles.MARK);
        assertThat(log.hasIdleWork()).isTrue();

        synced.clear();
        log.append(entries(log.lastIndex() + 1, 5, 1));
        log.idle();
        log.idle();
        assertThat(synced).containsExactly(SegmentFiles.MARK);
        assertThat(log.hasIdleWork()).isFalse();
        assertThat(mark().number()).as("what was only appended is not covered").isEqualTo(21);

        log.sync();
        log.close();
        assertThat(mark().number()).isEqualTo(22);
    }

    @Test
    void theMarkFollowsAfterItsLimitOfRecordsOrBytes() {
        SegmentedLogStorage.create(directory());
        log = open(directory(), LogOptions.DEFAULT, (channel, file) -> {});
        for (int record = 1; record <= 2 * SyncedTail.MAX_UNMARKED_RECORDS; record++) {
            log.append(entries(record, 1, 1));
            log.sync();
            assertThat(mark().number()).isBetween(record - SyncedTail.MAX_UNMARKED_RECORDS + 1L, (long) record);
        }
        log.append(List.of(Entries.large(log.lastIndex() + 1, 1, SyncedTail.MAX_UNMARKED_BYTES)));
        log.sync();
        assertThat(log.hasIdleWork()).isFalse();
    }

    /** The power fails before each of the syncs that a change of segment takes. */
    @Test
    @Tag("case-27")
    @Tag("case-36")
    void aPowerCutAtAnyMomentOfAChangeOfSegmentLosesNothing() throws IOException {
        openLog();
        images.beforeForce(this::cutPowerAndCheck);
        while (SegmentFiles.list(directory()).size() < 4) {
            appendAtRandom();
            sync();
            cutPowerAndCheck();
        }
        log.idle();
        cutPowerAndCheck();
    }

    private DurableMark.Mark mark() {
        return DurableMark.peek(directory().resolve(SegmentFiles.MARK));
    }

    @Test
    void aRecordFarBehindTheLastSyncDoesNotNameIt() throws Exception {
        SegmentedLogStorage.create(directory());
        log = open(directory(), LogOptions.DEFAULT, Syncer.DISK);
        log.append(entries(1, 1, 1));
        log.sync();
        for (int record = 2; record <= LogRecord.MAX_LAG + 100; record++) {
            log.append(entries(record, 1, 1));
        }
        int said = 0;
        Path segment = SegmentFiles.list(directory()).lastEntry().getValue();
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.READ)) {
            SegmentScanner scanner = new SegmentScanner(channel, mark().salt());
            for (var record = scanner.next(); record != null; record = scanner.next()) {
                assertThat(record.header().durable()).isBetween(0L, 1L);
                said += (int) record.header().durable();
            }
        }
        assertThat(said).isEqualTo(LogRecord.MAX_LAG);
        log.sync();
        log.close();
        log = open(directory(), SMALL, Syncer.DISK);
        assertThat(log.lastIndex()).isEqualTo(LogRecord.MAX_LAG + 100);
    }

    @Test
    @Tag("case-40")
    void aRecoveryThatIsKilledAtEverySyncCanBeRepeated() throws IOException {
        openLog();
        byte[] mark = {};
        for (int step = 0; step < 40; step++) {
            appendAtRandom();
            if (step == 20) {
                sync();
                mark = Files.readAllBytes(directory().resolve(SegmentFiles.MARK));
            }
        }
        Path image = temporary.resolve("image");
        LogImages.copy(directory(), image);
        // The mark is as far behind as possible, so that there is much to recover.
        Files.write(image.resolve(SegmentFiles.MARK), mark);
        tearLastRecord(image);
        Path expectedImage = temporary.resolve("expected");
        LogImages.copy(image, expectedImage);
        List<LogEntry> expected = recover(expectedImage);
        assertThat(allowed).contains(expected);

        int kills = 0;
        for (boolean recovered = false; !recovered; kills++) {
            int[] untilKill = {kills};
            Syncer killed = (channel, file) -> {
                if (untilKill[0]-- == 0) {
                    throw new IOException("killed");
                }
                channel.force(false);
            };
            try {
                assertThat(recover(image, killed)).isEqualTo(expected);
                recovered = true;
            } catch (StorageException e) {
                assertThat(e).hasMessageContaining("killed");
            }
        }
        assertThat(kills).isGreaterThan(2);
        assertThat(recover(image)).isEqualTo(expected);
    }

    private static void tearLastRecord(Path image) throws IOException {
        Path last = SegmentFiles.list(image).lastEntry().getValue();
        try (FileChannel channel = FileChannel.open(last, StandardOpenOption.READ)) {
            SegmentScanner scanner = new SegmentScanner(channel, LogImages.salt(image));
            while (scanner.next() != null) {
                assertThat(scanner.position()).isPositive();
            }
            LogImages.flipBit(last, (scanner.position() - 8) * 8);
        } catch (DamagedRecordException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Tag("case-40")
    void aKilledProcessKeepsWhatItSyncedThroughKillsDuringRecovery() throws Exception {
        SegmentedLogStorage.create(directory());
        long acknowledged = 0;
        for (int life = 0; life < 3; life++) {
            try (ChildJvm writer = startWriter()) {
                for (int batch = 0; batch < 50; batch++) {
                    String line = writer.awaitLine("synced ");
                    assertThat(line).isNotNull();
                    acknowledged = Long.parseLong(line.substring("synced ".length()));
                }
            }
            try (ChildJvm killedWhileRecovering = startWriter()) {
                assertThat(killedWhileRecovering.awaitLine("opening")).isNotNull();
            }
        }
        log = open(directory(), SMALL, Syncer.DISK);
        assertThat(log.lastIndex()).isGreaterThanOrEqualTo(acknowledged);
        assertThat(log.read(1, acknowledged, Long.MAX_VALUE)).isEqualTo(entries(1, (int) acknowledged, 1));
    }

    private ChildJvm startWriter() throws IOException {
        List<String> flags = kind == LogStorageKind.CHRONICLE ? RuntimeFlags.needed() : List.of();
        return ChildJvm.start(
                List.of(), flags, Writer.class, directory().toString(), kind.name(), Boolean.toString(isEncrypted));
    }

    /** Appends and syncs until it is killed. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            System.out.println("opening");
            try (LogStorage log = open(
                    LogStorageKind.valueOf(arguments[1]),
                    Boolean.parseBoolean(arguments[2]),
                    Path.of(arguments[0]),
                    SMALL,
                    Syncer.DISK)) {
                while (true) {
                    log.append(entries(log.lastIndex() + 1, 7, 1));
                    log.sync();
                    System.out.println("synced " + log.lastIndex());
                }
            }
        }
    }

    @Test
    void aFailedOpenLeavesNothingOpen() throws IOException {
        openLog();
        appendAtRandom();
        sync();
        log.close();
        Path mark = directory().resolve(SegmentFiles.MARK);
        byte[] content = Files.readAllBytes(mark);
        Files.write(mark, new byte[content.length]);
        assertThatThrownBy(() -> open(directory(), SMALL, Syncer.DISK)).hasMessageContaining(mark.toString());
        Files.write(mark, content);
        log = open(directory(), SMALL, Syncer.DISK);
        assertThat(log.read(1, log.lastIndex(), Long.MAX_VALUE)).isEqualTo(model);
    }
}
