package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Exchanges the warnings of hosts. They travel beside the groups, so they wake none, and a healthy host sends nothing. A sender repeats them each round,
 * and they expire when it stops. If a host reports that it can't connect to another, the others pass its warnings on to
 * that one. Thread-safe.
 */
final class PeerWarnings implements MemberMessages.Receiver {
    static final String TOPIC = "host-warnings";

    /** Broken links have a topic of their own, since earlier versions take each warning for one of its sender. */
    static final String LINKS_TOPIC = "host-links";

    private static final int MAX_AGE_ROUNDS = 3;

    private record Received(List<Health.Finding> findings, long round) {}

    private final String topic;
    private final Supplier<List<Health.Finding>> own;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<String, Received> byHost = new ConcurrentHashMap<>();
    private volatile MemberMessages messages;
    private volatile long round;

    /** The peers whose last message had a warning. Guarded by this. */
    private final Set<NodeId> warned = new HashSet<>();

    /** @param own must not block */
    PeerWarnings(String topic, Supplier<List<Health.Finding>> own) {
        this.topic = topic;
        this.own = own;
    }

    void start(MemberMessages newMessages) {
        messages = newMessages;
        newMessages.receive(topic, this);
    }

    /** By one thread only. */
    void round() {
        long next = round + 1;
        round = next;
        byHost.values().removeIf(received -> next - received.round > MAX_AGE_ROUNDS);
        send();
    }

    private synchronized void send() {
        List<Health.Finding> ofThisHost = own.get();
        for (NodeId peer : connected) {
            List<Health.Finding> findings = new ArrayList<>(ofThisHost);
            for (String host : byHost.keySet()) {
                List<Health.Finding> ofHost = sentBy(host, host);
                if (ofHost.stream().anyMatch(finding -> LinkRules.leadsTo(finding, peer))) {
                    findings.addAll(ofHost);
                }
            }
            if (warned.remove(peer) || !findings.isEmpty()) {
                messages.send(topic, peer, HealthReport.of(findings).encode());
            }
            if (!findings.isEmpty()) {
                warned.add(peer);
            }
        }
    }

    /** What a host has said itself, or else what another has passed on. */
    List<Health.Finding> of(String host) {
        return byHost.containsKey(host)
                ? sentBy(host, host)
                : byHost.keySet().stream()
                        .map(sender -> sentBy(sender, host))
                        .filter(findings -> !findings.isEmpty())
                        .findFirst()
                        .orElse(List.of());
    }

    /** {@link #of} each host. */
    List<Health.Finding> all() {
        return byHost.values().stream()
                .flatMap(received -> received.findings.stream())
                .map(finding -> finding.member().name())
                .distinct()
                .sorted()
                .flatMap(host -> of(host).stream())
                .toList();
    }

    private List<Health.Finding> sentBy(String sender, String aboutHost) {
        Received received = byHost.get(sender);
        return received == null
                ? List.of()
                : received.findings.stream()
                        .filter(finding -> finding.member().name().equals(aboutHost))
                        .toList();
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        HealthReport.decode(bytes).ifPresent(report -> byHost.put(from.name(), new Received(report.findings(), round)));
    }

    /** A link that works again is withdrawn at once, so that no node reports it after the peer is back. */
    @Override
    public void connected(NodeId to) {
        connected.add(to);
        if (topic.equals(LINKS_TOPIC)) {
            synchronized (this) {
                // The peer may have got a warning of this host through another.
                if (!warned.isEmpty()) {
                    warned.add(to);
                    send();
                }
            }
        }
    }

    @Override
    public synchronized void disconnected(NodeId to) {
        connected.remove(to);
        warned.remove(to);
    }
}
