package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers, also across restarts, the newest command format that each peer knows. So after a restart, a leader can accept
 * commands of that format while a peer is down. Thread-safe.
 */
public final class KnownFormats {
    private static final Log LOG = Log.of(KnownFormats.class);
    private static final String HEADER = "balsa-known-formats 1";

    private final Optional<Path> file;
    private final Syncer syncer;
    private final Map<NodeId, Integer> formats = new ConcurrentHashMap<>();

    /** The content of the file. Guarded by this, which is taken only by threads that may wait for the disk. */
    private Map<NodeId, Integer> saved = Map.of();

    private KnownFormats(Optional<Path> file, Syncer syncer) {
        this.file = file;
        this.syncer = syncer;
    }

    /** Remembers them until the process ends. */
    static KnownFormats inMemory() {
        return new KnownFormats(Optional.empty(), Syncer.DISK);
    }

    /** Reads the file. If it is damaged, starts with none, since the peers report their formats again. */
    static KnownFormats open(Path file, Syncer syncer) {
        KnownFormats known = new KnownFormats(Optional.of(file), syncer);
        if (Files.exists(file)) {
            try {
                known.formats.putAll(read(file));
                known.saved = new TreeMap<>(known.formats);
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn(
                        "Cannot read {}, which lists the command formats that the other nodes know: {}. They report them again",
                        file,
                        e.getMessage());
            }
        }
        return known;
    }

    private static Map<NodeId, Integer> read(Path file) throws IOException {
        Map<NodeId, Integer> formats = new TreeMap<>();
        for (String line : LinesFile.read(file, HEADER)) {
            String[] words = line.split(" ", -1);
            if (words.length != 2) {
                throw new IllegalArgumentException("it has the line '" + line + "'");
            }
            formats.put(NodeId.of(words[0]), Integer.parseInt(words[1]));
        }
        return formats;
    }

    /** The newest format that a peer has reported; 0 if it has reported none. */
    public int of(NodeId peer) {
        return formats.getOrDefault(peer, 0);
    }

    /**
     * Takes note of the format that an accepted peer reports. Never waits for the disk.
     *
     * @return whether it has changed and must be saved
     */
    public boolean hear(NodeId peer, int format) {
        Integer before = formats.put(peer, format);
        if (before != null && format < before) {
            // Released versions may call such data damaged, and advise to discard it.
            LOG.warn(
                    "Node {} was started with an older version of Balsa. If it halts or rejects its data, start it with the newer version"
                            + " again; do not discard the data",
                    peer);
        }
        return before == null || before != format;
    }

    /** Writes all changes to the file, durably. Does nothing if there are none. */
    public synchronized void save() throws IOException {
        Map<NodeId, Integer> present = new TreeMap<>(formats);
        if (file.isEmpty() || present.equals(saved)) {
            return;
        }
        List<String> lines = present.entrySet().stream()
                .map(known -> known.getKey().value() + " " + known.getValue())
                .toList();
        LinesFile.write(file.get(), HEADER, lines, syncer);
        saved = present;
    }
}
