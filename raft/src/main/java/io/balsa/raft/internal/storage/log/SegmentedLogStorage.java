package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.RunningCopy;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The durable log of one group, in files called segments. A {@link SegmentWriter} writes them. All kinds of log have the same
 * format, so a node may change from one to another.
 *
 * <p>One record holds one appended batch, unless that is very large. Nothing is overwritten: an entry replaces all earlier
 * ones at its index and above. The index in memory, rebuilt when the log is opened, knows the latest.
 *
 * <p>{@link #sync} makes entries durable by a sync of the segment's file. The {@link DurableMark} follows later. A failed
 * write or sync is final: the content of the disk is then unknown, and a second sync would report success for pages that the
 * kernel has already dropped.
 *
 * <p>Each record that is read from disk is checked: its checksums, its index and its term.
 */
public abstract class SegmentedLogStorage implements LogStorage, HasSegments {
    /** The largest payload of an entry. */
    public static final int MAX_PAYLOAD_BYTES = 8 << 20;

    /** Larger batches are split into records of about this size, because readers read whole records. */
    static final int SPLIT_BYTES = 256 << 10;

    private final DurableMark mark;
    private final Path directory;
    private final LogIndex index;
    private final SegmentStarts starts;
    private final SegmentReader reader;
    private final SegmentWriter writer;
    private final NeededLogFiles needed;

    private final SyncedTail synced;
    private final LogRecordEncoder encoder;
    private final int maxPayloadBytes;
    private long lastNumber;
    private long unsyncedBytes;

    private boolean endsSegment;
    private StorageException failure;
    private boolean closed;

    /** @param opened by {@link #open} */
    SegmentedLogStorage(Opened opened) {
        this.directory = opened.directory();
        this.mark = opened.mark();
        this.index = opened.recovered().index();
        this.starts = opened.recovered().starts();
        this.lastNumber = opened.recovered().lastNumber();
        this.reader = new SegmentReader(directory, mark.mark().salt());
        this.writer = opened.writer();
        this.synced = new SyncedTail(mark);
        this.encoder = new LogRecordEncoder(mark.mark().salt());
        this.maxPayloadBytes = opened.options().maxPayloadBytes();
        this.needed = new NeededLogFiles(directory, reader);
        needed.addRecovered(starts.segments());
        needed.addWritten(writer.segment());
    }

    /**
     * A log after its recovery.
     *
     * @param writer of the segment that follows
     */
    record Opened(
            Path directory,
            LogOptions options,
            DurableMark mark,
            LogRecovery.Recovered recovered,
            SegmentWriter writer) {}

    /** Creates the writer of one kind of log. */
    @FunctionalInterface
    interface WriterFactory {
        /** Begins a segment. */
        SegmentWriter begin(Path directory, int firstSegment, LogOptions options, Syncer syncer);
    }

    /**
     * Creates an empty log, and its directory if that is missing. Does nothing if there is an empty log, so that an
     * interrupted format can be repeated.
     *
     * @throws StorageException if there is a log with records, or the directory can't be written
     */
    public static void create(Path directory) {
        create(directory, Syncer.DISK);
    }

    static void create(Path directory, Syncer syncer) {
        Path markFile = directory.resolve(SegmentFiles.MARK);
        try {
            PrivateFiles.createDirectories(directory);
            if (holdsRecords(directory)) {
                throw new StorageException("there is a log in " + directory + " already");
            }
            DurableMark.create(markFile, syncer);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("create a log in", markFile, e);
        }
    }

    /**
     * The index with which a closed log begins.
     *
     * @throws StorageException if its mark can't be read
     */
    public static long firstIndexIn(Path directory) {
        return DurableMark.peek(directory.resolve(SegmentFiles.MARK)).base().firstIndex();
    }

    /** Deletes the files that a closed log keeps for reuse. */
    public static void deleteSpares(Path directory) throws IOException {
        for (Path spare : SegmentFiles.spares(directory)) {
            Files.delete(spare);
        }
    }

    /**
     * Whether a directory has or had records of a log.
     *
     * @throws StorageException if the files can't be read
     */
    public static boolean holdsRecords(Path directory) throws IOException {
        Path markFile = directory.resolve(SegmentFiles.MARK);
        if (!Files.isDirectory(directory)) {
            return false;
        }
        // The full list would reject shifted segments, which the recovery has yet to repair.
        if (!SegmentFiles.listActive(directory).isEmpty()
                || !SegmentFiles.list(directory).isEmpty()) {
            return true;
        }
        if (!Files.exists(markFile)) {
            return false;
        }
        DurableMark.Mark mark = DurableMark.peek(markFile);
        return mark.number() > 0 || !mark.base().equals(DurableMark.Base.NEW);
    }

    /**
     * Opens a log, and recovers it if it was not closed.
     *
     * @throws StorageException if the log is missing, or acknowledged entries are missing or damaged
     */
    static Opened open(Path directory, LogOptions options, Syncer syncer, WriterFactory writers) {
        if (!Files.isDirectory(directory)) {
            throw new StorageException("the log is missing: there is no directory " + directory);
        }
        DurableMark mark = DurableMark.open(directory.resolve(SegmentFiles.MARK), syncer);
        try {
            LogRecovery.Recovered recovered = LogRecovery.recover(directory, mark, syncer, options.isOfGroups());
            ensureSalt(mark);
            SegmentWriter writer = writers.begin(directory, recovered.lastSegment() + 1, options, syncer);
            return new Opened(directory, options, mark, recovered, writer);
        } catch (RuntimeException | Error e) {
            try {
                mark.close();
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private static void ensureSalt(DurableMark mark) {
        try {
            mark.ensureSalt();
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write to", mark.file(), e);
        }
    }

    @Override
    public void append(List<LogEntry> appended) {
        checkUsable();
        Entries entries = Entries.copyOf(appended);
        LogChecks.checkAppend(entries, firstIndex(), lastIndex());
        LogChecks.checkPayloads(entries, maxPayloadBytes);
        EntryBytes.split(entries, SPLIT_BYTES, 0, this::appendRecord);
    }

    @Override
    public void endSegment() {
        endsSegment = true;
    }

    private void appendRecord(Entries entries) {
        RunningCopy.awaitSpace();
        int length = LogRecord.lengthOf(entries);
        try {
            if (endsSegment || !writer.hasRoomFor(length)) {
                endsSegment = false;
                // The mark covers the whole segment before the next one exists.
                syncSegment();
                synced.moveMark();
                needed.recreateDeletedDirectory();
                beginNextSegment();
            }
            long number = lastNumber + 1;
            int position =
                    writer.append(encoder.encode(entries, number, synced.lagOf(number), length, writer.recordOffset()));
            starts.note(writer.segment(), lastNumber, entries.get(0).index());
            lastNumber = number;
            unsyncedBytes += length;
            index.append(writer.segment(), position, length, entries);
        } catch (StorageException e) {
            throw failed(e);
        } catch (IOException e) {
            throw failed(DurableFiles.writeFailure("write to", mark.file(), e));
        }
    }

    private void beginNextSegment() {
        writer.beginNextSegment();
        needed.addWritten(writer.segment());
    }

    /** The files without which this log can't be opened again. */
    public NeededLogFiles neededFiles() {
        return needed;
    }

    @Override
    public void sync() {
        checkUsable();
        try {
            syncSegment();
            if (synced.isFarAheadOfMark()) {
                synced.moveMark();
            }
        } catch (StorageException e) {
            throw failed(e);
        } catch (IOException e) {
            throw failed(DurableFiles.writeFailure("sync", mark.file(), e));
        }
    }

    private void syncSegment() {
        if (unsyncedBytes > 0) {
            writer.sync();
            synced.synced(writer.segment(), writer.position(), lastNumber, unsyncedBytes);
            unsyncedBytes = 0;
        }
    }

    @Override
    public boolean hasIdleWork() {
        return synced.isAheadOfMark();
    }

    @Override
    public void idle() {
        checkUsable();
        try {
            synced.moveMark();
        } catch (IOException e) {
            throw failed(DurableFiles.writeFailure("sync", mark.file(), e));
        }
    }

    /** Records a failure, so that nothing is written any more. */
    private StorageException failed(StorageException e) {
        failure = e;
        return e;
    }

    private void checkUsable() {
        Invariant.check(!closed, "a closed log is not written to");
        if (failure != null) {
            throw new StorageException(
                    "the log can't be used after an earlier failure: " + failure.getMessage(), failure);
        }
    }

    @Override
    public long firstIndex() {
        return index.firstIndex();
    }

    @Override
    public long lastIndex() {
        return index.lastIndex();
    }

    @Override
    public long sizeInBytes(long fromIndex, long toIndex) {
        return index.segmentBytes(fromIndex, toIndex);
    }

    @Override
    public long termAt(long wanted) {
        LogChecks.checkIndex(wanted, firstIndex(), lastIndex());
        return index.termAt(wanted);
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        LogChecks.checkRange(fromIndex, toIndex, firstIndex(), lastIndex());
        if (fromIndex == toIndex) {
            return List.copyOf(readFrom(fromIndex, true));
        }
        return RecordReads.read(fromIndex, toIndex, maxBytes, next -> readFrom(next, false));
    }

    /**
     * The entries of one record from an index on, without those that were replaced later.
     *
     * @param alone whether the first of them is enough
     */
    private List<LogEntry> readFrom(long wanted, boolean alone) {
        while (true) {
            LogChecks.checkIndex(wanted, firstIndex(), lastIndex());
            LogIndex.Location location = index.locate(wanted);
            List<LogEntry> entries;
            try {
                entries = alone ? List.of(readAlone(location, wanted)) : readFrom(location, wanted);
            } catch (StorageException e) {
                if (index.isAt(wanted, location)) {
                    throw e;
                }
                // The segment was deleted meanwhile. Look the entry up again, or report that the log no longer has it.
                continue;
            }
            if (index.agreesWith(entries)) {
                return entries;
            }
            // If the writer replaced the entry meanwhile, look it up again. Otherwise the disk returned wrong data.
            if (index.isAt(wanted, location)) {
                throw reader.damaged(location, "an entry has another term than when it was written");
            }
        }
    }

    private LogEntry readAlone(LogIndex.Location location, long wanted) {
        Optional<LogIndex.Part> part = index.find(wanted);
        return part.isPresent() ? reader.read(part.get(), wanted) : reader.read(location, wanted);
    }

    private List<LogEntry> readFrom(LogIndex.Location location, long wanted) {
        List<LogEntry> record = reader.read(location);
        int from = (int) (wanted - location.firstIndex());
        int to = (int) (location.lastIndex() - location.firstIndex() + 1);
        if (to > record.size()) {
            throw reader.damaged(location, "the record has only " + record.size() + " entries");
        }
        return record.subList(from, to);
    }

    @Override
    public List<LogEntry> configurations() {
        return index.configurations();
    }

    /** Deletes whole segments, so many entries below the index may stay. */
    @Override
    public void truncatePrefix(long firstIndexToKeep) {
        checkUsable();
        LogChecks.checkTruncatePrefix(firstIndexToKeep, firstIndex(), lastIndex());
        // Entries that replaced others must be durable before the segment with the others is deleted.
        sync();
        if (firstIndexToKeep > lastIndex()) {
            if (lastIndex() >= firstIndex()) {
                reset(firstIndexToKeep);
            }
            return;
        }
        Optional<DurableMark.Base> base = starts.lastBefore(index, firstIndexToKeep);
        if (base.isPresent()) {
            moveBeginning(base.get(), () -> {
                starts.forgetBelow(base.get().segment());
                index.truncateBelow(base.get().firstIndex());
            });
        }
    }

    @Override
    public void reset(long firstIndex) {
        checkUsable();
        LogChecks.checkReset(firstIndex);
        int segment = writer.segment() + 1;
        moveBeginning(new DurableMark.Base(segment, lastNumber, firstIndex), () -> {
            beginNextSegment();
            starts.forgetBelow(segment);
            index.reset(firstIndex);
            unsyncedBytes = 0;
        });
    }

    /**
     * Moves the beginning of the log. This takes effect in one step, when the mark is moved. Segments before the beginning
     * are ignored from then on, also if they can't be deleted.
     */
    private void moveBeginning(DurableMark.Base base, Runnable takeUp) {
        try {
            needed.recreateDeletedDirectory();
            synced.moveMark(base);
            needed.forgetBelow(base.segment());
            takeUp.run();
            for (Path earlier :
                    SegmentFiles.list(directory).headMap(base.segment(), false).values()) {
                writer.retire(earlier);
            }
            reader.forgetBelow(base.segment());
        } catch (StorageException e) {
            throw failed(e);
        } catch (IOException e) {
            throw failed(DurableFiles.writeFailure("drop segments of", directory, e));
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        // Each resource is closed, also if closing another one fails.
        try (mark;
                needed;
                reader;
                writer) {
            if (failure == null) {
                synced.moveMark();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close the log of " + mark.file() + ": " + e.getMessage(), e);
        }
    }
}
