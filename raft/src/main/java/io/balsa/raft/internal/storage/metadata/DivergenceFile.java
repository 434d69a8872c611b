package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The file that a data directory has while its state is known to differ from another member's. Earlier versions ignore it. */
public final class DivergenceFile {
    private static final String NAME = "diverged";
    private static final String HEADER = "balsa divergence 1";
    private static final String OUTVOTED = "outvoted";

    private DivergenceFile() {}

    /** A file that can't be read counts as a divergence, and does not fail the start. */
    public static Optional<Divergence> load(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> lines = LinesFile.read(file, HEADER);
            return Optional.of(new Divergence(lines.get(1), lines.get(0).equals(OUTVOTED)));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return Optional.of(new Divergence(
                    "its state differed in an earlier verification, whose result in " + file
                            + " is unreadable; run `balsa verify` again",
                    false));
        }
    }

    /** Replaces or deletes the file, durably. */
    public static void save(Path directory, Optional<Divergence> divergence) throws IOException {
        Path file = directory.resolve(NAME);
        if (divergence.isPresent()) {
            Divergence found = divergence.get();
            LinesFile.write(
                    file, HEADER, List.of(found.isOutvoted() ? OUTVOTED : "no majority", found.problem()), Syncer.DISK);
        } else if (Files.deleteIfExists(file)) {
            DurableFiles.forceDirectory(directory);
        }
    }
}
