package io.balsa.raft.internal.memory;

import io.balsa.raft.core.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the {@link LocalTransport}s and {@link LocalGroupTransports} of one JVM by their node ids. Thread-safe. */
public final class LocalNetwork {
    private final Map<NodeId, LocalTransport> started = new ConcurrentHashMap<>();
    private final Map<String, LocalNetwork> groups = new ConcurrentHashMap<>();

    /** The separate network of one group. */
    LocalNetwork ofGroup(String group) {
        return groups.computeIfAbsent(group, unused -> new LocalNetwork());
    }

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
