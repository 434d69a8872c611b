package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Recovers a log that was not closed properly, and rebuilds its index.
 *
 * <p>Records up to the {@link DurableMark} may have been acknowledged: if any bit of them is wrong, the log is refused. The
 * same holds for records that a later one proves to have been durable ({@link DurabilityProof}). All other records count as not
 * acknowledged. Intact ones are kept, and the log is cut at the first damaged one. Intact records behind the mark are written
 * again to a new segment ({@link UnprovenTail}), since they count as durable from now on.
 *
 * <p>A crash during recovery does no harm, because the same recovery can start again after each step:
 *
 * <ol><li>delete segments before the log's beginning <li>publish the new segment <li>delete the segments behind the mark's,
 * from the last to the first <li>cut the mark's segment at the mark <li>move the mark</ol>
 */
final class LogRecovery {
    private static final Log LOG = Log.of(LogRecovery.class);

    private final Path directory;
    private final DurableMark mark;
    private final DurableMark.Mark known;
    private final Syncer syncer;
    private final LogIndex index;
    private final SegmentStarts starts = new SegmentStarts();

    private NavigableMap<Integer, Path> segments;
    private UnprovenTail tail;
    /** The segment of the last intact record. */
    private int lastSegment;

    private long lastPosition;
    private long lastNumber;

    /** The file in which no record followed the last one. */
    private Path endFile;

    private long endPosition;

    private LogRecovery(Path directory, DurableMark mark, Syncer syncer, boolean findsEntries) {
        this.directory = directory;
        this.mark = mark;
        this.known = mark.mark();
        this.syncer = syncer;
        DurableMark.Base base = known.base();
        this.index = new LogIndex(base.firstIndex(), findsEntries);
        this.lastSegment = base.segment() - 1;
        this.lastNumber = base.recordsBefore();
    }

    /**
     * The recovered log.
     *
     * @param index of all entries
     * @param starts the beginning of each segment
     * @param lastSegment the number of the last remaining segment; below that of the first if there is none
     * @param lastNumber the number of the last record
     */
    record Recovered(LogIndex index, SegmentStarts starts, int lastSegment, long lastNumber) {}

    /**
     * Recovers the log of a directory. Afterwards all its segments are sealed.
     *
     * @param findsEntries whether the index stores the position of each entry
     */
    static Recovered recover(Path directory, DurableMark mark, Syncer syncer, boolean findsEntries) {
        return new LogRecovery(directory, mark, syncer, findsEntries).recover();
    }

    private Recovered recover() {
        try {
            ShiftedSegments.repair(directory, known.salt(), syncer);
            segments = SegmentFiles.list(directory);
            int lastFile = segments.isEmpty() ? 0 : segments.lastKey();
            segments.headMap(known.base().segment(), false).clear();
            try (UnprovenTail written =
                    new UnprovenTail(directory, Math.max(lastFile, known.base().segment() - 1) + 1, syncer)) {
                tail = written;
                boolean isWhole = scanSegments();
                if (lastNumber < known.number()) {
                    throw acknowledgedRecordsAreMissing();
                }
                if (isWhole && !segments.isEmpty()) {
                    refuseIfDurable(endFile, endPosition, "the records end here", null);
                }
                bringIntoOrder();
            }
            return new Recovered(index, starts, tail.isEmpty() ? lastSegment : tail.segment(), lastNumber);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("recover the log in", directory, e);
        }
    }

    private StorageException acknowledgedRecordsAreMissing() {
        String found = segments.isEmpty() ? "has no segment" : "ends with record " + lastNumber;
        return new StorageException("the log in " + directory + " " + found + ", but " + mark.file() + " says that "
                + known.number() + " records were acknowledged, the last in segment " + known.segment()
                + " up to position "
                + known.position() + " ("
                + SegmentFiles.sealed(directory, known.segment()).getFileName() + " or "
                + SegmentFiles.active(directory, known.segment()).getFileName() + ")");
    }

    /**
     * Reads the segments up to the first place where the records end or are damaged.
     *
     * @return whether the records ended without damage
     */
    private boolean scanSegments() {
        for (Map.Entry<Integer, Path> segment : segments.entrySet()) {
            Path file = segment.getValue();
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                if (!scanSegment(segment.getKey(), file, new SegmentScanner(channel, known.salt()))) {
                    return false;
                }
            } catch (IOException e) {
                throw new StorageException("cannot read " + file + ": " + e.getMessage(), e);
            }
        }
        return true;
    }

    /** Returns whether the next segment may continue this one. */
    private boolean scanSegment(int number, Path file, SegmentScanner scanner) throws IOException {
        long end = UnprovenTail.startBehind(number, segments, known);
        try {
            SegmentScanner.Scanned scanned = lastNumber + 1 < end ? scanner.next() : null;
            while (scanned != null) {
                checkContinues(scanned.header());
                take(number, scanned, scanner);
                scanned = lastNumber + 1 < end ? scanner.next() : null;
            }
        } catch (DamagedRecordException e) {
            long position = scanner.examined();
            if (known.covers(number, position)) {
                throw new StorageException(
                        "damaged log: " + file + " at position " + position + ": " + e.getMessage(), e);
            }
            refuseIfDurable(file, position, e.getMessage(), e);
            LOG.warn(
                    "Cutting {} at position {}, since nothing shows that later records were acknowledged: {}",
                    file,
                    position,
                    e.getMessage());
            return false;
        }
        if (number == known.segment() && scanner.position() < known.position()) {
            throw new StorageException("damaged log: " + file + " at position " + scanner.examined()
                    + ": the records end here, but were acknowledged up to position " + known.position());
        }
        if (endFile == null) {
            endFile = file;
            endPosition = scanner.examined();
        }
        return true;
    }

    private void take(int number, SegmentScanner.Scanned scanned, SegmentScanner scanner) throws IOException {
        int segment = number;
        int position = scanned.position();
        if (!known.covers(number, position)) {
            segment = tail.segment();
            position = tail.append(scanner.frameOf(scanned));
        }
        starts.note(segment, lastNumber, scanned.header().firstIndex());
        index.append(segment, position, scanned.header().length(), scanned.entries());
        lastNumber = scanned.header().number();
        lastSegment = number;
        lastPosition = scanner.position();
        endFile = null;
    }

    /** Refuses the log if the missing record was durable, although the mark does not cover it. */
    private void refuseIfDurable(Path file, long position, String what, DamagedRecordException cause)
            throws IOException {
        Optional<DurabilityProof> proof =
                DurabilityProof.search(segments, lastSegment, lastPosition, lastNumber + 1, known.salt());
        if (proof.isPresent()) {
            throw new StorageException(
                    "damaged log: " + file + " at position " + position + ": " + what + ", but " + proof.get(), cause);
        }
    }

    private void checkContinues(LogRecord.Header header) throws DamagedRecordException {
        if (header.number() != lastNumber + 1) {
            throw new DamagedRecordException("record " + header.number() + " comes after record " + lastNumber);
        }
        if (header.firstIndex() < index.firstIndex()) {
            throw new DamagedRecordException(
                    "entry " + header.firstIndex() + " in a log that begins with entry " + index.firstIndex());
        }
        if (header.firstIndex() > index.lastIndex() + 1) {
            throw new DamagedRecordException(
                    "entry " + header.firstIndex() + " follows entry " + index.lastIndex() + " of the log");
        }
    }

    /** Leaves the records that the mark covers in place, and keeps later ones only in the new segment. */
    private void bringIntoOrder() throws IOException {
        SegmentFiles.deleteBelow(directory, known.base().segment());
        tail.publish();
        for (Path later :
                segments.tailMap(known.segment(), false).descendingMap().values()) {
            Files.delete(later);
        }
        segments = segments.headMap(known.segment(), true);
        Path marked = segments.get(known.segment());
        if (marked != null) {
            cutBehind(marked, known.position());
        }
        seal();
        SegmentFiles.deleteChronicleTable(directory);
        syncer.forceDirectory(directory);
        if (!tail.isEmpty()) {
            mark.move(tail.segment(), tail.position(), lastNumber);
        }
    }

    /** Keeps padding behind the last record, because the kernel would write the record's block again to cut it off. */
    private void cutBehind(Path file, long lastRecord) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long end = FileSegmentWriter.endOfPadding(channel, lastRecord);
            if (channel.size() > end) {
                channel.truncate(end);
                syncer.force(channel, file);
            }
        }
    }

    private void seal() throws IOException {
        for (Map.Entry<Integer, Path> segment : segments.entrySet()) {
            Path sealed = SegmentFiles.sealed(directory, segment.getKey());
            if (!sealed.equals(segment.getValue())) {
                PlatformFiles.rename(segment.getValue(), sealed);
            }
        }
    }
}
