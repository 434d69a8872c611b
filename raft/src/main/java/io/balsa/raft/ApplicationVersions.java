package io.balsa.raft;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The versions of the application that the hosts have announced to each other. Thread-safe. */
final class ApplicationVersions implements MemberMessages.Receiver {
    private static final String TOPIC = "application-version";

    private final MemberMessages messages;
    private final int own;
    private final Map<NodeId, Integer> versions = new ConcurrentHashMap<>();

    private ApplicationVersions(MemberMessages messages, int own) {
        this.messages = messages;
        this.own = own;
        versions.put(messages.self(), own);
    }

    static ApplicationVersions over(MemberMessages messages, int own) {
        ApplicationVersions versions = new ApplicationVersions(messages, own);
        messages.receive(TOPIC, versions);
        return versions;
    }

    /** The lowest version among the members, learners included; 0 if one has announced none. */
    int lowestOf(Configuration members) {
        return members.members().stream()
                .mapToInt(member -> versions.getOrDefault(member, 0))
                .min()
                .orElse(0);
    }

    @Override
    public void connected(NodeId to) {
        messages.send(TOPIC, to, ByteBuffer.allocate(Integer.BYTES).putInt(own).array());
    }

    @Override
    public void disconnected(NodeId to) {
        // It would come back with the same version, or announce another.
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        if (bytes.length >= Integer.BYTES) {
            versions.put(from, ByteBuffer.wrap(bytes).getInt());
        }
    }
}
