package io.balsa.bench.cap;

import io.balsa.cap.internal.gossip.GossipTransport;
import io.balsa.raft.core.NodeId;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The connections of a node's maps, which a benchmark can cut. It counts the bytes that are sent. */
final class CuttableGossip implements GossipTransport {
    private final GossipTransport connections;
    private final AtomicLong sentBytes;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private volatile Set<NodeId> cutOff = Set.of();
    private Listener listener;

    /** @param sentBytes grows with each message */
    CuttableGossip(GossipTransport connections, AtomicLong sentBytes) {
        this.connections = connections;
        this.sentBytes = sentBytes;
    }

    /** The nodes to which there is a connection, cut or not. */
    Set<NodeId> connected() {
        return connected;
    }

    /** Exchanges messages with all other nodes but these from now on. */
    synchronized void cutOff(Set<NodeId> nodes) {
        Set<NodeId> before = cutOff;
        cutOff = Set.copyOf(nodes);
        for (NodeId node : new TreeSet<>(connected)) {
            if (cutOff.contains(node) && !before.contains(node)) {
                listener.disconnected(node);
            } else if (before.contains(node) && !cutOff.contains(node)) {
                listener.connected(node);
            }
        }
    }

    @Override
    public NodeId self() {
        return connections.self();
    }

    @Override
    public void start(Listener newListener) {
        listener = newListener;
        connections.start(new Listener() {
            @Override
            public void received(NodeId from, byte[] bytes) {
                if (!cutOff.contains(from)) {
                    newListener.received(from, bytes);
                }
            }

            @Override
            public void connected(NodeId to) {
                connected.add(to);
                if (!cutOff.contains(to)) {
                    newListener.connected(to);
                }
            }

            @Override
            public void disconnected(NodeId to) {
                connected.remove(to);
                newListener.disconnected(to);
            }
        });
    }

    @Override
    public boolean send(NodeId to, byte[] bytes) {
        if (cutOff.contains(to) || !connections.send(to, bytes)) {
            return false;
        }
        sentBytes.addAndGet(bytes.length);
        return true;
    }

    @Override
    public int maxBytes() {
        return connections.maxBytes();
    }

    @Override
    public void close() {
        connections.close();
    }
}
