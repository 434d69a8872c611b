package io.balsa.raft.internal.memory;

import io.balsa.raft.core.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the {@link LocalTransport}s of one JVM by their node ids. Thread-safe. */
public final class LocalNetwork {
    private final Map<NodeId, LocalTransport> started = new ConcurrentHashMap<>();

    void join(LocalTransport transport) {
        if (started.putIfAbsent(transport.self(), transport) != null) {
            throw new IllegalStateException("a node " + transport.self() + " is in this network already");
        }
    }

    void leave(LocalTransport transport) {
        if (started.remove(transport.self(), transport)) {
            started.values().forEach(other -> other.lost(transport.self()));
        }
    }

    /** The transport of a node. Null if it is not started or was closed. */
    LocalTransport find(NodeId node) {
        return started.get(node);
    }
}
