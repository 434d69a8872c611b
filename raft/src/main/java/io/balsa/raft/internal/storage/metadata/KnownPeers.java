package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Remembers, also across restarts, the data directory of each server that this one has met, and its latest marks. The first
 * contact counts. A server that returns with another directory, or with an old copy, has lost its votes or part of its log.
 * The group could then elect two leaders, or lose acknowledged entries. Thread-safe.
 *
 * <p>It also remembers the marks that others report of a server that this one has not met. That server does not count
 * as met, and may come with any directory. But if it comes with the reported one, that must continue the marks.
 */
public final class KnownPeers {
    private static final String HEADER = "balsa-known-peers 1";
    private static final String LINEAGES_HEADER = "balsa-known-lineages 1";
    /** Stands for the store id of a server that the operator gave up. */
    private static final String GIVEN_UP = "given-up";

    /** Limits the disk space that a faulty server with ever new names can use per start of this one. */
    private static final int MAX_STRANGERS = 1024;

    /**
     * One data directory.
     *
     * @param lineages its latest marks: first those that the server itself reported, then others' reports that may contradict
     *     them
     */
    private record Known(String storeId, List<Lineage> lineages) {}

    /** The largest number of lineages that are kept for one directory. */
    private static final int MAX_LINEAGES = 5;

    /**
     * The largest number of directories that are kept for a server that was only reported. Reports differ after a wipe.
     */
    private static final int MAX_REPORTED_DIRECTORIES = 2;

    private final Path file;
    private final Syncer syncer;
    private final KnownFormats formats;
    private final Map<NodeId, Known> directories = new TreeMap<>();
    /** The directories that others have reported. An entry counts only while {@link #directories} lacks its server. */
    private final Map<NodeId, List<Known>> reported = new TreeMap<>();
    /** The servers that {@link #MAX_STRANGERS} does not count: current and former members, and those in the file at the start. */
    private final Set<NodeId> exempt = new HashSet<>();

    private String whyNotSaved = "";
    private volatile Consumer<NodeId> onExchange = peer -> {};
    /**
     * Held while the files are written. Never taken by a thread that holds this object's monitor, because that one must not
     * wait for the disk.
     */
    private final Object writing = new Object();
    /** The content of the files. Replaced by the thread that writes them. */
    private volatile Map<NodeId, Known> saved = Map.of();
    /** The reports in the second file. Used by the thread that writes. */
    private List<String> savedReports = List.of();
    /** Whether a write failed, so that the files may have the old or the new content. Used by the thread that writes. */
    private boolean inDoubt;

    private KnownPeers(Path file, Syncer syncer, KnownFormats formats) {
        this.file = file;
        this.syncer = syncer;
        this.formats = formats;
    }

    /** Remembers them until the process ends. */
    public static KnownPeers inMemory() {
        return new KnownPeers(null, Syncer.DISK, KnownFormats.inMemory());
    }

    /**
     * Opens the files, or starts with none. The marks are in a second file, so that versions of Balsa without marks can read
     * the first.
     *
     * @throws StorageException if a file is damaged or can't be read
     */
    public static KnownPeers open(Path file) {
        return open(file, Syncer.DISK);
    }

    static KnownPeers open(Path file, Syncer syncer) {
        KnownPeers known = new KnownPeers(
                file, syncer, KnownFormats.open(file.resolveSibling(file.getFileName() + "-formats"), syncer));
        known.read(file, HEADER, (peer, words) -> known.directories.put(peer, new Known(words[1], List.of())), 2);
        known.read(lineagesOf(file), LINEAGES_HEADER, known::readLineage, 3);
        known.saved = new TreeMap<>(known.directories);
        known.savedReports = known.reportLines();
        known.exempt(known.saved.keySet());
        return known;
    }

    private static Path lineagesOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-lineages");
    }

    private void read(Path from, String header, BiConsumer<NodeId, String[]> line, int wordsInLine) {
        if (!Files.exists(from)) {
            return;
        }
        try {
            for (String text : LinesFile.read(from, header)) {
                String[] words = text.split(" ", -1);
                if (words.length != wordsInLine) {
                    throw new IllegalArgumentException("it has the line '" + text + "'");
                }
                line.accept(NodeId.of(words[0]), words);
            }
        } catch (IOException e) {
            throw new StorageException("cannot read " + from + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    from + ", which lists the data directories of the other nodes, is damaged: " + e.getMessage()
                            + "; if no member was wiped or restored from a copy, delete the file, and the node writes it again",
                    e);
        }
    }

    /**
     * A line of the second file is a report if the first lacks its server; versions of Balsa that keep no reports skip
     * it. The first file is written before the second. So after a crash, a line may belong to a directory that the
     * first has replaced.
     */
    private void readLineage(NodeId peer, String[] words) {
        Known known = directories.get(peer);
        if (known == null) {
            putReported(peer, with(asReported(peer, words[1]), Lineage.decode(words[2])));
        } else if (known.storeId().equals(words[1])) {
            directories.put(peer, with(known, Lineage.decode(words[2])));
        }
    }

    private static Known with(Known known, Lineage lineage) {
        List<Lineage> lineages = new ArrayList<>(known.lineages());
        lineages.add(lineage);
        return new Known(known.storeId(), lineages);
    }

    /** Whether this writes files. If not, {@link #save} does nothing. */
    public boolean isOnDisk() {
        return file != null;
    }

    /** The command formats that the peers know. Saved separately, since no decision about a directory depends on them. */
    public KnownFormats formats() {
        return formats;
    }

    /** The decision about a peer's data directory. */
    public enum Verdict {
        /** The directory is the known one, or the peer is new. It is remembered durably. */
        KNOWN,
        /** The peer's name belongs to another data directory. */
        OTHER_DIRECTORY,
        /** This server has met a later state of the directory, or another copy. */
        OLD_DIRECTORY,
        /** Servers of this group have met two copies of the directory, and both were changed since. No copy continues both. */
        DIVIDED_DIRECTORY,
        /** The operator gave up this server when the group was founded. */
        GIVEN_UP,
        /** The peer is new, and too many have connected that never became members. */
        TOO_MANY,
        /** The directory could not be saved. {@link #whyNotSaved} has the reason. */
        NOT_SAVED
    }

    /**
     * Checks a peer that has connected to this server, and remembers its directory if it is accepted. Call it only if no
     * other process is connected under this name.
     *
     * @param founding whether the group is not founded yet, so that a new directory may replace the known one
     * @param votes whether the peer is a voter, according to this server's log
     */
    public Verdict meet(NodeId peer, Introduction introduction, boolean founding, boolean votes) {
        // Versions of Balsa without marks send number 0.
        return take(peer, introduction, founding, votes, introduction.lineage().number() > 0);
    }

    /**
     * Checks a peer to which this server has connected. Its directory is remembered if none was known. Its marks are not,
     * because the process at that address may run on a copy while the real peer is elsewhere.
     */
    public Verdict reach(NodeId peer, Introduction introduction, boolean founding, boolean votes) {
        return take(peer, introduction, founding, votes, false);
    }

    /** Sets what is called before a new directory replaces the known one during a bootstrap. */
    public void onExchange(Consumer<NodeId> listener) {
        onExchange = listener;
    }

    private Verdict take(
            NodeId peer, Introduction introduction, boolean founding, boolean votes, boolean rememberLineage) {
        if (founding && isStranger(peer, introduction.storeId())) {
            onExchange.accept(peer);
        }
        Known before;
        Known now;
        synchronized (this) {
            Verdict verdict = judge(peer, introduction, founding, votes);
            if (verdict != Verdict.KNOWN) {
                return verdict;
            }
            before = directories.get(peer);
            if (rememberLineage) {
                now = new Known(hex(introduction), List.of(introduction.lineage()));
            } else {
                now = before != null && before.storeId().equals(hex(introduction))
                        ? before
                        : asReported(peer, hex(introduction));
            }
            directories.put(peer, now);
        }
        Known durable = saved.get(peer);
        boolean isSaved = durable != null
                && durable.storeId().equals(now.storeId())
                && (!rememberLineage || durable.lineages().equals(now.lineages()));
        return isSaved ? Verdict.KNOWN : saveOrForget(peer, before, now);
    }

    private Verdict judge(NodeId peer, Introduction introduction, boolean founding, boolean votes) {
        Known known = directories.get(peer);
        if (known == null) {
            if (!exempt.contains(peer) && isFull()) {
                return Verdict.TOO_MANY;
            }
            // The peer had data when it became a voter. A process that comes under its name without data has lost them.
            if (introduction.joining() && votes && !founding) {
                return Verdict.OTHER_DIRECTORY;
            }
            known = asReported(peer, hex(introduction));
        }
        if (known.storeId().equals(GIVEN_UP)) {
            return Verdict.GIVEN_UP;
        }
        if (!known.storeId().equals(hex(introduction))) {
            return founding ? Verdict.KNOWN : Verdict.OTHER_DIRECTORY;
        }
        if (known.lineages().stream().allMatch(introduction.lineage()::continues)) {
            return Verdict.KNOWN;
        }
        return isDivided(known.lineages(), introduction.lineage()) ? Verdict.DIVIDED_DIRECTORY : Verdict.OLD_DIRECTORY;
    }

    private boolean isFull() {
        return directories.size() >= MAX_STRANGERS
                && directories.keySet().stream()
                                .filter(id -> !exempt.contains(id))
                                .count()
                        >= MAX_STRANGERS;
    }

    /** Exempts current or former members from the limit behind {@link Verdict#TOO_MANY}. */
    public synchronized void exempt(Collection<NodeId> members) {
        exempt.addAll(members);
    }

    /**
     * Drops the marks of servers that are rejected with any state of their directories, so that saves and keep-alives skip them. Never waits for
     * the disk; see {@link #save}.
     */
    public synchronized void forgetMarks(Collection<NodeId> removed) {
        removed.forEach(reported::remove);
        removed.forEach(
                peer -> directories.computeIfPresent(peer, (id, known) -> new Known(known.storeId(), List.of())));
    }

    /**
     * Whether two of the known states contradict each other, so that no directory can continue both. The caller may have
     * marks that this server lacks.
     */
    private static boolean isDivided(List<Lineage> known, Lineage caller) {
        return known.stream().anyMatch(later -> known.stream()
                .filter(earlier -> earlier.number() <= later.number())
                .anyMatch(earlier -> !(caller.includes(later) ? caller : later).continues(earlier)));
    }

    private static String hex(Introduction introduction) {
        return HexFormat.of().formatHex(introduction.storeId());
    }

    /**
     * Takes note of the latest mark of a directory. A report from a third server does not prove that the directory
     * continued from the state known here. So both are kept, and the peer's next call must continue both. Never waits for the
     * disk; see {@link #save}.
     *
     * @param fromItself whether the peer itself reports it, on a connection that was accepted
     * @return whether it is the first report of a server that this one has not met, and so should be saved soon
     */
    public synchronized boolean hear(NodeId peer, byte[] storeId, Lineage latest, boolean fromItself) {
        if (storeId.length != NodeIdentity.ID_BYTES || isStranger(peer, storeId) || latest.number() == 0) {
            return false;
        }
        Known known = directories.get(peer);
        if (known != null) {
            directories.put(
                    peer,
                    fromItself
                            ? new Known(known.storeId(), after(known.lineages(), latest))
                            : withReport(known, latest));
            return false;
        }
        boolean isFirst = !reported.containsKey(peer);
        if (isFirst && reported.size() >= MAX_STRANGERS && !exempt.contains(peer)) {
            return false;
        }
        putReported(peer, withReport(asReported(peer, HexFormat.of().formatHex(storeId)), latest));
        return isFirst;
    }

    /**
     * Adds a third server's report, if it is news. The last place follows the directory, however long only others hear
     * from it.
     */
    private static Known withReport(Known known, Lineage latest) {
        List<Lineage> lineages = known.lineages();
        if (lineages.stream().anyMatch(lineage -> lineage.continues(latest))) {
            return known;
        }
        if (lineages.size() < MAX_LINEAGES) {
            return with(known, latest);
        }
        return latest.number() > lineages.get(MAX_LINEAGES - 1).number()
                ? with(new Known(known.storeId(), lineages.subList(0, MAX_LINEAGES - 1)), latest)
                : known;
    }

    /** A directory with the marks that others have reported of it, if any. */
    private Known asReported(NodeId peer, String storeId) {
        return reported.getOrDefault(peer, List.of()).stream()
                .filter(known -> known.storeId().equals(storeId))
                .findFirst()
                .orElseGet(() -> new Known(storeId, List.of()));
    }

    private void putReported(NodeId peer, Known now) {
        List<Known> all = reported.computeIfAbsent(peer, id -> new ArrayList<>());
        if (!all.contains(now)) {
            all.removeIf(known -> known.storeId().equals(now.storeId()));
            all.add(now);
            if (all.size() > MAX_REPORTED_DIRECTORIES) {
                all.remove(0);
            }
        }
    }

    private void forEachReported(BiConsumer<NodeId, Known> action) {
        reported.forEach((peer, all) -> {
            if (!directories.containsKey(peer)) {
                all.forEach(known -> action.accept(peer, known));
            }
        });
    }

    /** The marks that a peer's directory must continue. */
    public synchronized List<Lineage> marksOf(NodeId peer) {
        Known met = directories.get(peer);
        return (met == null ? reported.getOrDefault(peer, List.of()) : List.of(met))
                .stream().flatMap(known -> known.lineages().stream()).toList();
    }

    /** Replaces the peer's own last report. Reports of others stay, unless they are the same. */
    private static List<Lineage> after(List<Lineage> known, Lineage latest) {
        Lineage before = known.isEmpty() ? Lineage.NONE : known.get(0);
        if (before.latest().equals(latest)) {
            return known;
        }
        List<Lineage> lineages = new ArrayList<>();
        lineages.add(
                latest.number() == before.number() + 1
                        ? before.next(latest.marks().get(0))
                        : latest);
        known.stream()
                .skip(1)
                .filter(lineage -> !lineage.latest().equals(latest))
                .forEach(lineages::add);
        return lineages;
    }

    /** Passes the latest marks of all directories to a listener, also of those that were only reported. */
    public synchronized void forEachLatest(LatestMark listener) {
        BiConsumer<NodeId, Known> tell = (peer, known) -> {
            if (!known.storeId().equals(GIVEN_UP)) {
                known.lineages()
                        .forEach(lineage ->
                                listener.tell(peer, HexFormat.of().parseHex(known.storeId()), lineage.latest()));
            }
        };
        directories.forEach(tell);
        forEachReported(tell);
    }

    /** Receives the latest mark of a directory. */
    public interface LatestMark {
        void tell(NodeId peer, byte[] storeId, Lineage latest);
    }

    /**
     * Forgets other servers that had the name of a peer and are no members. A server that loses its data at each start, and is never let
     * back in, would otherwise fill this.
     */
    public synchronized void forgetFormer(NodeId peer, Predicate<NodeId> isMember) {
        if (peer.isOnNewDisk() && !directories.containsKey(peer)) {
            directories
                    .keySet()
                    .removeIf(id -> id.isOnNewDisk() && id.name().equals(peer.name()) && !isMember.test(id));
        }
    }

    /** The servers whose directories are known, without those that were given up. */
    public synchronized Set<NodeId> accepted() {
        Set<NodeId> accepted = new TreeSet<>(directories.keySet());
        accepted.removeIf(peer -> directories.get(peer).storeId().equals(GIVEN_UP));
        return accepted;
    }

    /** The store ID of the directory with which a peer was accepted. */
    public synchronized Optional<String> storeOf(NodeId peer) {
        return Optional.ofNullable(directories.get(peer)).map(Known::storeId).filter(id -> !id.equals(GIVEN_UP));
    }

    /** Whether a peer's name is known with any data directory, or was given up. */
    public synchronized boolean hasMet(NodeId peer) {
        return directories.containsKey(peer);
    }

    /** Whether a peer's name is known with another data directory. */
    public synchronized boolean isStranger(NodeId peer, byte[] storeId) {
        Known known = directories.get(peer);
        return known != null && !known.storeId().equals(HexFormat.of().formatHex(storeId));
    }

    /**
     * From now on, refuses every directory under a peer's name.
     *
     * @throws StorageException if this can't be saved durably
     */
    public void giveUp(NodeId peer) {
        Known now = new Known(GIVEN_UP, List.of());
        Known before;
        synchronized (this) {
            before = directories.put(peer, now);
        }
        if (saveOrForget(peer, before, now) != Verdict.KNOWN) {
            throw new StorageException("cannot save that node " + peer + " was given up: " + whyNotSaved());
        }
    }

    /**
     * From now on, accepts only this directory of a peer; none if the store ID is empty. Never waits for the disk; see {@link #save}.
     *
     * @return whether another directory was known
     */
    public synchronized boolean replace(NodeId peer, String storeId) {
        Known now = asReported(peer, storeId.isEmpty() ? GIVEN_UP : storeId);
        Known before = directories.get(peer);
        return (before == null || !before.storeId().equals(now.storeId())) && directories.put(peer, now) != null;
    }

    /** The reason for the last {@link Verdict#NOT_SAVED}. */
    public synchronized String whyNotSaved() {
        return whyNotSaved;
    }

    /**
     * Forgets a directory that could not be saved. After a restart, another directory could otherwise be accepted under the
     * same name.
     */
    private Verdict saveOrForget(NodeId peer, Known before, Known now) {
        synchronized (writing) {
            try {
                save();
                return Verdict.KNOWN;
            } catch (StorageException e) {
                synchronized (this) {
                    whyNotSaved = e.getMessage();
                    if (now.equals(directories.get(peer))) {
                        directories.compute(peer, (id, unsaved) -> before);
                    }
                }
                return Verdict.NOT_SAVED;
            }
        }
    }

    /**
     * Writes all changes to the files, durably. Does nothing if there are none. It delays only calls that must be durable
     * too.
     *
     * @throws StorageException if writing fails
     */
    public void save() {
        synchronized (writing) {
            Map<NodeId, Known> present;
            List<String> reports;
            synchronized (this) {
                present = new TreeMap<>(directories);
                reports = reportLines();
            }
            if (file != null) {
                try {
                    write(present, reports);
                } catch (IOException e) {
                    inDoubt = true;
                    throw DurableFiles.writeFailure("write", file, e);
                }
            }
            inDoubt = false;
            saved = present;
            savedReports = reports;
            synchronized (this) {
                reported.keySet().removeAll(present.keySet());
            }
        }
    }

    private List<String> reportLines() {
        List<String> lines = new ArrayList<>();
        forEachReported((peer, known) -> lines.addAll(lineageLines(peer, known)));
        return lines;
    }

    private void write(Map<NodeId, Known> present, List<String> reports) throws IOException {
        List<String> directoryLines = lines(present, KnownPeers::directoryLine);
        if (inDoubt || !directoryLines.equals(lines(saved, KnownPeers::directoryLine))) {
            LinesFile.write(file, HEADER, directoryLines, syncer);
        }
        List<String> lineageLines = lines(present, KnownPeers::lineageLines);
        if (inDoubt || !lineageLines.equals(lines(saved, KnownPeers::lineageLines)) || !reports.equals(savedReports)) {
            lineageLines.addAll(reports);
            LinesFile.write(lineagesOf(file), LINEAGES_HEADER, lineageLines, syncer);
        }
    }

    private static List<String> lines(Map<NodeId, Known> directories, BiFunction<NodeId, Known, List<String>> linesOf) {
        List<String> lines = new ArrayList<>();
        directories.forEach((id, known) -> lines.addAll(linesOf.apply(id, known)));
        return lines;
    }

    private static List<String> directoryLine(NodeId id, Known known) {
        return List.of(id.value() + " " + known.storeId());
    }

    private static List<String> lineageLines(NodeId id, Known known) {
        return known.lineages().stream()
                .map(lineage -> id.value() + " " + known.storeId() + " " + lineage.encode())
                .toList();
    }
}
