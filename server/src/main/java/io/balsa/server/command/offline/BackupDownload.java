package io.balsa.server.command.offline;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.network.NettyRaftService;
import io.balsa.raft.network.NetworkThreads;
import io.balsa.raft.network.ServiceConnectionLimits;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.DamagedRecordException;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.storage.BackupFile;
import io.balsa.raft.storage.BackupWriter;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.server.command.Cluster;
import io.balsa.server.command.NodeAddresses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a snapshot of a running node, part by part, and writes it to a backup. */
final class BackupDownload {
    /** The node may have to write a large snapshot before it answers. If it dies meanwhile, the connection ends much earlier. */
    private static final long ANSWER_MILLIS = 600_000;

    private final Cluster cluster;
    private final EncryptionKeys keys;

    /** @param keys encrypt the backup, if they have a current one */
    BackupDownload(Cluster cluster, EncryptionKeys keys) {
        this.cluster = cluster;
        this.keys = keys;
    }

    /** A node sent no whole snapshot. */
    private static final class NotSentException extends Exception {
        private static final long serialVersionUID = 1L;

        NotSentException(String reason) {
            super(reason);
        }
    }

    /** Asks one node after the other until one has sent all. */
    BackupFile to(Path file) throws IOException {
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(ANSWER_MILLIS)
                .withConnectTimeoutMillis(cluster.timeout().toMillis());
        List<String> reasons = new ArrayList<>();
        try (NetworkThreads threads = NetworkThreads.create("backup", 1)) {
            Function<HostAndPort, NettyRaftService> connector = cluster.connector(limits, threads);
            NodeAddresses named = cluster.resolve();
            for (HostAndPort address : Stream.concat(named.nodes().stream(), named.alternatives().stream())
                    .toList()) {
                try (NettyRaftService node = connector.apply(address)) {
                    return save(node, file, keys);
                } catch (NotSentException e) {
                    reasons.add(
                            e.getMessage().startsWith(address.toString())
                                    ? e.getMessage()
                                    : address + ": " + e.getMessage());
                }
            }
        }
        throw new CommandFailure(ExitCode.NOT_APPLIED, "no node has sent a backup: " + String.join("; ", reasons));
    }

    static BackupFile save(RaftService node, Path file, EncryptionKeys keys) throws IOException, NotSentException {
        NodeStatus status = status(node);
        ClientResponse.SnapshotPart part =
                partOf(node.submit(ClientRequest.SnapshotPart.FIRST).join());
        BackupFile.Origin origin = new BackupFile.Origin(
                status.clusterId(),
                status.id().name(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        try (BackupWriter writer = new BackupWriter(file, origin, keys)) {
            long size = part.sizeBytes();
            long offset = part.data().length;
            writer.snapshot().write(part.data());
            ChunkWindow chunks = new ChunkWindow(node, part);
            while (offset < size) {
                part = partOf(chunks.next());
                if (part.data().length == 0 || part.sizeBytes() != size) {
                    throw new NotSentException("the snapshot changed while it was sent");
                }
                offset += part.data().length;
                writer.snapshot().write(part.data());
            }
            return writer.publish();
        } catch (DamagedRecordException damage) {
            throw new NotSentException("what it sent is damaged: " + damage.getMessage());
        }
    }

    private static NodeStatus status(RaftService node) throws NotSentException {
        ClientResponse response = node.submit(new ClientRequest.Status()).join();
        if (response instanceof ClientResponse.Status answered) {
            Optional<Exclusion> exclusion = answered.status().exclusion();
            if (exclusion.isPresent()) {
                throw new NotSentException(exclusion.get().detail());
            }
            return answered.status();
        }
        throw new NotSentException(reasonOf(response));
    }

    private static ClientResponse.SnapshotPart partOf(ClientResponse response) throws NotSentException {
        if (response instanceof ClientResponse.SnapshotPart part) {
            return part;
        }
        throw new NotSentException(reasonOf(response));
    }

    private static String reasonOf(ClientResponse response) {
        if (response instanceof ClientResponse.Denied denied) {
            // The other nodes know the same users.
            throw new AccessDeniedException("the backup was refused: " + denied.reason());
        }
        if (response instanceof ClientResponse.Unavailable unavailable) {
            return unavailable.reason();
        } else if (response instanceof ClientResponse.Invalid invalid) {
            return invalid.reason();
        } else if (response instanceof ClientResponse.Status) {
            return "this node runs an earlier version of Balsa, which can't send a backup; update the node";
        } else if (response instanceof ClientResponse.Busy) {
            return "this node has too many requests";
        } else if (response instanceof ClientResponse.NotLeader || response instanceof ClientResponse.ReadTimedOut) {
            return "this node reaches no leader, so it can't know what was acknowledged; if most nodes are lost for good, see"
                    + " balsa recover";
        }
        return "answered " + response.getClass().getSimpleName();
    }
}
