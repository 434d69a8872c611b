package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.Verification;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No way to read returns the state of a member that differs from the majority, even for a client that knows only that member. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class DivergedReadsTest {
    private static final Duration WAIT = NodeTrio.WAIT;
    private static final byte[] ANY = {1};

    @TempDir
    Path directory;

    private NodeTrio trio;

    @AfterEach
    void stop() {
        trio.close();
    }

    /** Returns a member with this role. */
    private int start(NodeTrio.Kind kind, Role role) throws IOException {
        trio = new NodeTrio(kind, directory);
        trio.start();
        return await().until(
                        () -> Stream.of(0, 1, 2)
                                .filter(i -> trio.raft(i).status().role() == role)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void diverge(int i) {
        trio.corrupt(i);
        trio.verifyUntil(i, Verification.Status.DIFFERS);
        RaftNode node = trio.raft(i);
        assertThat(node.propose(ANY).join())
                .isInstanceOfAny(ClientResponse.Unavailable.class, ClientResponse.NotLeader.class);
        assertThatThrownBy(() -> node.awaitReady(WAIT)).hasMessageContaining("differs from the majority");
        assertThat(node.submit(new ClientRequest.SnapshotPart(0, 0)).join())
                .asString()
                .contains("back up another member");
    }

    @ParameterizedTest
    @CsvSource({"LEADER", "FOLLOWER"})
    void theOtherNodesServeSessionsWatchesAndHttp(Role role) throws IOException {
        int i = start(NodeTrio.Kind.COORDINATION, role);
        try (Session before = trio.node(i).openSession(trio.sessionOptions())) {
            List<Boolean> hadValue = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> watching = new CompletableFuture<>();
            before.keyValues().watch(KeyRange.of("").withPrevious(), changes -> {
                changes.changes()
                        .forEach(change -> hadValue.add(change.previous().isPresent()));
                watching.complete(null);
            });
            watching.join();
            diverge(i);
            for (ReadConsistency consistency : ReadConsistency.values()) {
                assertThat(before.keyValues().get(NodeTrio.WRONG_KEY, consistency))
                        .isEmpty();
                try (StateClient remote = StateClient.connect(trio.address(i), trio.sessionOptions())) {
                    assertThat(remote.keyValues().get(NodeTrio.WRONG_KEY, consistency))
                            .isEmpty();
                }
                String path =
                        "/v1/key?name=wrong&consistency=" + consistency.name().toLowerCase(Locale.ROOT);
                if (consistency != ReadConsistency.SESSION) {
                    assertThat(trio.http(i).get(path).status()).as(path).isEqualTo(404);
                }
            }
            try (StateClient remote = StateClient.connect(trio.address(i), trio.sessionOptions());
                    Session after = trio.node(i).openSession(trio.sessionOptions())) {
                Queue<Integer> sizes = new ConcurrentLinkedQueue<>();
                remote.keyValues()
                        .watch(
                                KeyRange.of(""),
                                changes -> sizes.add(changes.changes().size()));
                await().untilAsserted(() -> assertThat(sizes).containsExactly(0));
                after.keyValues().put(NodeTrio.WRONG_KEY, ANY);
                await().untilAsserted(() -> assertThat(sizes).containsExactly(0, 1));
            }
            await().untilAsserted(() -> assertThat(hadValue).containsExactly(false));
        }
    }

    @ParameterizedTest
    @CsvSource({"GROUP,LEADER", "GROUP,FOLLOWER", "HOST,LEADER", "HOST,FOLLOWER"})
    void aFunctionFailsAndAQueryGoesElsewhereUntilTheMemberAgrees(NodeTrio.Kind kind, Role role) throws IOException {
        int i = start(kind, role);
        RaftGroup<NodeTrio.Register> group = trio.group(i);
        NodeTrio.Register register = group.read(state -> state).join();
        diverge(i);
        assertThat(group.propose(ANY).join()).containsExactly(0);
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThatThrownBy(group.read(consistency, state -> state.value)::join)
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("differs from the majority");
            RaftGroupClient.Builder builder =
                    RaftGroupClient.builder(trio.address(i)).tls(trio.tls(0));
            try (RaftGroupClient remote = (kind == NodeTrio.Kind.HOST ? builder.group("teas") : builder).open()) {
                assertThat(remote.query(consistency, WAIT, ANY).join()).containsExactly(0);
            }
        }
        register.value = 0;
        trio.verifyUntil(i, Verification.Status.AGREES);
        group.awaitReady(WAIT);
        assertThat(group.read(state -> state.value).join()).isZero();
    }

    @Test
    void withoutAMajorityAllKeepServing() throws IOException {
        start(NodeTrio.Kind.GROUP, Role.LEADER);
        List.of(0, 1, 2).forEach(trio::corrupt);
        trio.verifyUntil(0, Verification.Status.NO_MAJORITY);
        for (int i = 0; i < 3; i++) {
            trio.group(i).awaitReady(WAIT);
            trio.group(i).propose(ANY).join();
            assertThat(trio.group(i).read(state -> state.value).join()).isEqualTo((byte) (i + 1));
        }
    }
}
