package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a node that follows its list stores about itself. A rollout also restarts the nodes that leave, with a list that lacks their addresses, while
 * the quorum still needs them. The file can be read without the directory's lock and keys.
 *
 * @param mayVote false once the node knows that no quorum counts it
 */
public record OwnListEntry(String name, HostAndPort address, boolean mayVote) {
    private static final Log LOG = Log.of(OwnListEntry.class);
    private static final String FILE = "list-entry";
    private static final String HEADER = "balsa-list-entry 1";

    /** Empty if the data directory has no intact entry with this name. */
    public static Optional<OwnListEntry> read(Path directory, String name) {
        Path file = directory.resolve(FILE);
        try {
            List<String> lines = Files.exists(file) ? LinesFile.read(file, HEADER) : List.of();
            return lines.size() >= 3 && lines.get(0).equals(name)
                    ? Optional.of(
                            new OwnListEntry(name, HostAndPort.parse(lines.get(1)), Boolean.parseBoolean(lines.get(2))))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("can't read {}: {}", file, e.toString());
            return Optional.empty();
        }
    }

    /** Stores this entry durably. A failure is only logged, since a listed node does not need the file. */
    public void write(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            LinesFile.write(file, HEADER, List.of(name, address.toString(), Boolean.toString(mayVote)), Syncer.DISK);
        } catch (IOException e) {
            LOG.warn(
                    "can't write {}, which node {} needs to restart once it is off its list: {}",
                    file,
                    name,
                    e.toString());
        }
    }

    /** Deletes the entry of a node that does not follow its list, if there is one. */
    public static void delete(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE));
        } catch (IOException e) {
            LOG.warn("can't delete {}: {}", directory.resolve(FILE), e.toString());
        }
    }
}
