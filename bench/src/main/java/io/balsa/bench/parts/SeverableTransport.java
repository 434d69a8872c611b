package io.balsa.bench.parts;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;

/** A transport that can be cut off: then it silently drops all messages in both directions. */
final class SeverableTransport extends ForwardingTransport {
    private volatile boolean severed;

    SeverableTransport(Transport network) {
        super(network);
    }

    void sever() {
        severed = true;
    }

    @Override
    public void start(Receiver receiver) {
        super.start(new Gate(receiver));
    }

    @Override
    public void send(Message message) {
        if (!severed) {
            super.send(message);
        }
    }

    /** Lets through what arrives before the cut. */
    private final class Gate implements Receiver {
        private final Receiver receiver;

        Gate(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public boolean onMessage(Message message) {
            return severed || receiver.onMessage(message);
        }

        @Override
        public void onUnreachable(NodeId peer) {
            receiver.onUnreachable(peer);
        }

        @Override
        public void onRefused(NodeId peer, Refusal refusal) {
            receiver.onRefused(peer, refusal);
        }

        @Override
        public void onWelcome(NodeId peer) {
            receiver.onWelcome(peer);
        }
    }
}
