package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Tells Balsa's files in a data directory from what a file system or a person has put there, like lost+found. */
final class OwnFileNames {
    private static final String OF_NODE = "node\\.properties|lock|hard-state|promise|founders|log|snapshots|state"
            + "|state-kind|list-entry|known-peers(-lineages|-formats)?|has-users|diverged|failed-trial|was-lost";
    private static final String OF_HOST =
            "logs|groups\\.lock|catalog|hosts|restores|replaced|group-[^.]+|bootstrap-.+\\.hosts|was-lost";
    private static final String OF_REPLICA = "first-catalog-entry|served|failure";

    /** Some file systems ignore case. */
    private static final Pattern NAMES = Pattern.compile(
            "(" + String.join("|", OF_NODE, OF_HOST, OF_REPLICA) + ")(\\.tmp)?", Pattern.CASE_INSENSITIVE);

    /** These show that the directory lies within a data directory. */
    private static final Pattern INNER_NAMES =
            Pattern.compile("mark|\\d+\\.(segment|cq4)|\\d+-\\d+\\.snapshot|.+\\.group|began-empty");

    private OwnFileNames() {}

    /** The entries of a directory that have one of Balsa's names; none if it does not exist. */
    static List<Path> in(Path directory) throws IOException {
        return entriesOf(directory).stream().filter(OwnFileNames::isOwn).toList();
    }

    /** Like {@link #in}, and also nested data directories, and the files of a log or a catalog. */
    static List<Path> dataIn(Path directory) throws IOException {
        return entriesOf(directory).stream()
                .filter(entry -> isOwn(entry)
                        || INNER_NAMES.matcher(entry.getFileName().toString()).matches()
                        || Files.exists(entry.resolve(DataDirectory.HARD_STATE))
                        || Files.exists(DirectoryIdentity.fileIn(entry))
                        || StoppedHost.isHost(entry))
                .toList();
    }

    /** The entries with a name that the directory of one node uses, without temporary files. */
    static List<Path> ofNodeIn(Path directory) throws IOException {
        return entriesOf(directory).stream()
                .filter(entry -> entry.getFileName().toString().matches(OF_NODE))
                .toList();
    }

    static boolean isOfHost(Path entry) {
        return entry.getFileName().toString().matches(OF_HOST);
    }

    private static boolean isOwn(Path entry) {
        return NAMES.matcher(entry.getFileName().toString()).matches();
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        return Files.isDirectory(directory) ? SnapshotFiles.list(directory, "*") : List.of();
    }
}
