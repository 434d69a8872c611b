package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.encryption.EntryCipher;
import io.balsa.raft.internal.storage.files.Damage;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the whole log of a stopped node and reports its content and all damage. Changes nothing. */
public final class LogVerifier {
    private final Path directory;
    /** Reads the records of groups. Empty for the log of a node. */
    private final Optional<JournalScan> groups;

    private NavigableMap<Integer, Path> files = new TreeMap<>();
    private final List<LogReport.Segment> found = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<Damage> damages = new ArrayList<>();
    private DurableMark.Mark mark;
    private LogIndex index;
    private long lastNumber;
    private long entries;

    /** The segment of the last intact record before any damage; below the first segment if there is none. */
    private int lastSegment;

    private long lastPosition;

    /** The last record that a later one proves to have been durable. */
    private long provenNumber;

    /** Whether records of groups are encrypted. */
    private boolean hidesGroups;

    /** False after damage. The following records then need not continue the ones before. */
    private boolean continues = true;

    /** For the log of a node. */
    LogVerifier(Path directory) {
        this(directory, false);
    }

    public LogVerifier(Path directory, boolean isOfGroups) {
        this.directory = directory;
        this.groups = isOfGroups ? Optional.of(new JournalScan()) : Optional.empty();
    }

    public LogReport verify() {
        Path markFile = directory.resolve(SegmentFiles.MARK);
        try {
            mark = DurableMark.peek(markFile);
            index = new LogIndex(mark.base().firstIndex());
            lastNumber = mark.base().recordsBefore();
            files = SegmentFiles.list(directory);
            verifySegments(files);
            if (hidesGroups) {
                notes.add("the log is encrypted, so the logs of its groups are neither checked nor listed");
            } else if (continues && groups.isPresent()) {
                describe(groups.get());
            }
        } catch (StorageException | IOException e) {
            damages.add(new Damage(mark == null ? markFile : directory, 0, e.getMessage()));
        }
        return report();
    }

    private void describe(JournalScan scan) {
        try {
            for (JournalScan.Found group : scan.groups()) {
                LogIndex has = group.index();
                notes.add("group '" + group.name() + "', store id " + group.storeId() + ": "
                        + (has.lastIndex() < has.firstIndex()
                                ? "no entries; the next one is " + has.firstIndex()
                                : "entries " + has.firstIndex() + " to " + has.lastIndex()));
            }
        } catch (DamagedRecordException e) {
            damages.add(new Damage(directory, 0, e.getMessage()));
        }
    }

    private void verifySegments(NavigableMap<Integer, Path> segments) throws IOException {
        int first = mark.base().segment();
        if (!segments.headMap(first, false).isEmpty()) {
            notes.add(segments.headMap(first, false).size()
                    + " segments before the beginning of the log will be deleted when the node starts");
        }
        for (Map.Entry<Integer, Path> segment : segments.tailMap(first, true).entrySet()) {
            try (FileChannel channel = FileChannel.open(segment.getValue(), StandardOpenOption.READ)) {
                if (!verify(segment.getKey(), segment.getValue(), channel)) {
                    return;
                }
            } catch (IOException e) {
                damages.add(new Damage(segment.getValue(), 0, "it can't be read: " + e.getMessage()));
                continues = false;
            }
        }
        if (continues && lastNumber < mark.number()) {
            Path file = fileOf(mark.segment());
            damages.add(new Damage(
                    file,
                    mark.position(),
                    (Files.exists(file) ? "" : "the file is missing: ") + "the log ends with record " + lastNumber
                            + ", but records up to " + mark.number() + " were acknowledged, which end here"));
        } else if (continues) {
            Path file = files.getOrDefault(lastSegment, directory);
            proof().ifPresent(
                            proof -> damages.add(new Damage(file, lastPosition, "the records end here, but " + proof)));
        }
    }

    /** A proof that the record after the last intact one was durable. */
    private Optional<DurabilityProof> proof() throws IOException {
        return DurabilityProof.search(
                // A copy, since a view refuses keys below its first segment, and an empty log ends there.
                new TreeMap<>(files.tailMap(mark.base().segment(), true)),
                lastSegment,
                lastPosition,
                lastNumber + 1,
                mark.salt());
    }

    /** The file of a segment. If it is missing, the name that it has after a start of the node. */
    private Path fileOf(int segment) {
        return files.getOrDefault(segment, SegmentFiles.sealed(directory, segment));
    }

    /** Returns whether the next segment may continue this one. */
    private boolean verify(int number, Path file, FileChannel channel) throws IOException {
        SegmentScanner scanner = new SegmentScanner(channel, mark.salt());
        long records = 0;
        long lowest = 0;
        long highest = 0;
        boolean mayGoOn = true;
        try {
            long end = UnprovenTail.startBehind(number, files, mark);
            SegmentScanner.Scanned scanned = lastNumber + 1 < end ? scanner.next() : null;
            while (scanned != null) {
                take(number, scanned, scanner.position());
                long recordsFirst = scanned.header().firstIndex();
                lowest = records == 0 ? recordsFirst : Math.min(lowest, recordsFirst);
                highest = Math.max(highest, recordsFirst + scanned.entries().size() - 1);
                records++;
                scanned = lastNumber + 1 < end ? scanner.next() : null;
            }
            if (number == mark.segment() && scanner.position() < mark.position()) {
                damaged(
                        file,
                        scanner.examined(),
                        "the records end here, but were acknowledged up to position " + mark.position());
            }
        } catch (DamagedRecordException e) {
            mayGoOn = damageAt(number, file, scanner.examined(), e.getMessage());
        }
        found.add(new LogReport.Segment(file, channel.size(), records, lowest, highest));
        return mayGoOn;
    }

    private boolean damageAt(int segment, Path file, long position, String what) throws IOException {
        if (mark.covers(segment, position)) {
            damaged(file, position, what);
            return true;
        }
        Optional<DurabilityProof> proof = continues ? proof() : Optional.empty();
        if (proof.isPresent()) {
            damaged(file, position, what + ", but " + proof.get());
            return true;
        }
        notes.add(
                file + " at position " + position + ": " + what
                        + "; nothing shows that later records were acknowledged, so the node will cut the log here when it starts");
        return false;
    }

    private void damaged(Path file, long position, String what) {
        damages.add(new Damage(file, position, what));
        continues = false;
    }

    private void take(int segment, SegmentScanner.Scanned scanned, long end) throws DamagedRecordException {
        LogRecord.Header header = scanned.header();
        if (continues) {
            if (header.number() != lastNumber + 1) {
                throw new DamagedRecordException("record " + header.number() + " comes after record " + lastNumber);
            }
            if (header.firstIndex() < index.firstIndex() || header.firstIndex() > index.lastIndex() + 1) {
                throw new DamagedRecordException("entry " + header.firstIndex() + " in a log that begins with entry "
                        + index.firstIndex() + " and has come to entry " + index.lastIndex());
            }
            checkTerms(scanned.entries());
            if (groups.isPresent()) {
                for (LogEntry entry : scanned.entries()) {
                    hidesGroups |= EntryCipher.isEncrypted(entry);
                    if (!hidesGroups) {
                        groups.get().take(entry);
                    }
                }
            }
            index.append(segment, scanned.position(), header.length(), scanned.entries());
            lastSegment = segment;
            lastPosition = end;
        }
        provenNumber = Math.max(provenNumber, header.durable());
        lastNumber = header.number();
        entries += scanned.entries().size();
    }

    private void checkTerms(List<LogEntry> taken) throws DamagedRecordException {
        long before = taken.get(0).index() - 1;
        long term = before < index.firstIndex() ? 0 : index.termAt(before);
        for (LogEntry entry : taken) {
            if (entry.term() < term) {
                throw new DamagedRecordException(
                        "entry " + entry.index() + " of term " + entry.term() + " follows one of term " + term);
            }
            term = entry.term();
        }
    }

    private LogReport report() {
        if (mark == null) {
            return new LogReport(directory, found, 0, 0, 0, 0, 0, new TreeMap<>(), "unknown", notes, damages);
        }
        boolean isEmpty = index.lastIndex() < index.firstIndex();
        return new LogReport(
                directory,
                List.copyOf(found),
                index.firstIndex(),
                index.lastIndex(),
                isEmpty ? 0 : index.termAt(index.firstIndex()),
                isEmpty ? 0 : index.termAt(index.lastIndex()),
                entries,
                configurations(),
                durable(),
                List.copyOf(notes),
                List.copyOf(damages));
    }

    private String durable() {
        String marked = "record " + mark.number() + ", position " + mark.position() + " of "
                + fileOf(mark.segment()).getFileName();
        return provenNumber <= mark.number()
                ? marked
                : marked + "; later records prove it up to record " + provenNumber;
    }

    private SortedMap<Long, Configuration> configurations() {
        SortedMap<Long, Configuration> configurations = new TreeMap<>();
        for (LogEntry entry : index.configurations()) {
            try {
                configurations.put(entry.index(), Configuration.decode(entry.payload()));
            } catch (IllegalArgumentException e) {
                LogIndex.Location location = index.locate(entry.index());
                damages.add(new Damage(
                        fileOf(location.segment()),
                        location.position(),
                        "the configuration of entry " + entry.index() + " can't be read: " + e.getMessage()));
            }
        }
        return configurations;
    }
}
