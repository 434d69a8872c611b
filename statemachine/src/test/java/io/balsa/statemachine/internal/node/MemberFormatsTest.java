package io.balsa.statemachine.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that would halt a member of an older version is not written into the log. */
class MemberFormatsTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final Optional<LeaderHint> HINT = Optional.of(new LeaderHint(N2, "n2.example:7000", 0));

    private final Map<NodeId, Integer> known = new HashMap<>();
    private final MemberFormats formats = new MemberFormats(() -> this.used);
    private int used;

    private void join(Role role) {
        join(role, 1, 0, 0);
    }

    private void join(Role role, long term, long lastApplied, long lastIndex) {
        NodeStatus status = new NodeStatus(
                "cluster",
                N1,
                role,
                term,
                HINT,
                Configuration.of(List.of(N1, N2, N3)),
                lastApplied,
                lastApplied,
                0,
                1,
                lastIndex,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        formats.join(() -> status, new PeerDirectory() {
            @Override
            public String clientAddressOf(NodeId peer) {
                return "";
            }

            @Override
            public int commandFormatOf(NodeId peer) {
                return known.getOrDefault(peer, 0);
            }
        });
    }

    /** So the state has what the format adds from the first command on that finds all members updated. */
    @Test
    void theLeaderWritesTheNewestFormatThatAllMembersKnow() {
        List<Integer> log = new ArrayList<>();
        CompletableFuture<ClientResponse> answer = new CompletableFuture<>();
        FormatUse use = new FormatUse(
                request -> {
                    log.add(formatOf((ClientRequest.Propose) request));
                    return answer;
                },
                formats,
                () -> 1);
        use.beforeCommand();
        join(Role.LEADER);
        known.putAll(Map.of(N2, FormatVersions.COMMAND + 1, N3, 5));
        use.beforeCommand();
        assertThat(log).isEmpty();
        known.put(N3, 6);
        use.beforeCommand();
        use.beforeCommand();
        assertThat(log).containsExactly(6);
        answer.complete(new ClientResponse.Busy());
        use.beforeCommand();
        assertThat(log).as("the first was lost").containsExactly(6, 6);
        used = 6;
        use.beforeCommand();
        assertThat(log).hasSize(2);
        known.put(N3, FormatVersions.COMMAND + 1);
        use.beforeCommand();
        used = FormatVersions.COMMAND;
        use.beforeCommand();
        assertThat(log).containsExactly(6, 6, FormatVersions.COMMAND);
    }

    private static int formatOf(ClientRequest.Propose request) {
        try {
            Command command = Command.parseFrom(request.command());
            assertThat(command.getUseFormat().getFormat()).isEqualTo(command.getVersion());
            return command.getVersion();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7})
    void anOlderMemberDoesNotWithdrawAFormatInUse(int format) throws IOException {
        CoordinationMachine applied = new CoordinationMachine();
        byte[] command = Command.newBuilder().setVersion(format).build().toByteArray();
        applied.apply(new LogEntry(1, 1, EntryType.COMMAND, 0, command));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        applied.cutSnapshot().writeTo(snapshot);
        CoordinationMachine restarted = new CoordinationMachine();
        restarted.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        known.putAll(Map.of(N2, FormatVersions.COMMAND, N3, 0));
        join(Role.LEADER);
        for (CoordinationMachine state : List.of(applied, restarted)) {
            used = state.usedFormat();
            assertThat(formats.refusalOf(format)).isEmpty();
            assertThat(formats.refusalOf(format + 1)).containsInstanceOf(ClientResponse.Invalid.class);
        }
    }

    /** Its log may use the format in entries that it has not applied yet. */
    @Test
    void aNewLeaderRejectsForGoodOnlyWhenItHasAppliedItsBacklog() {
        join(Role.LEADER, 1, 4, 9);
        assertThat(formats.refusalOf(6)).containsInstanceOf(ClientResponse.Unavailable.class);
        join(Role.LEADER, 1, 9, 20);
        assertThat(formats.refusalOf(6)).containsInstanceOf(ClientResponse.Invalid.class);
        join(Role.LEADER, 3, 9, 30);
        assertThat(formats.refusalOf(6)).containsInstanceOf(ClientResponse.Unavailable.class);
    }

    @Test
    void valuesOfANewClusterHaveVersions() {
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session = Session.connect(cluster.clientAddresses())) {
            session.keyValues().put("key", "value");
            assertThat(session.keyValues().get("key").orElseThrow().version()).isEqualTo(1);
        }
    }

    @Test
    @Tag("case-93")
    void theLeaderRefusesCommandsThatAMemberDoesNotKnow() {
        assertThat(formats.refusalOf(3)).containsInstanceOf(ClientResponse.Unavailable.class);
        join(Role.LEADER);
        known.put(N2, 3);
        assertThat(formats.refusalOf(3))
                .hasValueSatisfying(refusal ->
                        assertThat(((ClientResponse.Invalid) refusal).reason()).contains("format 3", "node n3"));
        known.put(N3, 3);
        assertThat(formats.refusalOf(3)).isEmpty();
    }

    /** The node may become leader a moment later, and other members may not know the command. */
    @Test
    @Tag("case-93")
    void aFollowerPassesNothingOn() {
        known.putAll(Map.of(N2, 3, N3, 3));
        join(Role.FOLLOWER);
        assertThat(formats.refusalOf(3)).contains(new ClientResponse.NotLeader(HINT));
    }

    /** A member that is down can't report its formats again, so the others must have stored them, also over a restart. */
    @Test
    void theMembersOfAClusterTellEachOtherAndRemember(@TempDir Path directory) {
        byte[] newest =
                Command.newBuilder().setVersion(FormatVersions.COMMAND).build().toByteArray();
        try (TestCluster cluster = TestCluster.durable(3, directory)) {
            try (RaftClient client = connect(cluster)) {
                Awaitility.await().atMost(TestTimeouts.DEFAULT).until(() -> isTaken(client, newest));
            }
            // Any other node may lead later, so each of them must know it.
            Awaitility.await()
                    .atMost(TestTimeouts.DEFAULT)
                    .until(() -> hasHeardOf(cluster, "n1", "n3") && hasHeardOf(cluster, "n2", "n3"));
            List.of("n1", "n2", "n3").forEach(cluster::stop);
            cluster.start("n1");
            cluster.start("n2");
            try (RaftClient client = connect(cluster)) {
                Awaitility.await().atMost(TestTimeouts.DEFAULT).until(() -> isTaken(client, newest));
            }
        }
    }

    private static boolean hasHeardOf(TestCluster cluster, String node, String peer) throws IOException {
        Path known = cluster.dataDirectory(node).resolve("known-peers-formats");
        return Files.exists(known) && Files.readString(known).contains(peer + " " + FormatVersions.COMMAND);
    }

    static RaftClient connect(TestCluster cluster) {
        return new RaftClientBuilder()
                .connector(address ->
                        new NettyRaftService(HostAndPort.parse(address), "", ServiceConnectionLimits.DEFAULT))
                .addresses(List.of(cluster.clientAddresses().split(",")))
                .build();
    }

    private static boolean isTaken(RaftClient client, byte[] command) {
        try {
            return client.propose(command, Duration.ofSeconds(30), true).join().index() > 0;
        } catch (CompletionException failure) {
            assertThat(failure).hasCauseInstanceOf(MalformedRequestException.class);
            return false;
        }
    }
}
