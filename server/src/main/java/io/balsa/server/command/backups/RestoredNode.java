package io.balsa.server.command.backups;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.files.FileOwners;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.TemporaryFiles;
import io.balsa.server.config.ServerConfig;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The data directory of one node of a cluster that is restored under its own id.
 *
 * <p>The first node gets the state, as the first node of a new cluster does. The others wait for it ({@link FormerState#waiting}), because
 * the index at which the log begins can be drawn only once.
 */
final class RestoredNode {
    private static final int STORE_ID_BYTES = 16;

    private final ServerConfig config;
    private final Configuration members;
    private final NodeId self;
    private final NodeId first;

    /**
     * @param former the members in the copy; empty if it names none, so that they are those of the configuration
     * @param chosen the node that gets the state, if the operator has chosen one
     * @throws CommandFailure if one of the two is no member
     */
    RestoredNode(ServerConfig config, Optional<Configuration> former, Optional<NodeId> chosen) {
        this.config = config;
        this.members = withAddresses(former.orElseGet(() -> Configuration.of(config.nodes().stream()
                .filter(node -> node.role() != ServerConfig.Role.WORKER)
                .map(ServerConfig.Member::id)
                .toList())));
        this.self = memberNamed(config.nodeId(), members.members());
        this.first = chosen.map(name -> memberNamed(name, members.voters()))
                .orElse(members.voters().get(0));
    }

    /** The addresses in the configuration file come first, since the cluster may have moved to other machines. */
    private Configuration withAddresses(Configuration former) {
        Map<String, String> present = config.nodes().stream()
                .collect(Collectors.toMap(member -> member.id().name(), ServerConfig.Member::endpoint));
        Map<NodeId, String> addresses = new TreeMap<>(former.addresses());
        former.members().stream()
                .filter(member -> present.containsKey(member.name()))
                .forEach(member -> addresses.put(member, present.get(member.name())));
        return new Configuration(
                former.voters(), former.outgoingVoters(), former.learners(), former.removed(), addresses);
    }

    /** The id of a member. It is not its name if the node once came back without its data. */
    private NodeId memberNamed(NodeId name, List<NodeId> candidates) {
        return candidates.stream()
                .filter(id -> id.equals(name) || id.name().equals(name.value()))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.DATA_DIRECTORY_FOREIGN,
                        "node " + name + " is not a " + (members.isMember(name) ? "voter" : "member")
                                + " of the cluster in this copy, whose members are " + members));
    }

    NodeId first() {
        return first;
    }

    boolean isFirst() {
        return self.equals(first);
    }

    /**
     * Creates the directory.
     *
     * @throws CommandFailure if the copy has the state of an application
     */
    void create(StoppedNode copy, Path from, Output output) {
        Path target = config.dataDirectory().toAbsolutePath();
        DirectoryOfNewCluster.requireEmpty(target);
        try (TemporaryFiles temporary = new TemporaryFiles(temporaryBeside(target), output)) {
            // Reading a log may repair its end, and the copy must stay as it is.
            Path replayed = temporary.path().resolve("data");
            copy.restoreTo(replayed, config.clusterId(), self);
            create(new SurvivingNode(replayed, config.encryption())
                    .saveTo(temporary.path().resolve("state"))
                    .orElseThrow(() -> ofApplication(from)));
        }
    }

    /** Only the application can replay its log, which {@code recover} arranges for the one member of a new group. */
    static CommandFailure ofApplication(Path copy) {
        return new CommandFailure(
                ExitCode.USAGE,
                copy
                        + " has the data of an application's group, which would reuse its log indexes and fencing"
                        + " tokens if it were restored this way; nothing was changed. Use 'balsa recover --from "
                        + FileOwners.forShell(copy) + "' on one member, and let the others join:"
                        + " docs/reference/group-data.md#restore-a-backup");
    }

    static TemporaryDirectory temporaryBeside(Path target) {
        Path parent = target.getParent();
        try {
            PrivateFiles.createParents(target);
            // A service may own its data directory, and not the one around it.
            return Files.isWritable(parent)
                    ? TemporaryDirectory.beside(target, "restoring")
                    : TemporaryDirectory.create("restoring");
        } catch (IOException e) {
            throw BackupSaveCommand.unwritten(target, e);
        }
    }

    private void create(BackupFile former) {
        SnapshotMetadata last = former.metadata();
        SnapshotMetadata begins =
                isFirst() ? NewCluster.beginning(last, members) : FormerState.waiting(last, members, first);
        DirectoryOfNewCluster.create(
                config.dataDirectory(),
                config.clusterId(),
                self,
                begins,
                config.encryption(),
                output -> {
                    if (isFirst()) {
                        NewCluster.write(former, begins, output);
                    } else {
                        FormerState.writeEmpty(begins, output);
                    }
                },
                storeIds(last.index(), last.term()));
    }

    /**
     * The ids of the directories of all nodes. Each run of the command finds the same ones, if it has the same state and the same first
     * node. Otherwise the nodes refuse each other, and nothing is lost. They also refuse a former directory, whichever starts first.
     */
    private Map<NodeId, byte[]> storeIds(long lastIndex, long lastTerm) {
        Map<NodeId, byte[]> ids = new TreeMap<>();
        for (NodeId member : members.members()) {
            String text = String.join(
                    "\n",
                    config.clusterId(),
                    Long.toString(lastIndex),
                    Long.toString(lastTerm),
                    first.value(),
                    member.value());
            ids.put(member, Arrays.copyOf(sha256(text), STORE_ID_BYTES));
        }
        return ids;
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
