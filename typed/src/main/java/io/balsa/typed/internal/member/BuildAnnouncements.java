package io.balsa.typed.internal.member;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;
import io.balsa.typed.internal.base.Cbor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/**
 * The fingerprints of the schemas that the other members' builds offer. One counts only while its member is connected,
 * since a member that is down may return with any build. Thread-safe.
 */
final class BuildAnnouncements implements MemberMessages.Receiver, AutoCloseable {
    private static final int VERSION = 1;

    /** What a replica announces when it stops. Its host may go on. */
    private static final long NO_BUILD = 0;

    private final MemberMessages messages;
    private final String topic;
    private final long own;
    private final Runnable onChange;

    // By the names of hosts, since a member's ID may also have the generation of its disk.
    private final Map<String, NodeId> connected = new ConcurrentHashMap<>();
    private final Map<String, Long> fingerprints = new ConcurrentHashMap<>();

    /** @param onChange must not block */
    BuildAnnouncements(MemberMessages messages, String group, long own, Runnable onChange) {
        this.messages = messages;
        this.topic = "schema/" + group;
        this.own = own;
        this.onChange = onChange;
    }

    void start() {
        messages.receive(topic, this);
    }

    /** The names of the other members that have announced nothing on their current connection. */
    List<String> silentAmong(List<NodeId> members) {
        return others(members).filter(name -> fingerprintOf(name) == NO_BUILD).toList();
    }

    /** The names of those that run another build. */
    List<String> differentAmong(List<NodeId> members) {
        return others(members)
                .filter(name -> fingerprintOf(name) != NO_BUILD && fingerprintOf(name) != own)
                .toList();
    }

    private Stream<String> others(List<NodeId> members) {
        return members.stream()
                .map(NodeId::name)
                .filter(name -> !name.equals(messages.self().name()));
    }

    private long fingerprintOf(String name) {
        return connected.containsKey(name) ? fingerprints.getOrDefault(name, NO_BUILD) : NO_BUILD;
    }

    /** Asks again, since a message may have been dropped. */
    void ask(List<String> names) {
        names.stream().map(connected::get).filter(Objects::nonNull).forEach(to -> send(to, own, true));
    }

    private void send(NodeId to, long fingerprint, boolean wantsReply) {
        messages.send(
                topic,
                to,
                Cbor.bytes(out -> out.writeArray(new long[] {VERSION, fingerprint, wantsReply ? 1 : 0}, 0, 3)));
    }

    @Override
    public void connected(NodeId to) {
        fingerprints.remove(to.name());
        connected.put(to.name(), to);
        send(to, own, true);
    }

    @Override
    public void disconnected(NodeId to) {
        connected.remove(to.name(), to);
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        try (JsonParser in = Cbor.parser(bytes)) {
            in.nextToken();
            // A later version means another build, whatever its fingerprint is.
            boolean isKnown = in.nextIntValue(0) == VERSION;
            fingerprints.put(from.name(), isKnown ? in.nextLongValue(NO_BUILD) : ~own);
            if (isKnown && in.nextIntValue(0) == 1) {
                send(from, own, false);
            }
        } catch (JacksonException _) {
            fingerprints.remove(from.name());
        }
        onChange.run();
    }

    @Override
    public void close() {
        messages.end(topic);
        connected.values().forEach(to -> send(to, NO_BUILD, false));
    }
}
