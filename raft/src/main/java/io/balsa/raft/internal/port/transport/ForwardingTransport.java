package io.balsa.raft.internal.port.transport;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import java.util.Map;
import java.util.Optional;

/** Passes all calls on to another transport. A subclass changes some of them. */
public abstract class ForwardingTransport implements Transport {
    private final Transport transport;

    protected ForwardingTransport(Transport transport) {
        this.transport = transport;
    }

    @Override
    public void start(Receiver receiver) {
        transport.start(receiver);
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        return transport.sendReport(to, report);
    }

    @Override
    public void send(Message message) {
        transport.send(message);
    }

    @Override
    public void flush() {
        transport.flush();
    }

    @Override
    public void updateMembers(Configuration configuration) {
        transport.updateMembers(configuration);
    }

    @Override
    public Optional<String> addressOf(NodeId server) {
        return transport.addressOf(server);
    }

    @Override
    public Optional<Identification> identification() {
        return transport.identification();
    }

    @Override
    public Optional<Obstacle> obstacle(NodeId peer) {
        return transport.obstacle(peer);
    }

    @Override
    public Map<NodeId, String> movedMembers() {
        return transport.movedMembers();
    }

    @Override
    public Optional<String> tryAddress(NodeId member, String address) {
        return transport.tryAddress(member, address);
    }

    @Override
    public Map<NodeId, String> onNewDisks() {
        return transport.onNewDisks();
    }

    @Override
    public void close() {
        transport.close();
    }
}
