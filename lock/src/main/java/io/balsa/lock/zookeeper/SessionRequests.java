package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.backends.internal.zookeeper.Requests.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The requests for locks in one session of ZooKeeper, with the rules of {@link Requests}. Tests replace it. Thread-safe.
 */
interface SessionRequests {
    /** Whether the session may be alive; false after its end is known. */
    boolean isAlive();

    /** The session timeout that the servers granted; zero before the first connection. */
    long timeoutNanos();

    /** Creates an ephemeral node. The servers add a number to its name, larger than for all earlier nodes. */
    CompletableFuture<Node> createInQueue(String prefix, byte[] data);

    /** Creates a node that the servers delete when its last child is gone, and the nodes above it. Succeeds if it exists. */
    CompletableFuture<Void> createContainer(String path);

    CompletableFuture<Void> delete(String path);

    /** The names of the children of a node, as known by the answering server. */
    CompletableFuture<List<String>> children(String path);

    /** A node, as known by the answering server; empty if it does not exist. */
    CompletableFuture<Optional<Node>> read(String path);

    /**
     * Like {@link #read}. Also calls a listener once when the node changes or is deleted, or when the client can no longer report
     * that.
     */
    CompletableFuture<Optional<Node>> watch(String path, Runnable changed);

    /** Removes a listener. */
    void unwatch(String path, Runnable changed);

    /** Like {@link Requests#confirm}, so that a majority of the servers confirms the session too. */
    CompletableFuture<Void> confirm(String path);
}
