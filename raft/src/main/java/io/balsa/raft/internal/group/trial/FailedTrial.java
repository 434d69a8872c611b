package io.balsa.raft.internal.group.trial;

import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The latest trial that has failed. A data directory keeps it in a file, which earlier versions ignore.
 *
 * @param index the last entry in its snapshot
 */
record FailedTrial(long index, String cause) {
    static final String FILE = "failed-trial";

    private static final String HEADER = "balsa failed trial 1";
    private static final String CAUSE_IN_LOG = "see the warning that this member logged then";

    /** A file that can't be read counts as a failure at any index, and does not fail the start. */
    static Optional<FailedTrial> load(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> lines = LinesFile.read(file, HEADER);
            return Optional.of(new FailedTrial(Long.parseLong(lines.get(0)), lines.get(1)));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException _) {
            return Optional.of(new FailedTrial(0, CAUSE_IN_LOG));
        }
    }

    /** @param isEncrypted whether the state is secret. The file is plaintext, and a cause may quote values */
    void save(Path file, boolean isEncrypted) throws IOException {
        String line = isEncrypted ? CAUSE_IN_LOG : cause.replaceAll("\\R", " ");
        LinesFile.write(file, HEADER, List.of(Long.toString(index), line), Syncer.DISK);
    }

    static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            DurableFiles.forceDirectory(file.getParent());
        }
    }
}
