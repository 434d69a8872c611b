package io.balsa.statemachine.node;

import static io.balsa.statemachine.node.HeldCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.memory.MovableClock;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.HttpApiClient;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.Transactions;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Bulk writes wait in front of the leader's log, and a quiet client passes them, for each way in. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class BulkWritesTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;
    private static final int COUNT = 16;
    private static final int BYTES = 100_000;
    private static final int MIB = 1 << 20;

    enum Way {
        DIRECT,
        FORWARDED,
        EMBEDDED_ON_LEADER,
        EMBEDDED_ON_FOLLOWER,
        WITHOUT_SESSION,
        WITHOUT_SESSION_ON_LEADER,
        WITHOUT_SESSION_ON_FOLLOWER,
        HTTP_ON_LEADER,
        HTTP_ON_FOLLOWER;

        boolean hasSession() {
            return compareTo(WITHOUT_SESSION) < 0;
        }
    }

    private interface Writer {
        /** Returns the revision. */
        CompletableFuture<Long> put(String key, int bytes);
    }

    private record Write(String key, CompletableFuture<Long> revision) {
        /** Waits for the outcome, and returns null after a success. */
        Throwable failure() {
            return catchThrowable(() -> revision.join()) instanceof CompletionException failed
                    ? failed.getCause()
                    : null;
        }
    }

    @TempDir
    private Path directory;

    @AutoClose
    private final OpenParts parts = new OpenParts("the test");

    /** No keep-alive is due during a test. */
    private final SessionOptions.Builder options =
            SessionOptions.builder().ttl(Duration.ofHours(1)).openTimeout(LONG).requestTimeout(LONG);

    private final Map<CoordinationNode, HttpApiClient> ports = new HashMap<>();
    private HeldCluster cluster;
    private int writers;

    /** Sessions can't close while the leader is held. */
    @AfterEach
    void release() {
        cluster.release();
    }

    @ParameterizedTest(name = "bulk {0}, quiet {1}")
    @CsvSource({
        "DIRECT,               DIRECT",
        "DIRECT,               HTTP_ON_FOLLOWER",
        "FORWARDED,            FORWARDED",
        "FORWARDED,            EMBEDDED_ON_FOLLOWER",
        "EMBEDDED_ON_LEADER,   EMBEDDED_ON_LEADER",
        "EMBEDDED_ON_FOLLOWER, EMBEDDED_ON_FOLLOWER",
        "EMBEDDED_ON_FOLLOWER, FORWARDED",
        "WITHOUT_SESSION,      WITHOUT_SESSION",
        "HTTP_ON_LEADER,       HTTP_ON_LEADER",
        "HTTP_ON_FOLLOWER,     HTTP_ON_FOLLOWER",
        "HTTP_ON_LEADER,       DIRECT"
    })
    void aQuietPutPassesTheBulkWrites(Way bulk, Way quiet) {
        start(UnaryOperator.identity());

        assertPasses(writer(quiet), List.of(writer(bulk)), COUNT, BYTES, bulk.hasSession());
    }

    @Test
    void alsoWithTls() throws IOException {
        Instant begin = Instant.now().minus(Duration.ofHours(1));
        Instant end = begin.plus(Duration.ofDays(90));
        CertificateAuthority ca = CertificateAuthority.create("test", begin, end);
        Map<String, TlsOptions> tls = new HashMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            CertificateAuthority.Issued issued = ca.issueForNode(id, List.of("127.0.0.1"), begin, end);
            tls.put(
                    id,
                    TlsOptions.of(
                            Files.writeString(directory.resolve(id), issued.certificate()),
                            Files.writeString(directory.resolve(id + "-key"), issued.key()),
                            Files.writeString(directory.resolve("ca"), ca.own().certificate())));
        }
        start(node -> node.tls(
                tls.get(CoordinationNodeAccess.description(node).settings.id.value())));
        options.tls(tls.get("n1"));

        assertPasses(writer(Way.FORWARDED), List.of(writer(Way.FORWARDED)), COUNT, BYTES, true);
    }

    @Test
    void alsoForTwoSessionsOfOneUser() {
        start(UnaryOperator.identity());
        Users users = keep(cluster.leader.withoutSession(options.build())).users();
        Awaitility.await("all members have announced their formats")
                .ignoreExceptions()
                .until(() -> {
                    users.add("root", Optional.empty(), Set.of(Users.ADMIN), true);
                    return true;
                });
        options.credentials(
                Credentials.token(users.addToken("root", Optional.empty()).text()));

        assertPasses(writer(Way.DIRECT), List.of(writer(Way.DIRECT)), COUNT, BYTES, true);
    }

    @ParameterizedTest(name = "{1} writers, {0}, each with {2} values of {3} bytes")
    @CsvSource({"DIRECT, 20, 2, 100000", "FORWARDED, 20, 2, 100000", "DIRECT, 1, 7, 1048576", "DIRECT, 1, 2000, 1000"})
    void aQuietPutPassesOtherLoads(Way way, int count, int each, int bytes) {
        start(UnaryOperator.identity());
        List<Writer> bulk = IntStream.range(0, count).mapToObj(i -> writer(way)).toList();

        assertPasses(writer(way), bulk, each, bytes, true);
    }

    @Test
    void aQuietPutPassesLargeTransactions() {
        start(UnaryOperator.identity());
        Session session = session(Way.DIRECT);
        Writer transactions = (key, bytes) -> session.transaction()
                .then(IntStream.range(0, 100)
                        .mapToObj(i -> Transactions.put(i == 0 ? key : key + "/" + i, new byte[bytes / 100]))
                        .toArray(Action[]::new))
                .commitAsync()
                .thenApply(TransactionResult::revision);

        assertPasses(writer(Way.DIRECT), List.of(transactions), COUNT, BYTES, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "FORWARDED", "EMBEDDED_ON_LEADER", "EMBEDDED_ON_FOLLOWER"})
    void aRenewalPassesTheBulkWritesOfItsOwnSession(Way way) {
        start(UnaryOperator.identity());
        Session session = session(way);
        LockGrant lock =
                session.locks().acquire(LockRequest.exclusive("lock", LONG)).orElseThrow();
        cluster.hold();
        List<Write> writes = send(writerOf(session.keyValues()), COUNT, BYTES);
        long last = cluster.awaitReplicated();

        CompletableFuture<Optional<LockGrant>> renewal = session.locks().renewAsync(lock.id(), LONG);
        cluster.awaitEntryAfter(last);
        cluster.hold();

        assertThat(renewal.join()).isPresent();
        assertThat(writes).filteredOn(write -> write.revision.isDone()).hasSizeLessThanOrEqualTo(COUNT / 4);
        cluster.release();
        assertAppliedOnce(writes, true);
    }

    @ParameterizedTest(name = "{0}, the leader closes: {1}")
    @CsvSource({
        "DIRECT,               false",
        "DIRECT,               true",
        "FORWARDED,            false",
        "FORWARDED,            true",
        "EMBEDDED_ON_LEADER,   false",
        "EMBEDDED_ON_FOLLOWER, true"
    })
    void theCommandsOfASessionOutliveTheLeaderAtWhichTheyWait(Way way, boolean closes) {
        start(UnaryOperator.identity());
        Writer writer = writer(way);
        long before = cluster.hold();
        List<Write> writes = send(writer, COUNT, BYTES);
        assertThat(cluster.awaitReplicated() - before).isLessThanOrEqualTo(COUNT / 4);

        if (closes) {
            cluster.nodes.stop(cluster.leader.id().name());
        }
        cluster.electSuccessor();

        assertAppliedOnce(writes, true);
    }

    /** The HTTP port uses such clients on its node. */
    @ParameterizedTest(name = "{0}, the leader closes: {1}")
    @CsvSource({
        "WITHOUT_SESSION,             false",
        "WITHOUT_SESSION,             true",
        "WITHOUT_SESSION_ON_LEADER,   false",
        "WITHOUT_SESSION_ON_FOLLOWER, false",
        "WITHOUT_SESSION_ON_FOLLOWER, true"
    })
    void withoutASessionOnlyTheCommandsInTheLogHaveAnUnknownOutcome(Way way, boolean closes) {
        start(UnaryOperator.identity());
        Writer writer = writer(way);
        long before = cluster.hold();
        List<Write> writes = send(writer, COUNT, BYTES);
        long last = cluster.awaitReplicated();
        assertThat(last - before).isLessThanOrEqualTo(COUNT / 4);

        if (closes) {
            // Its port stays open. A retry that met a closing connection would have an unknown outcome too.
            CoordinationNodeAccess.running(cluster.leader).raft().close();
        }
        cluster.electSuccessor();

        KeyValues stored = keysAt(cluster.successor);
        assertThat(writes).allSatisfy(write -> {
            Throwable failure = write.failure();
            Optional<KeyValue> value = stored.get(write.key);
            if (failure instanceof NotAppliedException) {
                assertThat(value).isEmpty();
            } else if (failure == null) {
                assertThat(value.orElseThrow().version()).isOne();
            } else {
                assertThat(value.map(KeyValue::revision).orElse(Long.MAX_VALUE))
                        .as("%s was in the log: %s", write.key, failure)
                        .isLessThanOrEqualTo(last);
            }
        });
    }

    @ParameterizedTest(name = "{0}, {1} of {2} bytes")
    @CsvSource({
        "DIRECT,                    1,    100",
        "FORWARDED,                 1, 100000",
        "EMBEDDED_ON_LEADER,        1, 100000",
        "WITHOUT_SESSION,           1, 100000",
        "WITHOUT_SESSION_ON_LEADER, 3, 100000"
    })
    void aCommandThatWaitsUntilItsTimeoutIsNotApplied(Way way, int count, int bytes) {
        start(UnaryOperator.identity());
        Writer bulk = writer(Way.DIRECT);
        options.requestTimeout(Duration.ofSeconds(3));
        Writer impatient = writer(way);
        options.requestTimeout(LONG);
        slowDown(bulk);
        long term = cluster.leader.status().term();
        cluster.hold();
        List<Write> writes = send(bulk, 2, MIB);

        List<Write> late = IntStream.range(0, count)
                .mapToObj(i -> new Write("late" + i, impatient.put("late" + i, bytes)))
                .toList();

        assertThat(late.stream().map(Write::failure)).hasOnlyElementsOfType(NotAppliedException.class);
        assertThat(late.get(0).failure())
                .hasCauseInstanceOf(BusyException.class)
                .hasMessageContaining("links and disks");
        cluster.release();
        assertAppliedOnce(writes, true);
        impatient.put("next", 1).join();
        KeyValues stored = keysAt(cluster.successor);
        assertThat(late).allMatch(write -> stored.get(write.key).isEmpty());
        assertThat(cluster.leader.status().term()).isEqualTo(term);
    }

    /** A leader rejects a command a few commit latencies before its deadline. A busy machine needs a longer margin. */
    private void slowDown(Writer writer) {
        MovableClock clock = cluster.nodes.clock(cluster.leader.id().name());
        for (int i = 0; i < 2; i++) {
            long before = cluster.hold();
            CompletableFuture<Long> put = writer.put("slow", 1);
            cluster.awaitEntryAfter(before);
            clock.goOn(Duration.ofMillis(200).toNanos());
            cluster.release();
            put.join();
        }
    }

    @Test
    void theWaitIsInAMetricAndIsNoFinding() {
        start(node -> node.handoverTimeout(LONG));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new NodeMetrics(cluster.leader).bindTo(registry);
        Timer waits = registry.get("balsa.raft.command.wait").timer();
        Writer writer = writer(Way.DIRECT);
        writer.put("alone", BYTES / 10).join();
        assertThat(waits.count()).isZero();
        long term = cluster.leader.status().term();
        long before = cluster.hold();
        List<Write> writes = send(writer, 6, MIB);

        // The last commands wait for seconds, while the log makes progress.
        MovableClock clock = cluster.nodes.clock(cluster.leader.id().name());
        for (long committed = before; committed < before + writes.size(); committed = cluster.hold()) {
            cluster.awaitEntryAfter(committed);
            clock.goOn(Duration.ofSeconds(1).toNanos());
            assertThat(cluster.leader.health().findings())
                    .allMatch(finding -> finding.part().equals("network") && !finding.isProblem());
        }

        cluster.release();
        assertAppliedOnce(writes, true);
        assertThat(waits.totalTime(TimeUnit.SECONDS)).isGreaterThan(5);
        assertThat(cluster.leader.status().term()).isEqualTo(term);
    }

    private void assertPasses(Writer quiet, List<Writer> bulk, int each, int bytes, boolean isOrdered) {
        long before = cluster.hold();
        List<List<Write>> writes =
                bulk.stream().map(writer -> send(writer, each, bytes)).toList();
        Write put = send(quiet, 1, 10).get(0);
        long last = cluster.awaitReplicated();
        cluster.release();

        assertThat(last - before).as("entries in the log").isBetween(1L, (long) bulk.size() * each / 4);
        // The driver may have appended a little more meanwhile, and one command may have the most urgent turn.
        assertThat(put.revision.join() - before).as("the quiet put's place").isLessThanOrEqualTo(last - before + 2);
        writes.forEach(ofWriter -> assertAppliedOnce(ofWriter, isOrdered));
    }

    /** Returns when the leader has all these puts. */
    private List<Write> send(Writer writer, int count, int bytes) {
        String prefix = ++writers + "-";
        List<Write> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writes.add(new Write(prefix + i, writer.put(prefix + i, bytes)));
        }
        await("the puts at the leader", () -> writes.stream()
                .allMatch(write -> write.revision.getNow(0L) != 0 || cluster.hasReachedLeader(write.key)));
        return writes;
    }

    private void assertAppliedOnce(List<Write> writes, boolean isOrdered) {
        List<Long> revisions =
                writes.stream().map(write -> write.revision.join()).toList();
        if (isOrdered) {
            assertThat(revisions).isSorted().doesNotHaveDuplicates();
        }
        KeyValues stored = keysAt(cluster.successor);
        assertThat(writes).allSatisfy(write -> assertThat(stored.get(write.key).orElseThrow())
                .extracting(KeyValue::revision, KeyValue::version)
                .containsExactly(write.revision.join(), 1L));
    }

    private void start(UnaryOperator<CoordinationNode.Builder> more) {
        cluster = keep(new HeldCluster(more));
    }

    private <T extends AutoCloseable> T keep(T part) {
        return parts.keep("part", part);
    }

    private KeyValues keysAt(CoordinationNode node) {
        return keep(node.withoutSession(options.build())).keyValues();
    }

    /** Opens a client, and lets it find the leader. */
    private Writer writer(Way way) {
        Writer writer =
                switch (way) {
                    case WITHOUT_SESSION ->
                        writerOf(keep(StateClient.connect(cluster.nodes.clientAddresses(), options.build()))
                                .keyValues());
                    case WITHOUT_SESSION_ON_LEADER -> writerOf(keysAt(cluster.leader));
                    case WITHOUT_SESSION_ON_FOLLOWER -> writerOf(keysAt(cluster.follower));
                    case HTTP_ON_LEADER -> http(cluster.leader);
                    case HTTP_ON_FOLLOWER -> http(cluster.follower);
                    default -> writerOf(session(way).keyValues());
                };
        writer.put("first", 1).join();
        return writer;
    }

    private static Writer writerOf(KeyValues keys) {
        return (key, bytes) -> keys.putAsync(key, new byte[bytes]);
    }

    private Session session(Way way) {
        return keep(
                switch (way) {
                    case DIRECT -> Session.connect(cluster.nodes.clientAddresses(), options.build());
                    case FORWARDED -> forwarded(options.build());
                    case EMBEDDED_ON_LEADER -> cluster.leader.openSession(options.build());
                    case EMBEDDED_ON_FOLLOWER -> cluster.follower.openSession(options.build());
                    default -> throw new IllegalArgumentException(way + " has no session");
                });
    }

    /** A session behind a firewall that lets it reach only one follower. */
    private Session forwarded(SessionOptions of) {
        String open = cluster.follower.clientAddress();
        NetworkThreads threads = keep(NetworkThreads.create("test", 1));
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(LONG.toMillis());
        RaftClient client = new RaftClientBuilder()
                .connector(address -> address.equals(open)
                        ? new NettyRaftService(
                                HostAndPort.parse(open), "", limits, Tls.open(of.tls()), of.credentials(), threads)
                        : request -> CompletableFuture.completedFuture(new ClientResponse.Unavailable("a firewall")))
                .addresses(List.of(open))
                .build();
        return Session.over(client, of, client::close);
    }

    private Writer http(CoordinationNode node) {
        HttpApiClient port = ports.computeIfAbsent(
                node,
                any -> HttpApiClient.of(
                        keep(HttpPorts.open(node, directory)).addresses().get(0)));
        return (key, bytes) -> port.sendLater("PUT", "/v1/key?name=" + key, "{\"value\":\"" + "x".repeat(bytes) + "\"}")
                .thenApply(answer -> {
                    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
                    return ((Number) answer.get("revision")).longValue();
                });
    }
}
