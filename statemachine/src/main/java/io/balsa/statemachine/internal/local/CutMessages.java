package io.balsa.statemachine.internal.local;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Loses the messages between some servers, like a broken network, and tells the receivers that these are disconnected. Thread-safe. */
final class CutMessages implements MemberMessages {
    private final MemberMessages messages;
    private final Predicate<NodeId> isCut;
    private final Map<String, Connections> topics = new ConcurrentHashMap<>();

    /** @param isCut whether messages to and from a server are lost. After a change, {@link #cutChanged} must be called */
    CutMessages(MemberMessages messages, Predicate<NodeId> isCut) {
        this.messages = messages;
        this.isCut = isCut;
    }

    void cutChanged() {
        topics.values().forEach(Connections::tell);
    }

    @Override
    public NodeId self() {
        return messages.self();
    }

    @Override
    public void receive(String topic, Receiver receiver) {
        Connections connections = new Connections(receiver);
        messages.receive(topic, connections);
        topics.put(topic, connections);
    }

    @Override
    public void end(String topic) {
        topics.remove(topic);
        messages.end(topic);
    }

    @Override
    public Set<NodeId> tooOld() {
        return messages.tooOld();
    }

    @Override
    public boolean send(String topic, NodeId to, byte[] bytes) {
        return !isCut.test(to) && messages.send(topic, to, bytes);
    }

    /** Passes on what comes from servers that are not cut off. */
    private final class Connections implements Receiver {
        private final Receiver receiver;
        // Guarded by this.
        private final Set<NodeId> connected = new TreeSet<>();
        private final Set<NodeId> told = new TreeSet<>();

        Connections(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void received(NodeId from, byte[] bytes) {
            if (!isCut.test(from)) {
                receiver.received(from, bytes);
            }
        }

        @Override
        public synchronized void connected(NodeId to) {
            connected.add(to);
            told.remove(to);
            tell();
        }

        @Override
        public synchronized void disconnected(NodeId to) {
            connected.remove(to);
            tell();
        }

        private synchronized void tell() {
            for (NodeId member : Set.copyOf(told)) {
                if (!connected.contains(member) || isCut.test(member)) {
                    told.remove(member);
                    receiver.disconnected(member);
                }
            }
            for (NodeId member : connected) {
                if (!isCut.test(member) && told.add(member)) {
                    receiver.connected(member);
                }
            }
        }
    }
}
