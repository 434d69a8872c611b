package io.balsa.statemachine.node;

import static io.balsa.raft.port.ReadConsistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The reads that an embedded session's own node serves. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class EmbeddedReadsTest {
    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(TestTimeouts.DEFAULT)
            .requestTimeout(TestTimeouts.DEFAULT)
            .build();

    private static void assertReadsItsWrites(KeyValues values) {
        for (int i = 0; i < 10; i++) {
            long revision = values.put("key", "value");
            assertThat(values.get("key").orElseThrow().revision()).isEqualTo(revision);
        }
    }

    private static CoordinationNode.Builder voterOrWorker(String id, List<Integer> ports) {
        return CoordinationNode.builder(id)
                .inMemory()
                .member("voter", "127.0.0.1:" + ports.get(0))
                .worker("worker", "127.0.0.1:" + ports.get(1));
    }

    @Test
    void aWorkerThatHasJustJoinedServesItsSession() {
        List<Integer> ports = LocalPorts.free(2);
        AtomicInteger atLeader = new AtomicInteger();
        try (CoordinationNode voter = CoordinationNodeAccess.clientService(
                                voterOrWorker("voter", ports), node -> request -> {
                                    atLeader.addAndGet(request instanceof ClientRequest.Read ? 1 : 0);
                                    return node.submit(request);
                                })
                        .start();
                CoordinationNode worker = voterOrWorker("worker", ports).start();
                Session session = worker.openSession(OPTIONS)) {
            voter.awaitReady(TestTimeouts.DEFAULT);
            assertReadsItsWrites(session.keyValues());
            // A stall of this host may send some reads to the leader.
            await().untilAsserted(() -> {
                session.keyValues().put("key", "value");
                atLeader.set(0);
                assertThat(session.keyValues().get("key")).isPresent();
                assertThat(session.services().discover("none").services()).isEmpty();
                assertThat(atLeader).hasValue(0);
            });
        }
    }

    @Test
    void aCutOffFollowerServesNothingStale() {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.awaitLeader(TestTimeouts.DEFAULT);
            String follower = cluster.ids().stream()
                    .filter(id -> !id.equals(leader))
                    .findFirst()
                    .orElseThrow();
            try (Session session = cluster.node(follower).openSession(OPTIONS)) {
                KeyValues values = session.keyValues();
                assertReadsItsWrites(values);
                cluster.cutOff(follower);
                assertReadsItsWrites(values);
                long revision = values.get("key").orElseThrow().revision();
                assertThat(values.get("key", LOCAL).orElseThrow().revision()).isEqualTo(revision);
                cluster.heal();
                assertReadsItsWrites(values);
            }
        }
    }

    @Test
    void localGetsOfManyThreadsSeeWholeValuesInOrder() {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session writer = cluster.nodes().get(0).openSession(OPTIONS)) {
            Session reader = cluster.nodes().get(0).openSession(OPTIONS);
            writer.keyValues().put("key", "0".repeat(32));
            AtomicBoolean isDone = new AtomicBoolean();
            List<CompletableFuture<Void>> readers = Stream.generate(() -> CompletableFuture.runAsync(
                            () -> readUntil(isDone, reader), task -> new Thread(task).start()))
                    .limit(3)
                    .toList();
            try {
                for (int i = 0; i < 50; i++) {
                    long revision =
                            writer.keyValues().put("key", String.valueOf(i % 10).repeat(32));
                    assertThat(reader.keyValues()
                                    .get("key", LOCAL)
                                    .orElseThrow()
                                    .revision())
                            .isEqualTo(revision);
                }
            } finally {
                isDone.set(true);
            }
            readers.forEach(CompletableFuture::join);
            assertThat(reader.keyValues().get("absent", LOCAL)).isEmpty();
            assertThatThrownBy(() -> reader.keyValues().get("", LOCAL)).hasMessageContaining("empty");
            reader.close();
            assertThatThrownBy(() -> reader.keyValues().get("key", LOCAL)).hasMessageContaining("closed");
        }
    }

    private static void readUntil(AtomicBoolean isDone, Session session) {
        long last = 0;
        while (!isDone.get()) {
            KeyValue value = session.keyValues().get("key", LOCAL).orElseThrow();
            assertThat(value.value()).containsOnly(value.value()[0]);
            assertThat(value.revision()).isBetween(last, session.lastSeenIndex());
            last = value.revision();
        }
    }

    @Test
    void aLocalGetPassesTheApplicationsClientService() {
        try (LocalCluster cluster = LocalCluster.start(
                        1,
                        builder -> CoordinationNodeAccess.clientService(
                                builder,
                                node -> request -> request instanceof ClientRequest.Read read
                                                && read.consistency() == LOCAL
                                        ? CompletableFuture.completedFuture(new ClientResponse.Denied("no local reads"))
                                        : node.submit(request)));
                Session session = cluster.nodes().get(0).openSession(OPTIONS)) {
            assertThatThrownBy(() -> session.keyValues().get("key", LOCAL)).hasMessageContaining("no local reads");
        }
    }
}
