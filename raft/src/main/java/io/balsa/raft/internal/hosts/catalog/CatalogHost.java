package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The network, the disk and the replicas of a host, as its {@link GroupCatalog} uses them. Only {@code save} may block. */
public interface CatalogHost {
    /**
     * A replica that runs.
     *
     * @param applied the members as of the last entry that it has applied
     */
    record Running(RaftNode node, Configuration applied) {}

    /** A monotonic clock, by which timeouts make up for late ticks. A host whose ticks are never late needs none. */
    default long nanoTime() {
        return 0;
    }

    /** The other hosts that are connected and have a catalog. */
    Set<NodeId> peers();

    /** Also those of versions without a catalog. */
    Set<NodeId> reachable();

    Optional<String> addressOf(NodeId host);

    /** Stays connected to a host. Ignores a malformed address. */
    void connect(NodeId host, String address);

    /** Why a host that runs is not connected, if the cause is a certificate or a TLS setting. */
    default Optional<String> distrustOf(NodeId host) {
        return Optional.empty();
    }

    /** Stops dialing a former host, if it is down. */
    void forget(NodeId host);

    /** The store ID of this host's data directory. */
    String disk();

    /** Whether a peer rejects this host's data directory now. */
    boolean isRejected();

    /** The store ID with which a host runs now, if this one rejects it for knowing another. */
    Optional<String> rejectedDiskOf(NodeId host);

    /** Accepts only this data directory of a host from now on; none if the store ID is empty. */
    void admit(NodeId host, String disk);

    /** May lose the message. */
    void send(NodeId to, byte[] message);

    /** Sends a request to the replica of a group on any host. Completes normally, on any thread, also if the host does not respond. */
    default CompletableFuture<ClientResponse> submit(NodeId to, String group, ClientRequest request) {
        return CompletableFuture.completedFuture(
                new ClientResponse.Unavailable("host " + to + " serves no group '" + group + "'"));
    }

    /** Replaces the entry of a group, atomically and durably. */
    void save(String group, byte[] entry);

    /** Replaces the roster, atomically and durably. */
    void save(Roster roster);

    Optional<Running> running(String group);

    /** Starts a replica that the entry has just assigned to this host, unless that is left to the application. */
    CompletableFuture<?> start(String group);

    /** Stops the replica if it runs. Completes with the latest members in its log; empty if it has none, or can't be read. */
    CompletableFuture<Configuration> stop(String group);

    /** Erases whatever data of the group this host has. It may be repeated, also after a crash in the middle. */
    CompletableFuture<?> erase(String group);

    /** Like {@link #erase}, but the data stays recoverable. */
    CompletableFuture<?> setAside(String group);

    boolean hasSetAside(String group);

    /** Erases what {@link #setAside} has kept. It may be repeated. */
    CompletableFuture<?> eraseSetAside(String group);

    /** Why the replica has failed to start; empty if it has not. */
    Optional<String> startFailure(String group);

    /** The restores on this host that have failed or are overdue. */
    List<String> restoreProblems();

    /** A step has failed, and is retried. */
    void failed(String group, Throwable failure);
}
