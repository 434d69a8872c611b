package io.balsa.raft.internal.group.news;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.port.MemberMessages;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The versions of the application that the hosts have announced to each other. Thread-safe. */
public final class ApplicationVersions implements MemberMessages.Receiver {
    private static final String TOPIC = "application-version";

    private record Announced(long process, int version) {}

    private final NettyGroupTransports transports;
    private final MemberMessages messages;
    private final int own;
    private final Map<NodeId, Announced> versions = new ConcurrentHashMap<>();

    private ApplicationVersions(NettyGroupTransports transports, int own) {
        this.transports = transports;
        this.messages = transports.memberMessages();
        this.own = own;
        note(messages.self(), own);
    }

    public static ApplicationVersions over(NettyGroupTransports transports, int own) {
        ApplicationVersions versions = new ApplicationVersions(transports, own);
        versions.messages.receive(TOPIC, versions);
        return versions;
    }

    /** The lowest version among the members, learners included; 0 if one has announced none. */
    public int lowestOf(Configuration members) {
        return members.members().stream().mapToInt(this::versionOf).min().orElse(0);
    }

    /** A version ends with its process, since the next one may be a build that announces none. */
    private int versionOf(NodeId member) {
        Announced last = versions.getOrDefault(member, versions.get(NodeId.of(member.name())));
        return last != null && last.process() == transports.processOf(member) ? last.version() : 0;
    }

    private void note(NodeId member, int version) {
        versions.put(member, new Announced(transports.processOf(member), version));
    }

    @Override
    public void connected(NodeId to) {
        messages.send(TOPIC, to, ByteBuffer.allocate(Integer.BYTES).putInt(own).array());
    }

    @Override
    public void disconnected(NodeId to) {
        // A member that is down keeps its version until another process of it connects.
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        if (bytes.length >= Integer.BYTES) {
            note(from, ByteBuffer.wrap(bytes).getInt());
        }
    }
}
