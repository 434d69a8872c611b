package io.balsa.server.command.backups;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.hosts.backup.BackupSources;
import io.balsa.raft.internal.hosts.backup.BackupTransfer;
import io.balsa.raft.internal.hosts.backup.BackupTransfer.NotSentException;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.NodeAddresses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Saves a backup from the first node in {@code --cluster} that sends one. */
final class BackupDownload {
    private final Cluster cluster;
    private final EncryptionKeys keys;
    private final boolean isPlaintextUnasked;

    /** Whether a member has not sent its first chunk in time, and may still be busy with its checkpoint. */
    private volatile boolean hasTimedOut;

    private boolean hasConnected;

    /**
     * @param keys encrypt the backup, if they have a current one
     * @param allowsPlaintext whether a backup without a key may come from a node that encrypts
     */
    BackupDownload(Cluster cluster, EncryptionKeys keys, boolean allowsPlaintext) {
        this.cluster = cluster;
        this.keys = keys;
        isPlaintextUnasked = keys.current().isEmpty() && !allowsPlaintext;
    }

    /** @param retries whether to wait for an election or a slow handshake */
    BackupFile to(Path file, boolean retries) throws IOException {
        try {
            return BackupTransfer.throughElection(
                    retries ? cluster.timeout() : Duration.ZERO, () -> attempt(file, retries));
        } catch (NotSentException e) {
            throw new CommandFailure(ExitCode.NOT_APPLIED, "no node has sent a backup: " + e.getMessage(), e);
        }
    }

    /** A frozen node must not hold up the next one for long, so a handshake gets the whole timeout only if none has succeeded without it. */
    private BackupFile attempt(Path file, boolean retries) throws IOException {
        try {
            return askEach(
                    file,
                    ServiceConnectionLimits.DEFAULT.withConnectTimeoutMillis(
                            cluster.timeout().toMillis()));
        } catch (NotSentException e) {
            if (hasConnected || !retries) {
                throw e;
            }
            return askEach(file, Cluster.limitsOfOneAttempt(cluster.timeout()));
        }
    }

    /** Asks one node after the other until one has sent all. The leader of an application's group is last, since a snapshot may pause its state. */
    private BackupFile askEach(Path file, ServiceConnectionLimits connecting) throws IOException {
        // The connection's own timeout comes after those of bounded().
        ServiceConnectionLimits limits = connecting.withRequestTimeoutMillis(
                BackupTransfer.ANSWER_MILLIS + cluster.timeout().toMillis());
        boolean lacksLeader = false;
        List<String> reasons = new ArrayList<>();
        try (NetworkThreads threads = NetworkThreads.create("backup", 1)) {
            Function<HostAndPort, NettyRaftService> connector = cluster.connector(limits, threads);
            NodeAddresses named = cluster.resolve();
            List<HostAndPort> addresses = new ArrayList<>(named.nodes());
            addresses.addAll(named.alternatives());
            BackupSources sources = new BackupSources(addresses, isPlaintextUnasked);
            while (sources.hasNext()) {
                HostAndPort address = sources.next();
                try (NettyRaftService node = connector.apply(address)) {
                    ClientResponse.Status status = BackupTransfer.status(bounded(node));
                    hasConnected = true;
                    if (!sources.accepts(status, cluster.isOfApplication())) {
                        continue;
                    }
                    if (hasTimedOut
                            && cluster.isOfApplication()
                            && status.status().role() == Role.LEADER) {
                        throw new NotSentException("the leader was not asked, since so slow a snapshot could stop"
                                + " all writes; raise --timeout, or pass only its address");
                    }
                    return cluster.isOfApplication()
                            ? BackupTransfer.saveGroup(bounded(node), cluster.group(), file, keys, Optional.empty())
                            : BackupTransfer.save(bounded(node), file, keys);
                } catch (NotSentException e) {
                    cluster.requireGroup();
                    lacksLeader |= e.lacksLeader();
                    reasons.add(
                            e.getMessage().startsWith(address.toString())
                                    ? e.getMessage()
                                    : address + ": " + e.getMessage());
                }
            }
        }
        throw new NotSentException(String.join("; ", reasons), lacksLeader);
    }

    /**
     * Applies the user's timeout. A coordination node may take longer for a chunk, as scripts expect, and so may a group unless the user has set
     * one: the first chunk waits for a snapshot of the whole state.
     */
    private RaftService bounded(NettyRaftService node) {
        return request -> {
            boolean isStatus = request instanceof ClientRequest.Status;
            Duration timeout = isStatus || cluster.hasOwnTimeout()
                    ? cluster.timeout()
                    : Duration.ofMillis(BackupTransfer.ANSWER_MILLIS);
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
                    limited.complete(new ClientResponse.Unavailable(what.replace("%s", Durations.text(timeout))));
                });
                // The timer would keep each chunk in memory.
                return limited.whenComplete((answer, failure) -> cancel.run());
            }
            return response;
        };
    }
}
