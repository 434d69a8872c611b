package io.balsa.raft.internal.local;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.function.Predicate;

/** Drops the messages to some servers silently, like a broken network. Thread-safe. */
public final class CutTransport extends ForwardingTransport {
    private final Predicate<NodeId> isCut;

    /** @param isCut whether messages to a server are dropped; called for each message */
    public CutTransport(Transport transport, Predicate<NodeId> isCut) {
        super(transport);
        this.isCut = isCut;
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        return isCut.test(to) || super.sendReport(to, report);
    }

    @Override
    public void send(Message message) {
        if (!isCut.test(message.to())) {
            super.send(message);
        }
    }
}
