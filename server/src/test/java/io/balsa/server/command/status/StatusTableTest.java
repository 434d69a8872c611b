package io.balsa.server.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.server.command.connection.ClusterStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code balsa status} prints if the leader answers, one node is down, and the address of another one is not known. */
class StatusTableTest {
    private static final NodeId LEADER = NodeId.of("balsa-1");
    private static final NodeId DEAD = NodeId.of("balsa-2");
    private static final NodeId UNKNOWN = NodeId.of("balsa-3");
    private static final long INDEX = 1_234_567;

    private static ClusterStatus view(long silentMillis, Map<NodeId, String> addresses) {
        NodeStatus status = new NodeStatus(
                        "main",
                        LEADER,
                        Role.LEADER,
                        1_234,
                        Optional.of(new LeaderHint(LEADER, address(1), 0)),
                        Configuration.of(List.of(LEADER, DEAD, UNKNOWN)),
                        INDEX,
                        INDEX,
                        INDEX,
                        INDEX,
                        INDEX,
                        Stream.of(DEAD, UNKNOWN)
                                .map(id ->
                                        new MemberProgress(id, true, INDEX, true, "REPLICATE", silentMillis, 1, false))
                                .toList(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())
                .withVersion(Optional.of("0.1.0-SNAPSHOT+2026-12-26.8b0d93f3"))
                .withClientAddresses(addresses);
        return new ClusterStatus(List.of(
                new ClusterStatus.Answer(
                        HostAndPort.parse(address(1)), Optional.of(status), Optional.empty(), "", false),
                ClusterStatus.Answer.failed(
                        HostAndPort.parse(address(2)), Optional.empty(), address(2) + ": connection refused")));
    }

    private static String address(int node) {
        return "balsa-" + node + ".example.com:7201";
    }

    @Test
    void eachNodeHasALineOf100ColumnsAtMost() {
        assertThat(StatusCommand.lines(view(60_000, Map.of(LEADER, address(1), DEAD, address(2)))))
                .startsWith(
                        "ADDRESS                   NODE     ROLE       TERM  APPLIED  VERSION",
                        "balsa-1.example.com:7201  balsa-1  leader     1234  1234567  0.1.0-SNAPSHOT+2026-12-26.8b0d93f3",
                        "balsa-2.example.com:7201  balsa-2  no answer  -     -        -",
                        "unknown address           balsa-3  not asked  -     -        -")
                .allMatch(line -> line.length() <= 100);
    }

    @Test
    void theLargestUsersOfMemoryComeFirst() {
        long mib = 1 << 20;
        NodeStatus status = view(10, Map.of())
                .statuses()
                .get(0)
                .withStateSize(new StateSize(30 * mib, 85 * mib))
                .withConnections(new ConnectionCounts(12, 4096, 0))
                .withMemory(new MemoryUse(
                        256 * mib,
                        List.of(
                                new MemoryUse.Share("state", 30 * mib, 85 * mib),
                                new MemoryUse.Share("history", mib, 5 * mib),
                                new MemoryUse.Share("log", 2 * mib, 24 * mib),
                                new MemoryUse.Share("responses", 7 * mib / 2, 16 * mib)),
                        List.of(
                                new MemoryUse.Part("keys", 10 * mib),
                                new MemoryUse.Part("locks", 100),
                                new MemoryUse.Part("results", 20 * mib))));
        ClusterStatus view = new ClusterStatus(List.of(new ClusterStatus.Answer(
                HostAndPort.parse(address(1)), Optional.of(status), Optional.empty(), "", false)));
        assertThat(StatusCommand.lines(view))
                .endsWith(
                        "the state takes 30.0 MiB of the 85.0 MiB that node balsa-1 has for it",
                        "its largest parts: results 20.0 MiB, keys 10.0 MiB",
                        "NODE     CLIENTS  HEAP MiB  LARGEST SHARES, USED/LIMIT MiB",
                        "balsa-1  12/4096  256       state 30.0/85.0, responses 3.5/16.0, log 2.0/24.0");
    }

    /** A server of an older version does not say where the others take clients. It knows all the same whether they answer. */
    @Test
    void theWordOfTheLeaderCountsForNodesThatWereNotAsked() {
        assertThat(view(10, Map.of()).health().isHealthy(OptionalInt.empty())).isTrue();
        assertThat(view(60_000, Map.of()).health().problems()).hasSize(2);
    }
}
