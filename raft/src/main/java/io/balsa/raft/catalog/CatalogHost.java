package io.balsa.raft.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.node.RaftNode;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The network, the disk and the replicas of a host, as its {@link GroupCatalog} uses them. Only {@link #save} may block. */
public interface CatalogHost {
    /**
     * A replica that runs.
     *
     * @param applied the members as of the last entry that it has applied
     */
    record Running(RaftNode node, Configuration applied) {}

    /** The other hosts that are connected and have a catalog. */
    Set<NodeId> peers();

    Optional<String> addressOf(NodeId host);

    /** May lose the message. */
    void send(NodeId to, byte[] message);

    /** Replaces the entry of a group, atomically and durably. */
    void save(String group, byte[] entry);

    Optional<Running> running(String group);

    /** Starts a replica that the entry has just assigned to this host, unless that is left to the application. */
    CompletableFuture<?> start(String group);

    /** Stops the replica if it runs. Completes with the latest members in its log; empty if it has none, or can't be read. */
    CompletableFuture<Configuration> stop(String group);

    /** Erases whatever data of the group this host has. It may be repeated, also after a crash in the middle. */
    CompletableFuture<?> erase(String group);

    /** A step has failed, and is retried. */
    void failed(String group, Throwable failure);
}
