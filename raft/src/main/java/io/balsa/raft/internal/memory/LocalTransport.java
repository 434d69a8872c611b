package io.balsa.raft.internal.memory;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes messages to other nodes of the same JVM as objects, without encoding them. The sender's thread puts each message
 * directly into the receiver's queue, which limits how many can wait. Thread-safe.
 */
public final class LocalTransport implements Transport {
    private static final Log LOG = Log.of(LocalTransport.class);

    private final LocalNetwork network;
    private final NodeId self;
    /** For each peer, whether it was reported as unreachable since it last accepted a message. */
    private final Map<NodeId, AtomicBoolean> unreachable = new ConcurrentHashMap<>();

    private final AtomicReference<Receiver> receiver = new AtomicReference<>();
    private volatile boolean closed;

    /** @param network shared by all nodes that communicate */
    public LocalTransport(LocalNetwork network, NodeId self) {
        this.network = Objects.requireNonNull(network, "network");
        this.self = Objects.requireNonNull(self, "self");
    }

    NodeId self() {
        return self;
    }

    @Override
    public void start(Receiver newReceiver) {
        Objects.requireNonNull(newReceiver, "receiver");
        if (closed || !receiver.compareAndSet(null, newReceiver)) {
            throw new IllegalStateException("a transport is started once, and not after its end");
        }
        try {
            network.join(this);
        } catch (IllegalStateException e) {
            receiver.set(null);
            throw e;
        }
        if (closed) {
            network.leave(this);
        }
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        LocalTransport peer = network.find(to);
        if (peer == null || peer.closed || network.find(self) != this) {
            return false;
        }
        peer.receiver.get().onReport(self, report);
        return true;
    }

    @Override
    public void send(Message message) {
        LocalTransport to = network.find(message.to());
        AtomicBoolean reported = reported(message.to());
        if (to == null || network.find(self) != this || !to.deliver(message)) {
            lost(message.to());
        } else if (reported.get()) {
            reported.set(false);
        }
    }

    /** Reports that a peer has left, or that its queue is full. */
    void lost(NodeId peer) {
        if (!closed && reported(peer).compareAndSet(false, true)) {
            try {
                receiver.get().onUnreachable(peer);
            } catch (RuntimeException e) {
                LOG.error("Node {} failed to handle that node {} is unreachable", self, peer, e);
            }
        }
    }

    private AtomicBoolean reported(NodeId peer) {
        AtomicBoolean known = unreachable.get(peer);
        return known != null ? known : unreachable.computeIfAbsent(peer, unused -> new AtomicBoolean());
    }

    /** Runs on the sender's thread. */
    private boolean deliver(Message message) {
        if (closed) {
            return false;
        }
        try {
            return receiver.get().onMessage(message);
        } catch (RuntimeException e) {
            LOG.error("Node {} failed to accept a message", self, e);
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        network.leave(this);
    }
}
