package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Identification.Stage;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server responds, in each stage of its life, to a peer that wants to bootstrap a cluster with it. */
class BootstrapHandshakeTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final Configuration MEMBERS = new Configuration(
            List.of(SELF, NodeId.of("voter")),
            List.of(),
            List.of(NodeId.of("learner")),
            List.of(NodeId.of("removed")),
            Map.of());

    private Runnable afterGroupEnd = () -> {};
    private final KnownPeers known = KnownPeers.inMemory();
    private final NettyGroupTransports server =
            new NettyGroupTransports(
                    NodeIdentity.ofThisRun("test", SELF, NodeIdentity.randomId(), ""),
                    new HostAndPort("127.0.0.1", 0),
                    Map.of(),
                    TransportLimits.DEFAULT,
                    known) {
                @Override
                void end(NettyGroupTransport ended) {
                    super.end(ended);
                    afterGroupEnd.run();
                }
            };
    private final NettyGroupTransport group = server.onlyGroup();

    @AfterEach
    void close() {
        server.close();
    }

    private HelloReply bootstrapAs(String peer) {
        return greet(hello(peer).setFounding(true));
    }

    private static Hello.Builder hello(String peer) {
        return RawConnection.peerHello("test", peer, NodeIdentity.randomId(), NodeIdentity.randomId());
    }

    private HelloReply greet(Hello.Builder hello) {
        try (RawConnection connection = new RawConnection(server.port())) {
            return connection.greet(hello);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "FOUNDING, true,  voter,    WELCOME,      false, ''",
        "FOUNDING, true,  stranger, UNKNOWN_NODE, false, give all initial members the same list",
        "FOUNDING, false, voter,    UNKNOWN_NODE, false, does not know its members yet",
        "JOINING,  false, stranger, WELCOME,      false, ''",
        "MEMBER,   false, stranger, UNKNOWN_NODE, false, does not know its members yet",
        "MEMBER,   true,  voter,    UNKNOWN_NODE, false, has no data",
        "MEMBER,   true,  learner,  WELCOME,      true,  ''",
        "MEMBER,   true,  stranger, UNKNOWN_NODE, false, exists already",
        "MEMBER,   true,  removed,  REMOVED,      false, was removed"
    })
    void aServerThatMayHaveDataConsentsToNoNewPeer(
            Stage stage, boolean hasMembers, String peer, HelloReply.Verdict verdict, boolean isAdded, String reason) {
        group.updateMembers(hasMembers ? MEMBERS : Configuration.EMPTY);
        group.reached(stage);
        group.start(new RecordingReceiver());

        HelloReply reply = bootstrapAs(peer);
        assertThat(reply.getVerdict()).isEqualTo(verdict);
        assertThat(reply.getAdded()).isEqualTo(isAdded);
        assertThat(reply.getReason()).contains(reason);
    }

    @Test
    void onlyStrangersCountTowardsTheLimitOfPeers() {
        group.updateMembers(MEMBERS);
        group.reached(Stage.MEMBER);
        group.start(new RecordingReceiver());
        Hello.Builder first = hello("x0");
        assertThat(greet(first).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        List<NodeId> others =
                IntStream.range(0, 1024).mapToObj(i -> NodeId.of("x" + i)).toList();
        others.stream().skip(1).forEach(other -> known.replace(other, "00"));
        assertThat(greet(hello("new")).getReason()).contains("too many servers that are not members");
        assertThat(greet(hello("learner")).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);

        group.updateMembers(new Configuration(List.of(SELF), List.of(), List.of(), others, Map.of()));

        assertThat(greet(hello("new")).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        assertThat(greet(first).getVerdict()).isEqualTo(HelloReply.Verdict.REMOVED);
    }

    @Test
    void aSlowInitialMemberStillGetsConsentButNotAfterAWipe() {
        group.updateMembers(MEMBERS);
        group.reached(Stage.FOUNDING);
        group.start(new RecordingReceiver());
        Hello.Builder slow = hello("voter").setFounding(true);
        greet(slow);

        group.reached(Stage.MEMBER);
        assertThat(greet(slow).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        assertThat(bootstrapAs("voter").getVerdict()).isEqualTo(HelloReply.Verdict.OTHER_DIRECTORY);
    }

    @Test
    void aServerThatTurnsToJoiningJudgesNoPeerByItsList() {
        group.updateMembers(MEMBERS);
        group.start(new RecordingReceiver());
        group.added();
        group.reached(Stage.JOINING);

        assertThat(bootstrapAs("voter").getReason()).contains("does not know its members yet");
        assertThat(greet(hello("voter").setJoining(true)).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
    }

    @Test
    void aServerThatStopsKnowsItsMembersUntilItsPortIsClosed() {
        group.updateMembers(MEMBERS);
        group.start(new RecordingReceiver());
        List<HelloReply> replies = new ArrayList<>();
        afterGroupEnd = () -> replies.addAll(List.of(bootstrapAs("stranger"), bootstrapAs("removed")));

        server.close();
        assertThat(replies)
                .extracting(HelloReply::getVerdict)
                .containsExactly(HelloReply.Verdict.UNKNOWN_NODE, HelloReply.Verdict.REMOVED);
    }
}
