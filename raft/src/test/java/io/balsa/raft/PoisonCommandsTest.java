package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.Words.propose;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.news.ApplicationVersions;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.network.peer.RecordingReceiver;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How an application keeps commands out of the log that would halt its members. */
class PoisonCommandsTest extends GroupFixture {
    private static void validate(byte[] command) {
        if (!new String(command, UTF_8).contains("=")) {
            throw new IllegalArgumentException("no price");
        }
    }

    @Test
    void theLeaderRejectsACommandOfAMemberWithoutValidator() throws Exception {
        Members members = new Members("n1", "n2");
        RaftGroup<Words> leader = start(members.withoutHandover("n1", data)
                .validator(PoisonCommandsTest::validate)
                .state(Words::new));
        RaftGroup<Words> follower = start(members.withoutHandover("n2", data).state(Words::new));
        get(propose(follower, "tea=3"));
        get(follower.transferLeadership(leader.id()));
        await(leader::isLeader);
        assertThat(follower.propose(command("fail")))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(MalformedRequestException.class)
                .withMessageContaining("the validator rejected it: java.lang.IllegalArgumentException: no price");
        assertThat(get(propose(follower, "tea=4"))).isEqualTo(command("3"));
    }

    @Test
    void aValidatorThatBlocksHoldsUpOnlyTheCommandsOfItsGroupWhichKeepTheirOrder() throws Exception {
        CompletableFuture<Void> mayValidate = new CompletableFuture<>();
        open.add(() -> mayValidate.complete(null));
        RaftGroups host = new Members("n1")
                .addTo(RaftGroups.builder("n1"))
                .inMemory()
                .requestTimeout(TIMEOUT)
                .validator((group, command) -> {
                    if (group.equals("slow")) {
                        mayValidate.join();
                    }
                })
                .open();
        open.add(host);
        RaftGroup<Words> slow = host.start("slow", Words::new);
        slow.awaitReady(TIMEOUT);
        List<CompletableFuture<byte[]>> calls = IntStream.range(0, 50)
                .mapToObj(i -> slow.propose(command("tea=" + i)))
                .toList();
        get(propose(host.start("other", Words::new), "tea=3"));
        slow.awaitReady(TIMEOUT);
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        mayValidate.complete(null);
        for (int i = 1; i < calls.size(); i++) {
            assertThat(get(calls.get(i))).isEqualTo(command(String.valueOf(i - 1)));
        }
    }

    @Test
    void theLowestVersionFollowsARollingUpgrade() {
        Members members = new Members("n1", "n2");
        RaftGroup<Words> upgraded =
                start(members.withoutHandover("n1", data).applicationVersion(3).state(Words::new));
        assertThat(upgraded.lowestApplicationVersion()).isZero();
        try (RaftGroup<Words> old =
                start(members.withoutHandover("n2", data).applicationVersion(2).state(Words::new))) {
            await(() -> upgraded.lowestApplicationVersion() == 2 && old.lowestApplicationVersion() == 2);
        }
        assertThat(upgraded.lowestApplicationVersion()).isEqualTo(2);
        start(members.withoutHandover("n2", data).applicationVersion(4).state(Words::new));
        await(() -> upgraded.lowestApplicationVersion() == 3);
    }

    private static NettyTransport transport(String node, byte[] storeId) {
        NettyTransport transport = new NettyTransport(
                new NodeIdentity("test", NodeId.of(node), storeId, NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                Map.of(),
                TransportLimits.DEFAULT);
        transport.start(new RecordingReceiver());
        return transport;
    }

    @Test
    void aMemberThatIsRolledBackToABuildWithoutVersionsCountsAsZero() {
        Configuration members = Configuration.of(List.of(NodeId.of("n1"), NodeId.of("n2")));
        byte[] storeId = NodeIdentity.randomId();
        try (NettyTransport first = transport("n1", NodeIdentity.randomId())) {
            HostAndPort address = new HostAndPort("127.0.0.1", first.port());
            ApplicationVersions versions = ApplicationVersions.over(first, 3);
            try (NettyTransport upgraded = transport("n2", storeId)) {
                ApplicationVersions.over(upgraded, 2);
                upgraded.setPeer(NodeId.of("n1"), address);
                await(() -> versions.lowestOf(members) == 2);
            }
            try (NettyTransport rolledBack = transport("n2", storeId)) {
                rolledBack.setPeer(NodeId.of("n1"), address);
                await(() -> versions.lowestOf(members) == 0);
            }
        }
    }
}
