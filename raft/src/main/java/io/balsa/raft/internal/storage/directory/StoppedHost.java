package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.storage.files.FileOwners;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Recognizes the data directory of a {@code RaftGroups} and those inside it, even if files are corrupt or missing. */
public final class StoppedHost {
    private StoppedHost() {}

    /** Whether this is the directory of a host. */
    public static boolean isHost(Path directory) {
        return StoppedNode.ownerOf(directory).isEmpty()
                && (Files.exists(directory.resolve(DirectoryLock.FILE_OF_GROUPS))
                        || DirectoryIdentity.peekIsOfGroups(GroupLayout.logsOf(directory))
                        || wasRejectedAsLost(directory));
    }

    private static boolean wasRejectedAsLost(Path host) {
        return Files.exists(host.resolve(RecreatedDirectory.EVIDENCE))
                && Files.exists(GroupLayout.logsOf(host).resolve(DirectoryLock.FILE));
    }

    /** The host whose shared log is in this directory. */
    public static Optional<Path> ofLog(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        return Optional.ofNullable(absolute.getParent())
                .filter(host -> GroupLayout.logsOf(host).equals(absolute) && isHost(host));
    }

    /** The directories of a host's replicas, without copies under other names. */
    public static List<Path> replicasIn(Path host) {
        return GroupFiles.namesIn(host).stream()
                .flatMap(name -> GroupLayout.groupOf(name).stream())
                .filter(group -> GroupFiles.isKnown(host, group)
                        || StoppedGroup.nameOf(GroupLayout.directoryOf(host, group))
                                .equals(group))
                .map(group -> GroupLayout.directoryOf(host, group))
                .toList();
    }

    /** The command that sets a directory aside, for messages. */
    public static String discardCommand(Path directory) {
        return "`balsa data discard --data " + FileOwners.forShell(directory.toAbsolutePath()) + " --yes`";
    }
}
