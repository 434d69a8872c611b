package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.metadata.KnownMembersFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a sole voter from bootstrapping an empty cluster after its data was {@linkplain StoppedNode#discard discarded}.
 *
 * <p>Other nodes rejoin their peers then, but this one has none. The evidence is the renamed directory, so an
 * operator who wants an empty cluster moves that away.
 */
public final class DiscardedData {
    /** Follows the name of a data directory, and precedes a number. */
    static final String SUFFIX = ".discarded-";

    private DiscardedData() {}

    /**
     * Checks the directory of a node or host that lists no other voter, before it is formatted. Changes nothing.
     *
     * @throws DataDirectoryException if it has no data, and data of this node lies discarded beside it
     */
    public static void rejectEmptyStart(Path directory, String clusterId, NodeId node) {
        Path absolute = directory.toAbsolutePath().normalize();
        List<Path> siblings = siblingsOfEmpty(absolute);
        if (siblings.stream().anyMatch(file -> KnownMembersFile.isBeside(absolute, file))) {
            // The cluster has members that the list lacks, and the node waits for them.
            return;
        }
        List<Path> discarded = siblings.stream()
                .filter(sibling -> sibling.getFileName().toString().startsWith(absolute.getFileName() + SUFFIX))
                .filter(sibling -> hasDataOf(sibling, clusterId, node))
                .toList();
        if (!discarded.isEmpty()) {
            throw DirectoryFailures.discardedBySoleVoter(directory, discarded);
        }
    }

    /** None if the directory has data, or if its parent can't be listed. */
    private static List<Path> siblingsOfEmpty(Path directory) {
        Path parent = directory.getParent();
        if (parent == null) {
            return List.of();
        }
        try {
            // A tool that has failed may have left the lock.
            if (!OwnFileNames.in(directory).stream().allMatch(file -> file.endsWith(DirectoryLock.FILE))) {
                return List.of();
            }
            try (Stream<Path> siblings = Files.list(parent)) {
                return siblings.sorted().toList();
            }
        } catch (IOException | UncheckedIOException noEvidence) {
            return List.of();
        }
    }

    /** An unreadable owner counts, since that may be why the directory was discarded. A lost one has no data. */
    private static boolean hasDataOf(Path discarded, String clusterId, NodeId node) {
        Path logOwner = StoppedHost.isHost(discarded) ? GroupLayout.logsOf(discarded) : discarded;
        Optional<DataDirectory.Identity> owner = StoppedNode.ownerOf(logOwner);
        if (owner.isPresent()) {
            return owner.get().clusterId().equals(clusterId)
                    && NodeId.of(owner.get().nodeId()).name().equals(node.name());
        }
        return Files.isDirectory(discarded)
                && (!RecreatedDirectory.isLost(logOwner)
                        || Files.exists(discarded.resolve(DirectoryLock.FILE_OF_GROUPS)));
    }
}
