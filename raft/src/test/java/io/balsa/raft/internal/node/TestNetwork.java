package io.balsa.raft.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Delivers messages at once on the sender's thread, unless a link is cut. */
final class TestNetwork {
    private record Link(NodeId from, NodeId to) {}

    private final Map<NodeId, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final Set<Link> cut = ConcurrentHashMap.newKeySet();

    Endpoint endpoint(NodeId self) {
        return new Endpoint(self);
    }

    /** Cuts a node off from all others, in both directions. */
    void isolate(NodeId node) {
        for (NodeId other : endpoints.keySet()) {
            if (!other.equals(node)) {
                cut.add(new Link(node, other));
                cut.add(new Link(other, node));
            }
        }
    }

    void heal() {
        cut.clear();
    }

    final class Endpoint implements Transport {
        private final NodeId self;
        private volatile Receiver receiver;
        private volatile boolean closed;
        /** The votes that it gave or asked for. */
        final List<Message> votes = new CopyOnWriteArrayList<>();

        private Endpoint(NodeId self) {
            this.self = self;
        }

        @Override
        public void start(Receiver newReceiver) {
            receiver = newReceiver;
            endpoints.put(self, this);
        }

        @Override
        public void send(Message message) {
            if (message instanceof Message.RequestVote
                    || (message instanceof Message.RequestVoteResponse response && response.granted())) {
                votes.add(message);
            }
            Endpoint to = endpoints.get(message.to());
            if (!closed && to != null && !cut.contains(new Link(self, message.to()))) {
                to.receiver.onMessage(message);
            }
        }

        @Override
        public Optional<String> addressOf(NodeId server) {
            return Optional.of(server + ":1");
        }

        boolean isClosed() {
            return closed;
        }

        @Override
        public void close() {
            closed = true;
            endpoints.remove(self, this);
        }
    }
}
