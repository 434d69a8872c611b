package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.adapter.MissingRuntimeFlagsException;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;

/**
 * The durable log of one group in the files of a Chronicle queue. It needs Linux, and the JVM flags of {@link RuntimeFlags}.
 *
 * @see SegmentLogStorage
 */
final class ChronicleLogStorage extends SegmentedLogStorage {
    /** The optional dependency, as the bom has it. */
    static final String LIBRARY = "net.openhft:chronicle-queue:2026.4";

    private static final String CLASS_OF_LIBRARY = "net.openhft.chronicle.queue.ChronicleQueue";

    private ChronicleLogStorage(Opened opened) {
        super(opened);
    }

    /**
     * Opens a log, and recovers it if it was not closed.
     *
     * @throws io.balsa.raft.port.StorageException if the log is missing, or acknowledged entries are missing or damaged
     * @throws IllegalStateException if the optional dependency Chronicle Queue is missing
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that Chronicle needs
     * @throws DataDirectoryException if this is not Linux
     */
    public static ChronicleLogStorage open(Path directory) {
        return open(directory, LogOptions.DEFAULT, Syncer.DISK);
    }

    static ChronicleLogStorage open(Path directory, LogOptions options, Syncer syncer) {
        requireAvailable();
        return new ChronicleLogStorage(open(directory, options, syncer, ChronicleSegmentWriter::new));
    }

    /** See {@link LogKinds#requireAvailable}. */
    static void requireAvailable() {
        requireLinux(System.getProperty("os.name"));
        requireLibrary(ChronicleLogStorage.class.getClassLoader());
        RuntimeFlags.require();
    }

    static void requireLibrary(ClassLoader loader) {
        try {
            Class.forName(CLASS_OF_LIBRARY, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "a log of the kind chronicle needs the dependency " + LIBRARY
                            + "; add it, or use the kind segment, which reads the same log",
                    e);
        }
    }

    /**
     * Refuses other systems. Java does not promise that {@code FileChannel.force} covers writes to mapped memory. On Linux it
     * does, because a mapping and its file share their pages.
     */
    static void requireLinux(String system) {
        if (!system.equals("Linux")) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "a log of the kind chronicle needs Linux, and this is " + system
                            + ", where a power cut could take synced entries away; use the kind segment, which reads the same log");
        }
    }
}
