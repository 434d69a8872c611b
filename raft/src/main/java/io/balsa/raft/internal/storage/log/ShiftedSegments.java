package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Repairs a log that an earlier version wrote with the application's default epoch for Chronicle Queue. Chronicle then
 * wrote each segment to the file of the segment before it, and left the last file blank.
 *
 * <p>The evidence is that blank file, and a first file that can't exist otherwise: it has the number 0, or that of a
 * sealed segment of which it is no copy. The files move up from the last to the first, so that the evidence outlasts a
 * crash. Only the blank file is overwritten, and {@link LogRecovery} then checks the log like any other.
 */
final class ShiftedSegments {
    private static final Log LOG = Log.of(ShiftedSegments.class);

    private ShiftedSegments() {}

    /** Changes nothing without that evidence. The caller has locked the log's mark. */
    static void repair(Path directory, int salt, Syncer syncer) throws IOException {
        Optional<Integer> stray =
                SegmentFiles.listActive(directory).keySet().stream().findFirst();
        if (stray.isEmpty() || !isStray(directory, stray.get(), salt)) {
            return;
        }
        int free = stray.get() + 1;
        while (hasHeader(SegmentFiles.active(directory, free))) {
            free++;
        }
        // An interrupted repair has left a gap in place of the blank file.
        if (Files.notExists(SegmentFiles.active(directory, free))
                && Files.notExists(SegmentFiles.active(directory, free + 1))) {
            return;
        }
        for (; free > stray.get(); free--) {
            PlatformFiles.rename(SegmentFiles.active(directory, free - 1), SegmentFiles.active(directory, free));
            syncer.forceDirectory(directory);
        }
        LOG.info("renamed the segments in {}, which an earlier version had named by another epoch", directory);
    }

    private static boolean isStray(Path directory, int segment, int salt) {
        Path sealed = SegmentFiles.sealed(directory, segment);
        if (Files.notExists(sealed)) {
            return segment < DurableMark.Base.NEW.segment();
        }
        long first = UnprovenTail.firstRecord(SegmentFiles.active(directory, segment), salt);
        return first == 0 || first > UnprovenTail.firstRecord(sealed, salt);
    }

    private static boolean hasHeader(Path file) throws IOException {
        if (Files.notExists(file)) {
            return false;
        }
        try (InputStream input = Files.newInputStream(file)) {
            byte[] header = input.readNBytes(SegmentScanner.EXCERPT_HEADER_BYTES);
            return !Arrays.equals(header, new byte[header.length]);
        }
    }
}
