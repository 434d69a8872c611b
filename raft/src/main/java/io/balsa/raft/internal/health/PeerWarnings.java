package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges the warnings of hosts. They travel beside the groups, so they wake none, and a healthy host sends nothing. A sender repeats them each round,
 * and they expire when it stops. Thread-safe.
 */
final class PeerWarnings implements MemberMessages.Receiver {
    static final String TOPIC = "host-warnings";
    private static final int MAX_AGE_ROUNDS = 3;

    private record Received(List<Health.Finding> findings, long round) {}

    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<String, Received> byHost = new ConcurrentHashMap<>();
    private volatile long round;
    private boolean hasSent;

    /** By one thread only. */
    void round(MemberMessages messages, List<Health.Finding> own) {
        long next = round + 1;
        round = next;
        byHost.values().removeIf(received -> next - received.round > MAX_AGE_ROUNDS);
        if (hasSent || !own.isEmpty()) {
            byte[] bytes = new HealthReport(
                            0,
                            0,
                            0,
                            0,
                            false,
                            false,
                            false,
                            own,
                            ValidatorProbe.Sample.NONE,
                            false,
                            LeaderWarmup.Summary.NONE,
                            false)
                    .encode();
            connected.forEach(peer -> messages.send(TOPIC, peer, bytes));
        }
        hasSent = !own.isEmpty();
    }

    List<Health.Finding> of(String host) {
        Received received = byHost.get(host);
        return received == null ? List.of() : received.findings;
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        HealthReport.decode(bytes).ifPresent(report -> byHost.put(from.name(), new Received(report.findings(), round)));
    }

    @Override
    public void connected(NodeId to) {
        connected.add(to);
    }

    @Override
    public void disconnected(NodeId to) {
        connected.remove(to);
    }
}
