package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.TestMachine.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client and real nodes, through the loss of leaders and of replies. */
class RaftClientFailoverTest extends ClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static RaftClient clientOf(TestCluster cluster) {
        RaftClientBuilder builder = new RaftClientBuilder().attemptTimeout(Duration.ofSeconds(1));
        cluster.servers.forEach((id, server) -> builder.service(id + ":1", server.node));
        return builder.build();
    }

    @Test
    @Tag("case-57")
    @Tag("slow")
    void everyCommandHasOneEffectAlthoughLeadersAreLostOnTheWay() {
        start(3);
        try (RaftClient client = clientOf(cluster)) {
            List<String> words = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                TestCluster.Server leader = cluster.awaitLeader();
                List<CompletableFuture<ClientResponse.Applied>> calls = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    String word = "w" + round + "." + i;
                    words.add(word);
                    calls.add(client.propose(bytes("once " + word + " " + word), TIMEOUT, true));
                    if (i == 10) {
                        cluster.network.isolate(leader.id);
                    }
                }
                calls.forEach(CompletableFuture::join);
                assertThat(new String(
                                        client.read(ReadConsistency.LINEARIZABLE, 0, bytes("list"), TIMEOUT)
                                                .join()
                                                .answer(),
                                        UTF_8)
                                .split(",", -1))
                        .containsExactlyInAnyOrderElementsOf(words);
                cluster.network.heal();
            }
        }
    }

    @Test
    @Tag("case-57")
    void aRetryAfterALostReplyGivesTheSameResultAndNoSecondEffect() {
        TestCluster.Server server = start(1);
        AtomicInteger asked = new AtomicInteger();
        try (RaftClient client = losingTheFirstReply(server.node, asked)) {
            ClientResponse.Applied applied =
                    client.propose(bytes("once id a"), TIMEOUT, true).join();
            assertThat(TestCluster.text(applied)).isEqualTo("1");
            assertThat(asked).hasValue(2);
            assertThat(server.machine.words()).containsExactly("a");
        }
    }

    @Test
    @Tag("case-60")
    void aLostReplyIsUnknownAndTheCommandMayWellHaveBeenApplied() {
        TestCluster.Server server = start(1);
        AtomicInteger asked = new AtomicInteger();
        try (RaftClient client = losingTheFirstReply(server.node, asked)) {
            assertThat(client.propose(bytes("add a"), TIMEOUT, false))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(OutcomeUnknownException.class);
            assertThat(asked).hasValue(1);
            assertThat(server.machine.words()).containsExactly("a");
        }
    }

    @Test
    void aWaitingReadGoesOnAtAnotherServerWhenItsOwnIsClosed() {
        TestCluster.Server leader = start(3);
        try (RaftClient client = clientOf(cluster)) {
            CompletableFuture<?> waiting = client.await(ReadConsistency.LINEARIZABLE, 0, bytes("await 1"), TIMEOUT);
            leader.node.close();
            CompletableFuture<ClientResponse.Applied> added = client.propose(bytes("once a a"), TIMEOUT, true);
            assertThat(TestCluster.text(added.join())).isEqualTo("1");
            assertThat(waiting).succeedsWithin(TIMEOUT);
        }
    }

    private static RaftClient losingTheFirstReply(RaftService service, AtomicInteger asked) {
        RaftService losing = request -> service.submit(request)
                .thenApply(response ->
                        asked.incrementAndGet() == 1 ? new ClientResponse.Unknown("the connection broke") : response);
        return new RaftClientBuilder()
                .service("n1:1", losing)
                .attemptTimeout(TIMEOUT)
                .build();
    }
}
