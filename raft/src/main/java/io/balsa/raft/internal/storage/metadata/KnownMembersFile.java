package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.FileOwners;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the members of a group in a small text file beside the data directory, so that they outlast it. The file exists only while the list
 * with which the node is started lacks a member. A complete list says as much.
 */
public final class KnownMembersFile implements KnownMembers {
    private static final Log LOG = Log.of(KnownMembersFile.class);
    private static final String FORMAT = "balsa-members 1 of cluster ";

    private final Path directory;
    private final Path file;
    private final String header;
    private final Set<NodeId> listed;
    private Optional<Configuration> saved = Optional.empty();
    private boolean hasFailed;

    /** @param listed the nodes in the list with which this one is started */
    private KnownMembersFile(Path directory, Path file, String clusterId, Collection<NodeId> listed) {
        this.directory = directory;
        this.file = file;
        this.header = FORMAT + clusterId;
        this.listed = Set.copyOf(listed);
    }

    /**
     * The file for a data directory. It is beside the directory, and has its name and {@code .members}.
     *
     * @param listed the nodes in the list with which this one is started
     */
    public static KnownMembersFile beside(Path directory, String clusterId, Collection<NodeId> listed) {
        return beside(directory, "", clusterId, listed);
    }

    /**
     * The file for one of many groups in a data directory.
     *
     * @param group its name; it is a part of the name of the file
     */
    public static KnownMembersFile beside(Path directory, String group, String clusterId, Collection<NodeId> listed) {
        return new KnownMembersFile(
                directory.toAbsolutePath().normalize(), fileBeside(directory, group), clusterId, listed);
    }

    public static Path fileBeside(Path directory, String group) {
        Path absolute = directory.toAbsolutePath().normalize();
        Path parent = absolute.resolveSibling("");
        return group.isEmpty()
                ? parent.resolve(absolute.getFileName() + ".members")
                : PortableNames.resolve(parent, absolute.getFileName() + ".group-", group, ".members");
    }

    /** Whether a sibling of a data directory is its members file, or that of one of its groups. */
    public static boolean isBeside(Path directory, Path sibling) {
        String name = sibling.getFileName().toString();
        return sibling.equals(fileBeside(directory, ""))
                || (name.startsWith(directory.getFileName() + ".group-") && name.endsWith(".members"));
    }

    @Override
    public Configuration load() {
        try {
            return isOfOtherCluster()
                    ? Configuration.EMPTY
                    : MembersFile.read(file, header).orElse(Configuration.EMPTY);
        } catch (IOException | IllegalArgumentException e) {
            throw new StorageException(
                    "can't read " + file + ", which names the members of the cluster of this node: " + e.getMessage()
                            + "; if this node has lost its data, name all members in its list of nodes, and delete the file",
                    e);
        }
    }

    /** Whether the directory had data of another cluster before. */
    private boolean isOfOtherCluster() throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        String first = Files.readAllLines(file, StandardCharsets.UTF_8).stream()
                .findFirst()
                .orElse("");
        return first.startsWith(FORMAT) && !first.equals(header);
    }

    @Override
    public void save(Configuration members) {
        if (members.isEmpty() || saved.equals(Optional.of(members))) {
            return;
        }
        saved = Optional.of(members);
        boolean isNeeded = !members.members().stream()
                .allMatch(member -> listed.contains(member) || listed.contains(NodeId.of(member.name())));
        try {
            if (isNeeded) {
                MembersFile.write(file, header, members, Syncer.DISK);
                FileOwners.give(file, directory);
            } else if (Files.deleteIfExists(file)) {
                DurableFiles.forceDirectory(file.getParent());
            }
        } catch (IOException e) {
            if (isNeeded && !hasFailed) {
                hasFailed = true;
                LOG.warn(
                        "the list of nodes of this node lacks members of its cluster, and {} can't be written to remember them ({});"
                                + " name all members in the list: without it, this node would found a second cluster if its disk"
                                + " were lost",
                        file,
                        e.toString());
            }
        }
    }

    @Override
    public String where() {
        return file.toString();
    }
}
