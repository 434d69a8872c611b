package io.balsa.server.command.backups;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.snapshots.StoppedReplay;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.BackupWriter;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.storage.StoppedNodeData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** The data directory of a stopped node whose cluster is lost. Its files stay as they are, except that a torn end of the log is cut. */
final class SurvivingNode {
    private final Path directory;
    private final DataDirectory.Identity identity;
    private final LogReport log;
    private final EncryptionKeys keys;

    /**
     * Reads and checks the log.
     *
     * @param keys must have those that the directory needs
     * @throws CommandFailure if the node runs, or the directory has no data of a node or a damaged log
     */
    SurvivingNode(Path directory, EncryptionKeys keys) {
        this.directory = directory;
        this.keys = keys;
        try (StoppedNode node = StoppedNode.open(directory)) {
            identity = node.identity()
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.DATA_DIRECTORY_DAMAGED,
                            directory + " is not the data directory of a node: it has no readable node.properties"));
            log = node.verifyLog();
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        }
        if (!log.damages().isEmpty()) {
            throw unusable(log.damages().get(0).toString(), null);
        }
    }

    private static CommandFailure unusable(String damage, Exception cause) {
        return new CommandFailure(
                ExitCode.DATA_DAMAGED, damage + "; use the directory of another node, or a backup", cause);
    }

    String clusterId() {
        return identity.clusterId();
    }

    /** Says how far the data of this node reach. */
    String describe() {
        return describe(log.lastIndex(), log.lastTerm());
    }

    String describe(long lastIndex, long lastTerm) {
        return "node " + identity.nodeId() + " of cluster '" + identity.clusterId() + "' has the entries up to "
                + lastIndex + (lastTerm > 0 ? " of term " + lastTerm : "");
    }

    /** Opens the data as that of an application's group. */
    StoppedGroup openGroup() {
        try {
            return new StoppedGroup(directory, identity, keys);
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        } catch (StorageException e) {
            throw unusable(e.getMessage(), e);
        }
    }

    /**
     * Writes all that this node knows to a backup.
     *
     * @return empty if its state is not that of Balsa but that of an application
     */
    Optional<BackupFile> saveTo(Path file) {
        FormerMachine state = new FormerMachine();
        SnapshotMetadata last = replay(state);
        if (state.isForeign()) {
            return Optional.empty();
        }
        BackupFile.Origin origin = new BackupFile.Origin(
                identity.clusterId(),
                identity.nodeId(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        try (BackupWriter writer = new BackupWriter(file, origin, keys);
                StateMachine.Snapshot cut = state.cutSnapshot()) {
            SnapshotEncoder encoder = new SnapshotEncoder(last, writer.snapshot());
            cut.writeTo(encoder);
            encoder.finish();
            return Optional.of(writer.publish());
        } catch (IOException e) {
            throw BackupSaveCommand.unwritten(file, e);
        } catch (DamagedRecordException e) {
            throw BackupInspectCommand.unusable(file, e);
        }
    }

    private SnapshotMetadata replay(StateMachine state) {
        NodeId node = NodeId.of(identity.nodeId());
        try (DataDirectory opened = DataDirectory.openStopped(directory, identity.clusterId(), node);
                LogStorage log = opened.useKeysToRead(keys).openLog();
                FileSnapshotStorage snapshots = opened.openSnapshots()) {
            return StoppedReplay.replay(snapshots, log, state, Configuration.of(List.of(node)))
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.DATA_DIRECTORY_DAMAGED,
                            directory + " has no entries, so there is nothing to recover from it"));
        } catch (DataDirectoryException e) {
            throw StoppedNodeData.failure(e);
        } catch (StorageException e) {
            throw unusable(e.getMessage(), e);
        }
    }
}
