package io.balsa.server.command.storage;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.internal.storage.directory.StoppedHost;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodeStart;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --data}, which names the data directory of a stopped node. */
public final class StoppedNodeData {
    public static final String REPLICA_REMEDY =
            "start the host, remove the replica with changeMembers on another host, and call join(group) on this one";

    @Option(
            names = {"--data", "--data-dir"},
            paramLabel = "DIR",
            required = true,
            description = "The node's data directory (node.data_directory). The node must be stopped.")
    private Path directory;

    /**
     * Opens the directory.
     *
     * @throws CommandFailure if the node runs, or the directory has no data of a node
     */
    public StoppedNode open() {
        return open(EncryptionKeys.NONE);
    }

    /** Opens the directory, and reads encrypted snapshots with these keys. */
    StoppedNode open(EncryptionKeys keys) {
        try {
            return StoppedNode.openNodeOrHost(directory, keys);
        } catch (DataDirectoryException e) {
            throw failure(e);
        }
    }

    /** The directory of the host, if the option names that or its shared log. */
    public Optional<Path> host() {
        return StoppedHost.isHost(directory) ? Optional.of(directory) : StoppedHost.ofLog(directory);
    }

    /** Whether the option names one replica of a host. */
    public boolean isReplica() {
        return !StoppedGroup.nameOf(directory).isEmpty();
    }

    /** Rejects the shared log of a host whose replicas need it. */
    public void requireDiscardable() {
        if (StoppedHost.ofLog(directory)
                .filter(host -> !StoppedHost.replicasIn(host).isEmpty())
                .isPresent()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    directory + " is the shared log of a host, which can't start without it; nothing was changed; "
                            + logRemedy());
        }
    }

    String logRemedy() {
        return host().map(host -> "to discard all data of this host, so that the others can rebuild its replicas: "
                        + StoppedHost.discardCommand(host))
                .orElseGet(this::snapshotRemedy);
    }

    String snapshotRemedy() {
        return host().isPresent() || isReplica()
                ? "to rebuild that replica, " + REPLICA_REMEDY
                : "to discard the data of this node, so that the machine can join again: balsa data discard";
    }

    public static CommandFailure failure(DataDirectoryException e) {
        String next = e.reason() == DataDirectoryException.Reason.KEY_MISSING ? NodeStart.WHERE_KEYS_ARE : "";
        return new CommandFailure(NodeStart.codeOf(e.reason()), e.getMessage() + next, e);
    }
}
