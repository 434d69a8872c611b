package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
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
    private static final int MAX_LINEAGES = 4;

    private final Path file;
    private final Syncer syncer;
    private final KnownFormats formats;
    private final Map<NodeId, Known> directories = new TreeMap<>();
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
     * The first file is written before the second. So after a crash, a line of the second may belong to a directory that the
     * first no longer has.
     */
    private void readLineage(NodeId peer, String[] words) {
        Known known = directories.get(peer);
        if (known != null && known.storeId().equals(words[1])) {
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
                        : new Known(hex(introduction), List.of());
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
            return introduction.joining() && votes && !founding ? Verdict.OTHER_DIRECTORY : Verdict.KNOWN;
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
     * Takes note of the latest mark of a known directory. A report from a third server does not prove that the directory
     * continued from the state known here. So both are kept, and the peer's next call must continue both. Never waits for the
     * disk; see {@link #save}.
     *
     * @param fromItself whether the peer itself reports it, on a connection that was accepted
     */
    public synchronized void hear(NodeId peer, byte[] storeId, Lineage latest, boolean fromItself) {
        Known known = directories.get(peer);
        if (known == null || isStranger(peer, storeId) || latest.number() == 0) {
            return;
        }
        if (fromItself) {
            directories.put(peer, new Known(known.storeId(), after(known.lineages(), latest)));
        } else if (known.lineages().stream().noneMatch(lineage -> lineage.continues(latest))
                && known.lineages().size() < MAX_LINEAGES) {
            directories.put(peer, with(known, latest));
        }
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

    /** Passes the latest marks of all directories to a listener. */
    public synchronized void forEachLatest(LatestMark listener) {
        directories.forEach((peer, known) -> {
            if (!known.storeId().equals(GIVEN_UP)) {
                known.lineages()
                        .forEach(lineage ->
                                listener.tell(peer, HexFormat.of().parseHex(known.storeId()), lineage.latest()));
            }
        });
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
        Known now = new Known(storeId.isEmpty() ? GIVEN_UP : storeId, List.of());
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
            synchronized (this) {
                present = new TreeMap<>(directories);
            }
            if (file != null) {
                try {
                    write(present);
                } catch (IOException e) {
                    inDoubt = true;
                    throw DurableFiles.writeFailure("write", file, e);
                }
            }
            inDoubt = false;
            saved = present;
        }
    }

    private void write(Map<NodeId, Known> present) throws IOException {
        List<String> directoryLines = lines(present, KnownPeers::directoryLine);
        if (inDoubt || !directoryLines.equals(lines(saved, KnownPeers::directoryLine))) {
            LinesFile.write(file, HEADER, directoryLines, syncer);
        }
        List<String> lineageLines = lines(present, KnownPeers::lineageLines);
        if (inDoubt || !lineageLines.equals(lines(saved, KnownPeers::lineageLines))) {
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
