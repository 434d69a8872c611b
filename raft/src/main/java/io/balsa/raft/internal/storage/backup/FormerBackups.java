package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a backup that a new one of the same name would destroy, unless the new one continues its history. A cluster
 * that has lost its data would otherwise replace the only copies of that data, night after night.
 */
public final class FormerBackups {
    /** A restore raises the term to the time in microseconds. Elections between two backups add far less than this. */
    private static final long MAX_ELECTIONS = 100_000;

    /** Compares the states of two backups, if they name their generation. */
    public interface Generations {
        /** For an application's state, which names none. */
        Generations UNKNOWN = (former, saved) -> false;

        boolean differ(BackupFile former, BackupFile saved) throws IOException;
    }

    private final EncryptionKeys keys;
    private final Generations generations;
    private final Consumer<String> onKept;

    /** @param onKept gets a sentence about each file that is kept */
    public FormerBackups(EncryptionKeys keys, Generations generations, Consumer<String> onKept) {
        this.keys = keys;
        this.generations = generations;
        this.onKept = onKept;
    }

    /** Gives a complete backup its name; see {@link BackupFile#moveTo}. A former one is replaced, or renamed first. */
    public BackupFile replace(Path target, BackupFile saved) throws IOException {
        Optional<String> reason = Files.exists(target) ? whyKept(target, saved) : Optional.empty();
        if (reason.isPresent()) {
            Path kept = reserveName(target);
            try {
                PlatformFiles.rename(target, kept);
            } catch (IOException e) {
                Files.deleteIfExists(kept);
                throw e;
            }
            onKept.accept("kept the former " + target + " as " + kept + ", since " + reason.get()
                    + "; delete it once you don't need it");
            DurableFiles.forceDirectory(kept.toAbsolutePath().getParent());
        }
        return saved.moveTo(target);
    }

    private Optional<String> whyKept(Path target, BackupFile saved) {
        try {
            BackupFile former = BackupFile.open(target, keys);
            BackupFile.Origin origin = former.origin();
            if (!origin.clusterId().equals(saved.origin().clusterId())
                    || !origin.group().equals(saved.origin().group())) {
                String group = origin.group().isEmpty() ? "" : "group '" + origin.group() + "' of ";
                return Optional.of("it is a backup of " + group + "cluster '" + origin.clusterId() + "'");
            }
            return mayContinue(former.metadata(), saved.metadata())
                            && mayContinue(
                                    former.metadata().configuration(),
                                    saved.metadata().configuration())
                            && !origin.notes().isOfOtherGroupThan(saved.origin().notes())
                            && !generations.differ(former, saved)
                    ? Optional.empty()
                    : Optional.of("it is from another generation, as before a restore or a loss of data");
        } catch (IOException | DamagedRecordException | NewerDataException e) {
            return Optional.of("it can't be read (" + e.getMessage() + ")");
        }
    }

    /** Within a generation, the index, the term and the replicated clock never go back. */
    static boolean mayContinue(SnapshotMetadata former, SnapshotMetadata saved) {
        long elections = saved.term() - former.term();
        return saved.index() == former.index()
                ? elections == 0 && saved.timeMillis() == former.timeMillis()
                : saved.index() > former.index()
                        && elections >= 0
                        && elections < MAX_ELECTIONS
                        && saved.timeMillis() >= former.timeMillis();
    }

    /** Within a generation, a member leaves only for the list of removed IDs, and no ID ever leaves that list. */
    static boolean mayContinue(Configuration former, Configuration saved) {
        Set<NodeId> removed = Set.copyOf(saved.removed());
        return removed.containsAll(former.removed())
                && former.members().stream().allMatch(member -> saved.isMember(member) || removed.contains(member));
    }

    /** Creates the file, so that no concurrent save takes the same name. */
    private static Path reserveName(Path target) throws IOException {
        for (int number = 1; ; number++) {
            try {
                return Files.createFile(target.resolveSibling(target.getFileName() + ".kept-" + number));
            } catch (FileAlreadyExistsException taken) {
                // The next number may be free.
            }
        }
    }
}
