package io.balsa.server.command.offline;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.ApplicationThreads;
import io.balsa.raft.core.Role;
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
import io.balsa.server.DurationFormat;
import io.balsa.server.ExitCode;
import io.balsa.server.command.Cluster;
import io.balsa.server.command.NodeAddresses;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads a snapshot of a running node, part by part, and writes it to a backup. */
final class BackupDownload {
    /** The node may have to write a large snapshot before it answers. If it dies meanwhile, the connection ends much earlier. */
    private static final long ANSWER_MILLIS = 600_000;

    private final Cluster cluster;
    private final EncryptionKeys keys;

    /** Whether a member has not sent its first chunk in time, and may still be busy with its checkpoint. */
    private volatile boolean hasTimedOut;

    /** @param keys encrypt the backup, if they have a current one */
    BackupDownload(Cluster cluster, EncryptionKeys keys) {
        this.cluster = cluster;
        this.keys = keys;
    }

    /** A node sent no whole snapshot. */
    private static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1L;

        NotSentException(String reason) {
            super(reason);
        }
    }

    /** Asks one node after the other until one has sent all. The leader of an application's group is last, since a snapshot may pause its state. */
    BackupFile to(Path file) throws IOException {
        // The connection's own timeout comes after those of bounded().
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(ANSWER_MILLIS + cluster.timeout().toMillis())
                .withConnectTimeoutMillis(cluster.timeout().toMillis());
        List<String> reasons = new ArrayList<>();
        try (NetworkThreads threads = NetworkThreads.create("backup", 1)) {
            Function<HostAndPort, NettyRaftService> connector = cluster.connector(limits, threads);
            NodeAddresses named = cluster.resolve();
            List<HostAndPort> addresses = new ArrayList<>(named.nodes());
            addresses.addAll(named.alternatives());
            int given = addresses.size();
            for (int i = 0; i < addresses.size(); i++) {
                HostAndPort address = addresses.get(i);
                try (NettyRaftService node = connector.apply(address)) {
                    if (status(bounded(node)).role() == Role.LEADER && cluster.isOfApplication()) {
                        if (i < given) {
                            addresses.add(address);
                            continue;
                        }
                        if (hasTimedOut) {
                            throw new NotSentException("the leader was not asked, since so slow a snapshot could stop"
                                    + " all writes; raise --timeout, or pass only its address");
                        }
                    }
                    return save(bounded(node), cluster.group(), file, keys);
                } catch (NotSentException e) {
                    cluster.requireGroup();
                    reasons.add(
                            e.getMessage().startsWith(address.toString())
                                    ? e.getMessage()
                                    : address + ": " + e.getMessage());
                }
            }
        }
        throw new CommandFailure(ExitCode.NOT_APPLIED, "no node has sent a backup: " + String.join("; ", reasons));
    }

    /**
     * Applies the user's timeout. A coordination node may take longer for a chunk, as scripts expect, and so may a group unless the user has set
     * one: the first chunk waits for a snapshot of the whole state.
     */
    private RaftService bounded(NettyRaftService node) {
        return request -> {
            boolean isStatus = request instanceof ClientRequest.Status;
            Duration timeout =
                    isStatus || cluster.hasOwnTimeout() ? cluster.timeout() : Duration.ofMillis(ANSWER_MILLIS);
            CompletableFuture<ClientResponse> response = node.submit(request);
            if (isStatus || cluster.isOfApplication()) {
                boolean isFirst = request.equals(ClientRequest.SnapshotPart.FIRST);
                String what = isFirst
                        ? "no snapshot within %s (--timeout): the group has no leader, or its state needs longer"
                        : "no answer within %s (--timeout)";
                CompletableFuture<ClientResponse> limited = response.copy();
                Runnable cancel = ApplicationThreads.schedule(timeout, () -> {
                    if (isFirst) {
                        hasTimedOut = true;
                    }
                    limited.complete(
                            new ClientResponse.Unavailable(what.replace("%s", DurationFormat.format(timeout))));
                });
                // The timer would keep each chunk in memory.
                return limited.whenComplete((answer, failure) -> cancel.run());
            }
            return response;
        };
    }

    /** @param group empty unless the node is a host of many groups */
    static BackupFile save(RaftService node, String group, Path file, EncryptionKeys keys) throws IOException {
        NodeStatus status = status(node);
        ClientResponse.SnapshotPart first =
                partOf(node.submit(ClientRequest.SnapshotPart.FIRST).join());
        BackupFile.Origin origin = new BackupFile.Origin(
                status.clusterId(),
                status.id().name(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                group);
        try (BackupWriter writer = new BackupWriter(file, origin, keys)) {
            writer.copy(new Chunks(node, first));
            return writer.publish();
        } catch (DamagedRecordException damage) {
            throw new NotSentException("what it sent is damaged: " + damage.getMessage());
        }
    }

    /** The bytes that a node sends. */
    private static final class Chunks extends InputStream {
        private final ChunkWindow window;
        private final long sizeBytes;
        private ByteArrayInputStream chunk;
        private long offset;

        Chunks(RaftService node, ClientResponse.SnapshotPart first) {
            window = new ChunkWindow(node, first);
            sizeBytes = first.sizeBytes();
            take(first);
        }

        private void take(ClientResponse.SnapshotPart part) {
            chunk = new ByteArrayInputStream(part.data());
            offset += part.data().length;
        }

        private InputStream current() throws NotSentException {
            if (chunk.available() == 0 && offset < sizeBytes) {
                ClientResponse.SnapshotPart part = partOf(window.next());
                if (part.data().length == 0 || part.sizeBytes() != sizeBytes) {
                    throw new NotSentException("the snapshot changed while it was sent");
                }
                take(part);
            }
            return chunk;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return current().read(target, from, length);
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
