package io.balsa.raft.internal.storage.log;

import static io.balsa.raft.internal.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestSeeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Damage to the files of a log: a log with damaged acknowledged records is refused, and wrong bytes are never returned. */
@ParameterizedClass
@EnumSource(names = {"SEGMENT", "SEGMENT_CACHED", "CHRONICLE"})
@Tag("slow")
@Tag("random")
class SegmentedLogDamageTest {
    static final LogOptions SMALL = new LogOptions(16 << 10, 4096);
    private static final int FLIPS = 300;

    final LogStorageKind kind;

    @TempDir
    Path temporary;

    private final long seed = TestSeeds.seed();
    private final Random random = new Random(seed);

    /** The allowed states of the log when unacknowledged entries are cut at any place. */
    private final List<List<LogEntry>> allowed = new ArrayList<>();

    private List<LogEntry> acknowledged;

    @AutoClose
    private SegmentedLogStorage log;

    SegmentedLogDamageTest(LogStorageKind kind) {
        this.kind = kind;
    }

    private Path directory() {
        return temporary.resolve("log");
    }

    /**
     * Three segments of acknowledged records, of which the mark does not cover the last ones, and some records that are
     * written but not acknowledged.
     */
    @BeforeEach
    void writeLog() throws IOException {
        SegmentedLogStorage.create(directory());
        log = LogKinds.open(kind, directory(), SMALL, Syncer.DISK);
        List<LogEntry> written = new ArrayList<>();
        while (SegmentFiles.list(directory()).size() < 3) {
            append(written);
            log.sync();
        }
        for (int i = 0; i < 4; i++) {
            append(written);
            log.sync();
        }
        assertThat(log.hasIdleWork()).isTrue();
        acknowledged = List.copyOf(written);
        allowed.clear();
        allowed.add(acknowledged);
        for (int i = 0; i < 3; i++) {
            append(written);
        }
    }

    private void append(List<LogEntry> written) {
        List<LogEntry> batch = entries(written.size() + 1L, 20, 1);
        log.append(batch);
        written.addAll(batch);
        allowed.add(List.copyOf(written));
    }

    private Path copy(String name) throws IOException {
        Path copy = temporary.resolve(name);
        LogImages.copy(directory(), copy);
        return copy;
    }

    private static DurableMark.Mark mark(Path directory) {
        return DurableMark.peek(directory.resolve(SegmentFiles.MARK));
    }

    /**
     * The positions of a segment's records, each from its header to its end.
     *
     * @param marked whether the mark covers it
     * @param acknowledged whether it was synced
     */
    private record Extent(Path file, long from, long to, boolean marked, boolean acknowledged) {
        /** The same file in a copy of the log. */
        Path in(Path copy) {
            return copy.resolve(file.getFileName());
        }

        int length() {
            return (int) (to - from);
        }
    }

    private static AbstractThrowableAssert<?, ?> assertUnreadable(Path image) {
        return assertThatThrownBy(() -> LogImages.recover(image)).isInstanceOf(StorageException.class);
    }

    private List<Extent> extents(Path directory) throws IOException {
        DurableMark.Mark mark = mark(directory);
        List<Extent> extents = new ArrayList<>();
        for (var segment : SegmentFiles.list(directory).entrySet()) {
            try (FileChannel channel = FileChannel.open(segment.getValue(), StandardOpenOption.READ)) {
                SegmentScanner scanner = new SegmentScanner(channel, mark.salt());
                for (var record = scanner.next(); record != null; record = scanner.next()) {
                    extents.add(new Extent(
                            segment.getValue(),
                            record.position(),
                            scanner.position(),
                            mark.covers(segment.getKey(), record.position()),
                            record.header().firstIndex() <= acknowledged.size()));
                }
            } catch (DamagedRecordException e) {
                throw new AssertionError(e);
            }
        }
        return extents;
    }

    @Test
    @Tag("case-29")
    @Tag("case-30")
    void aFlippedBitInAnyRecordIsRefusedIfItWasAcknowledgedAndCutIfNot() throws IOException {
        List<Extent> all = extents(directory());
        assertThat(all)
                .anyMatch(Extent::marked)
                .anyMatch(extent -> extent.acknowledged() && !extent.marked())
                .anyMatch(extent -> !extent.acknowledged());
        for (int flip = 0; flip < FLIPS; flip++) {
            // Most flips are aimed at the last records of both kinds, where the decision changes.
            Extent extent = all.get(flip % 2 == 0 ? all.size() - 1 - random.nextInt(8) : random.nextInt(all.size()));
            long bit = extent.from() * 8 + random.nextLong(extent.length() * 8L);
            String context = "seed " + seed + ", bit " + bit + " of " + extent;
            Path damaged = copy("flip-" + flip);
            Path file = extent.in(damaged);
            LogImages.flipBit(file, bit);
            if (extent.acknowledged()) {
                assertThatThrownBy(() -> LogImages.recover(damaged))
                        .as(context)
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining("damaged log: " + file + " at position " + extent.from());
                assertThat(file).as(context).exists();
            } else {
                assertThat(allowed).as(context).contains(LogImages.recover(damaged));
            }
        }
    }

    /** The scan skips Chronicle's own metadata. A flipped bit must not make a record look like metadata. */
    @Test
    void aRecordThatIsMarkedAsMetadataIsReportedAsDamaged() throws IOException {
        int turn = 0;
        for (Extent extent : extents(directory())) {
            if (extent.acknowledged()) {
                Path damaged = copy("metadata-" + turn++);
                Path file = extent.in(damaged);
                LogImages.flipBit(file, extent.from() * 8 + 30);
                assertUnreadable(damaged)
                        .hasMessageContaining("damaged log: " + file + " at position " + extent.from());
            }
        }
        assertThat(turn).isPositive();
    }

    @Test
    @Tag("case-30")
    void aFlippedBitAnywhereElseNeverChangesWhatIsServed() throws IOException {
        for (int flip = 0; flip < FLIPS; flip++) {
            Path damaged = copy("flip-" + flip);
            List<Path> files = List.copyOf(SegmentFiles.list(damaged).values());
            Path file = files.get(random.nextInt(files.size()));
            // The first bytes hold Chronicle's header and index. A flipped bit there may or may not matter.
            long bit = random.nextLong(flip % 2 == 0 ? 3000 * 8 : (16 << 10) * 8);
            LogImages.flipBit(file, bit);
            String context = "seed " + seed + ", bit " + bit + " of " + file;
            try {
                assertThat(allowed).as(context).contains(LogImages.recover(damaged));
            } catch (StorageException e) {
                assertThat(e).as(context).hasMessageContaining(damaged.toString());
            }
        }
    }

    @Test
    @Tag("case-29")
    void aFlippedBitInTheMarkDoesNotMoveIt() throws IOException {
        Path mark = directory().resolve(SegmentFiles.MARK);
        DurableMark.Mark expected = mark(directory());
        for (long bit = 0; bit < Files.size(mark) * 8; bit += 1 + random.nextInt(20)) {
            LogImages.flipBit(mark, bit);
            assertThat(mark(directory())).as("seed %d, bit %d", seed, bit).isEqualTo(expected);
            LogImages.flipBit(mark, bit);
        }
    }

    @Test
    @Tag("case-29")
    void aTailThatWasNeverAcknowledgedMayBeTornAnywhere() throws IOException {
        List<Extent> unacknowledged = extents(directory()).stream()
                .filter(extent -> !extent.acknowledged())
                .toList();
        Extent last = unacknowledged.get(unacknowledged.size() - 1);
        for (long length = unacknowledged.get(0).from(); length < last.to(); length += 1 + random.nextInt(40)) {
            Path torn = copy("torn-" + length);
            Path file = last.in(torn);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
            if (random.nextBoolean()) {
                byte[] garbage = new byte[random.nextInt(200)];
                random.nextBytes(garbage);
                Files.write(file, garbage, StandardOpenOption.APPEND);
            }
            assertThat(allowed).as("seed %d, length %d", seed, length).contains(LogImages.recover(torn));
        }
    }

    @Test
    @Tag("case-33")
    void aMissingOrEmptySegmentIsAnErrorNotAShorterLog() throws IOException {
        int segments = SegmentFiles.list(directory()).size();
        for (int segment = 0; segment < segments; segment++) {
            Path missing = copy("missing-" + segment);
            Files.delete(List.copyOf(SegmentFiles.list(missing).values()).get(segment));
            assertUnreadable(missing).hasMessageContaining(missing.toString());
            Path empty = copy("empty-" + segment);
            Files.write(List.copyOf(SegmentFiles.list(empty).values()).get(segment), new byte[0]);
            assertUnreadable(empty).hasMessageContaining(empty.toString());
        }
    }

    @Test
    @Tag("case-33")
    void aLogWithoutAnySegmentIsAnErrorIfItHadRecords() throws IOException {
        Path gone = copy("gone");
        for (Path segment : SegmentFiles.list(gone).values()) {
            Files.delete(segment);
        }
        assertThatThrownBy(() -> LogKinds.open(kind, gone, LogOptions.DEFAULT, Syncer.DISK))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(gone + " has no segment")
                .hasMessageContaining("were acknowledged");
        assertThatThrownBy(() -> SegmentedLogStorage.create(gone)).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> LogKinds.open(kind, temporary.resolve("nowhere"), LogOptions.DEFAULT, Syncer.DISK))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("nowhere");
    }

    @Test
    @Tag("case-30")
    void aBitThatFlipsWhileTheLogIsOpenIsNoticedByTheNextRead() throws IOException {
        List<LogEntry> all = allowed.get(allowed.size() - 1);
        for (Extent extent : extents(directory())) {
            long bit = extent.from() * 8 + random.nextLong(extent.length() * 8L);
            LogImages.flipBit(extent.file(), bit);
            assertThatThrownBy(() -> log.read(1, log.lastIndex(), Long.MAX_VALUE))
                    .as("seed %d, bit %d of %s", seed, bit, extent)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining(extent.file() + " at position " + extent.from());
            LogImages.flipBit(extent.file(), bit);
        }
        assertThat(log.read(1, log.lastIndex(), Long.MAX_VALUE)).isEqualTo(all);
    }

    @Test
    @Tag("case-30")
    void aSegmentThatIsReplacedByAnotherIsRefused() throws IOException {
        Path swapped = copy("swapped");
        NavigableMap<Integer, Path> segments = SegmentFiles.list(swapped);
        Path first = segments.firstEntry().getValue();
        Path second = segments.higherEntry(segments.firstKey()).getValue();
        byte[] content = Files.readAllBytes(first);
        Files.write(first, Files.readAllBytes(second));
        Files.write(second, content);
        assertUnreadable(swapped).hasMessageContaining(first.toString());
    }

    /** Restores an older mark, as if the process had been killed before it moved the mark. */
    private void putBackMark(byte[] mark) throws IOException {
        Files.write(directory().resolve(SegmentFiles.MARK), mark);
    }

    private void beginAnew() throws IOException {
        log.close();
        try (var files = Files.newDirectoryStream(directory())) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        SegmentedLogStorage.create(directory());
        log = LogKinds.open(kind, directory(), SMALL, Syncer.DISK);
        acknowledged = List.of();
    }

    private void appendAndSync(int batches) {
        for (int batch = 0; batch < batches; batch++) {
            log.append(entries(log.lastIndex() + 1, 20, 1));
            log.sync();
        }
        acknowledged = log.read(1, log.lastIndex(), Long.MAX_VALUE);
    }

    private void assertRefused(Path image, Extent extent) {
        assertUnreadable(image)
                .hasMessageContaining("damaged log: " + extent.in(image))
                .hasMessageContaining(" was durable before record ");
        LogReport report = new LogVerifier(image).verify();
        assertThat(report.damages()).first().satisfies(damage -> {
            assertThat(damage.file()).isEqualTo(extent.in(image));
            assertThat(damage.what()).contains(" was durable before record ");
        });
    }

    @Test
    @Tag("case-29")
    @Tag("case-30")
    void anErasedRecordIsNoticedIfALaterOneProvesThatItWasDurable() throws IOException {
        beginAnew();
        appendAndSync(6);
        List<Extent> all = extents(directory());
        assertThat(all).filteredOn(extent -> !extent.marked()).hasSize(5);
        for (int record = 1; record < 5; record++) {
            Extent extent = all.get(record);
            Path wiped = copy("wiped-" + record);
            LogImages.overwrite(extent.in(wiped), extent.from(), new byte[extent.length()]);
            assertRefused(wiped, extent);
            // This holds also if the later records are torn, as long as one header is intact.
            Path torn = copy("torn-" + record);
            Path file = extent.in(torn);
            LogImages.flipBit(file, extent.from() * 8 + 100);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(all.get(record + 1).from() + SegmentScanner.EXCERPT_HEADER_BYTES + 40);
            }
            assertRefused(torn, extent);
        }
    }

    @Test
    @Tag("case-29")
    void damageToTheLastSyncedRecordsIsCutBeforeTheMarkFollowsAndRefusedAfterwards() throws IOException {
        beginAnew();
        appendAndSync(6);
        List<Extent> all = extents(directory());
        Extent last = all.get(all.size() - 1);
        Path before = copy("before");
        assertThat(new LogVerifier(before).verify().durable())
                .startsWith("record 1, position ")
                .endsWith("; later records prove it up to record 5");
        log.idle();
        Path after = copy("after");
        assertThat(new LogVerifier(after).verify().durable())
                .startsWith("record 6, position ")
                .doesNotContain("later records");
        for (Path image : List.of(before, after)) {
            LogImages.flipBit(last.in(image), last.to() * 8 - 100);
        }
        assertThat(LogImages.recover(before)).isEqualTo(entries(1, 100, 1));
        assertUnreadable(after).hasMessageContaining("damaged log: " + last.in(after) + " at position " + last.from());
    }

    @Test
    @Tag("case-29")
    void aDiskThatDropsASyncedTailIsNoticedOnceTheMarkHasFollowed() throws IOException {
        beginAnew();
        appendAndSync(6);
        Extent dropped = extents(directory()).get(4);
        log.idle();
        Path lied = copy("lied");
        Path file = dropped.in(lied);
        LogImages.overwrite(file, dropped.from(), new byte[(int) (Files.size(file) - dropped.from())]);
        assertUnreadable(lied)
                .hasMessageContaining("damaged log: " + file)
                .hasMessageContaining("were acknowledged up to position");
    }

    @Test
    @Tag("case-29")
    @Tag("case-30")
    void aRecordInTheNextSegmentCanBeAProof() throws IOException {
        beginAnew();
        appendAndSync(2);
        byte[] mark = Files.readAllBytes(directory().resolve(SegmentFiles.MARK));
        while (SegmentFiles.list(directory()).size() < 2) {
            appendAndSync(1);
        }
        putBackMark(mark);
        List<Extent> all = extents(directory());
        Path first = all.get(0).file();
        int last =
                (int) all.stream().filter(extent -> extent.file().equals(first)).count() - 1;
        Path damaged = copy("damaged");
        LogImages.flipBit(damaged.resolve(first.getFileName()), all.get(last).to() * 8 - 100);
        assertRefused(damaged, all.get(last));
        Path ended = copy("ended");
        Extent gone = all.get(last - 1);
        LogImages.overwrite(
                ended.resolve(first.getFileName()), gone.from(), new byte[(int) (Files.size(first) - gone.from())]);
        assertUnreadable(ended).hasMessageContaining(" was durable before record ");
    }

    /** A client can store any bytes in an entry, including those of a record. */
    @Test
    @Tag("case-29")
    void aPayloadThatLooksLikeARecordProvesNothing() throws IOException {
        beginAnew();
        appendAndSync(3);
        ByteBuffer payload = ByteBuffer.allocate(20 * 72);
        for (long number = 1; number <= 20; number++) {
            List<LogEntry> empty = List.of(new LogEntry(1, 1, EntryType.NO_OP, 0, new byte[0]));
            payload.put(new LogRecordEncoder(random.nextInt()).encode(empty, number, 1, LogRecord.lengthOf(empty), 0));
        }
        for (int shift = 0; shift < 4; shift++) {
            payload.limit(payload.position()).position(shift);
            byte[] bytes = new byte[payload.remaining()];
            payload.get(bytes);
            log.append(List.of(new LogEntry(log.lastIndex() + 1, 1, EntryType.COMMAND, 0, bytes)));
        }
        Extent torn = extents(directory()).get(3);
        Path image = copy("image");
        LogImages.flipBit(torn.in(image), torn.from() * 8 + 100);
        assertThat(LogImages.recover(image)).isEqualTo(acknowledged);
    }

    @Test
    void aLogOfRecordsThatProveNothingIsReadAndGoesOnInTheNewVersion() throws IOException {
        log.close();
        LogImages.toFirstVersion(directory());
        Path damaged = copy("damaged");
        List<Extent> all = extents(directory());
        log = LogKinds.open(kind, directory(), SMALL, Syncer.DISK);
        List<LogEntry> written = new ArrayList<>(allowed.get(allowed.size() - 1));
        assertThat(log.read(1, log.lastIndex(), Long.MAX_VALUE)).isEqualTo(written);
        appendAndSync(5);
        log.close();
        log = LogKinds.open(kind, directory(), SMALL, Syncer.DISK);
        assertThat(mark(directory()).salt()).isNotZero();
        written.addAll(entries(written.size() + 1L, 100, 1));
        assertThat(log.read(1, log.lastIndex(), Long.MAX_VALUE)).isEqualTo(written);

        Extent marked = all.stream().filter(Extent::marked).toList().get(3);
        LogImages.flipBit(marked.in(damaged), marked.from() * 8 + 400);
        assertUnreadable(damaged).hasMessageContaining("damaged log: ");
    }
}
