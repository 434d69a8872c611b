package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.map.EventualMaps;
import io.balsa.raft.core.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Connects nodes within a test. Each direction between two nodes can be cut. Thread-safe. */
public final class MemoryNetwork {
    private record Line(NodeId from, NodeId to) {}

    private final Map<NodeId, GossipTransport.Listener> listeners = new ConcurrentHashMap<>();
    private final Set<Line> cut = new HashSet<>();
    private final AtomicLong bytes = new AtomicLong();

    /** The transport of a node, from when it is started. */
    public GossipTransport of(NodeId self) {
        return new GossipTransport() {
            @Override
            public NodeId self() {
                return self;
            }

            @Override
            public void start(Listener listener) {
                join(self, listener);
            }

            @Override
            public boolean send(NodeId to, byte[] message) {
                return deliver(self, to, message);
            }

            @Override
            public int maxBytes() {
                return 64 << 10;
            }

            @Override
            public void close() {
                leave(self);
            }
        };
    }

    /** Starts the maps of a node on this network. */
    public EventualMaps startMaps(NodeId node, List<NodeId> members) {
        return EventualMapsAccess.over(new GossipDriver(of(node), members, Compression.NONE));
    }

    private synchronized void join(NodeId self, GossipTransport.Listener listener) {
        listeners.put(self, listener);
        for (NodeId other : listeners.keySet()) {
            if (!other.equals(self)) {
                tell(new Line(self, other), true);
                tell(new Line(other, self), true);
            }
        }
    }

    private synchronized void leave(NodeId self) {
        listeners.remove(self);
        listeners.forEach((other, listener) -> listener.disconnected(self));
    }

    private void tell(Line line, boolean isOpen) {
        GossipTransport.Listener listener = listeners.get(line.from());
        if (listener == null || !listeners.containsKey(line.to())) {
            return;
        }
        if (isOpen && !cut.contains(line)) {
            listener.connected(line.to());
        } else {
            listener.disconnected(line.to());
        }
    }

    private boolean deliver(NodeId from, NodeId to, byte[] message) {
        synchronized (this) {
            if (cut.contains(new Line(from, to)) || !listeners.containsKey(from)) {
                return false;
            }
        }
        GossipTransport.Listener listener = listeners.get(to);
        if (listener == null) {
            return false;
        }
        bytes.addAndGet(message.length);
        listener.received(from, message);
        return true;
    }

    /** Cuts one direction. */
    public synchronized void cut(NodeId from, NodeId to) {
        cut.add(new Line(from, to));
        tell(new Line(from, to), false);
    }

    /** Cuts a node off from all others, in both directions. */
    public synchronized void isolate(NodeId node) {
        for (NodeId other : Set.copyOf(listeners.keySet())) {
            if (!other.equals(node)) {
                cut(node, other);
                cut(other, node);
            }
        }
    }

    /** Ends all cuts. */
    public synchronized void heal() {
        Set<Line> lines = Set.copyOf(cut);
        cut.clear();
        lines.forEach(line -> tell(line, true));
    }

    /** How many bytes have arrived. */
    public long bytes() {
        return bytes.get();
    }
}
