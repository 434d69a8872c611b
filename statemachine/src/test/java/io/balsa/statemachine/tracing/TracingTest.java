package io.balsa.statemachine.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.CallTracing;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.internal.tracing.NodeTracingAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The spans of clients and nodes in real clusters. */
@SuppressWarnings("try") // A scope is only used by being open.
class TracingTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final byte[] VALUE = {1};

    private final CollectedSpans spans = new CollectedSpans();

    @AutoClose
    private final NodeTracing nodes = new NodeTracing(spans);

    private SessionOptions options() {
        // Nothing else than the requests of the test tells the client about a new leader.
        return SessionOptions.builder()
                .ttl(Duration.ofMinutes(10))
                .requestTimeout(PATIENCE)
                .keepAlive(false)
                .tracing(new SessionTracing(spans))
                .build();
    }

    /** Runs a request in a span of the application. */
    private void inSpan(Runnable request) {
        Span order = spans.getTracer("application").spanBuilder("order").startSpan();
        try (Scope current = order.makeCurrent()) {
            request.run();
        } finally {
            order.end();
        }
    }

    /** The span of the client's request, when this many spans of servers are below it. */
    private SpanData awaitCall(int servers) {
        await().atMost(PATIENCE)
                .until(() -> spans.spans().stream()
                                .filter(span -> span.getKind() == SpanKind.SERVER)
                                .count()
                        == servers);
        assertThat(spans.roots()).singleElement().satisfies(root -> assertThat(root.getName())
                .isEqualTo("order"));
        SpanData call = spans.below(spans.roots().get(0)).get(0);
        assertThat(call.getKind()).isEqualTo(SpanKind.CLIENT);
        return call;
    }

    private static String attribute(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.stringKey(name));
    }

    private List<String> stagesOf(SpanData server) {
        return spans.below(server).stream().map(SpanData::getName).toList();
    }

    @Test
    void anApplicationTracesFewerCallsByWrappingTheTracingOfBalsa() {
        SessionTracing all = new SessionTracing(spans);
        AtomicBoolean isOn = new AtomicBoolean();
        CallTracing some = new CallTracing() {
            @Override
            public boolean isWanted() {
                return isOn.get() && all.isWanted();
            }

            @Override
            public Executor here() {
                return all.here();
            }
        };
        try (LocalCluster cluster = LocalCluster.start(1, node -> node.tracing(nodes));
                Session session = Session.connect(
                        cluster.clientAddresses(),
                        SessionOptions.builder().tracing(some).build())) {
            inSpan(() -> {
                session.keyValues().put("skipped", VALUE);
                isOn.set(true);
                session.keyValues().put("traced", VALUE);
            });
            assertThat(attribute(awaitCall(1), "balsa.name")).isEqualTo("traced");
        }
    }

    @Test
    void oneTraceLeadsFromTheClientToTheDisksOfAMajority() {
        try (LocalCluster cluster = LocalCluster.start(3, node -> node.tracing(nodes))) {
            String leader;
            try (Session session = Session.connect(cluster.clientAddresses(), options())) {
                session.keyValues().put("before", VALUE);
                leader = cluster.awaitLeader(PATIENCE);
                inSpan(() -> session.keyValues().put("k", VALUE));
            }
            SpanData call = awaitCall(1);
            assertThat(call.getName()).isEqualTo("balsa kv put");
            assertThat(attribute(call, "balsa.name")).isEqualTo("k");
            SpanData server = spans.below(call).get(0);
            assertThat(server.getName()).isEqualTo("balsa kv put");
            assertThat(attribute(server, "balsa.node")).isEqualTo(leader);
            assertThat(attribute(server, "balsa.result")).isEqualTo("done");
            assertThat(server.getAttributes().get(AttributeKey.longKey("balsa.index")))
                    .isPositive();
            assertThat(stagesOf(server))
                    .startsWith("queue")
                    .endsWith("commit", "apply", "answer")
                    .anyMatch(stage -> stage.startsWith("replicate to "))
                    .hasSizeGreaterThanOrEqualTo(6);
            assertThat(spans.below(server)).allSatisfy(stage -> assertThat(stage.getStartEpochNanos())
                    .isBetween(server.getStartEpochNanos(), stage.getEndEpochNanos()));
        }
    }

    @Test
    void aRequestThatTriesTheFormerLeaderFirstHasASpanOfEachServer() {
        try (LocalCluster cluster = LocalCluster.start(3, node -> node.tracing(nodes))) {
            try (Session session = Session.connect(cluster.clientAddresses(), options())) {
                session.keyValues().put("before", VALUE);
                String former = cluster.awaitLeader(PATIENCE);
                String next = transferFrom(cluster, former);
                inSpan(() -> session.keyValues().put("k", VALUE));

                SpanData call = awaitCall(2);
                assertThat(call.getEvents())
                        .extracting(event -> event.getName())
                        .containsExactly("sent", "failed", "sent");
                assertThat(spans.below(call))
                        .extracting(server -> attribute(server, "balsa.node") + " " + attribute(server, "balsa.result"))
                        .containsExactlyInAnyOrder(former + " not_leader", next + " done");
            }
        }
    }

    /** Returns when the former leader knows the next one, since it directs the client there. */
    private static String transferFrom(LocalCluster cluster, String former) {
        String next = cluster.ids().stream()
                .filter(id -> !id.equals(former))
                .findFirst()
                .orElseThrow();
        await().atMost(PATIENCE).until(() -> {
            // Also after a transfer that came too late, or another election.
            cluster.node(cluster.awaitLeader(PATIENCE))
                    .transferLeadership(NodeId.of(next))
                    .exceptionally(tooLate -> null)
                    .get();
            return cluster.node(former)
                    .status()
                    .leader()
                    .filter(leader -> leader.id().equals(NodeId.of(next)))
                    .isPresent();
        });
        return next;
    }

    @Test
    void aRefusedCommandSaysWhyInBothSpans() {
        try (LocalCluster cluster = LocalCluster.start(
                        1, node -> CoordinationNodeAccess.clientService(node, TracingTest::withoutPuts)
                                .tracing(nodes));
                Session session = Session.connect(cluster.clientAddresses(), options())) {
            inSpan(() -> assertThatThrownBy(() -> session.keyValues().put("k", VALUE))
                    .isInstanceOf(AccessDeniedException.class));
            SpanData call = awaitCall(1);
            assertThat(call.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(call.getStatus().getDescription()).contains("no puts here");
            SpanData server = spans.below(call).get(0);
            assertThat(attribute(server, "balsa.result")).isEqualTo("denied");
            assertThat(server.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(stagesOf(server)).isEmpty();
        }
    }

    private static RaftService withoutPuts(RaftService service) {
        return request -> request instanceof ClientRequest.Propose
                        && Demands.of(request).operation().equals("kv put")
                ? CompletableFuture.completedFuture(new ClientResponse.Denied("no puts here"))
                : service.submit(request);
    }

    @Test
    void aCommandThatLosesItsLeaderShowsWhatItWaitedFor() {
        try (LocalCluster cluster = LocalCluster.start(3, node -> node.tracing(nodes))) {
            try (Session session = Session.connect(cluster.clientAddresses(), options())) {
                session.keyValues().put("before", VALUE);
                String former = cluster.awaitLeader(PATIENCE);
                cluster.cutOff(former);
                // The client tries the next leader after a while.
                inSpan(() -> session.keyValues().put("k", VALUE));
                cluster.reconnect(former);

                await().atMost(PATIENCE).until(() -> !servedWith("unknown").isEmpty());
                await().atMost(PATIENCE).until(() -> !servedWith("done").isEmpty());
                SpanData lost = servedWith("unknown").get(0);
                assertThat(attribute(lost, "balsa.node")).isEqualTo(former);
                assertThat(spans.below(lost))
                        .filteredOn(stage -> stage.getStatus().getStatusCode() == StatusCode.ERROR)
                        .extracting(SpanData::getName)
                        .containsExactly("commit");
                assertThat(servedWith("done"))
                        .allSatisfy(served -> assertThat(served.getTraceId()).isEqualTo(lost.getTraceId()));
            }
        }
    }

    private List<SpanData> servedWith(String result) {
        return spans.spans().stream()
                .filter(span -> result.equals(attribute(span, "balsa.result")))
                .toList();
    }

    @Test
    void theWaitForALockBelongsToTheTraceOfItsAcquisition() {
        try (LocalCluster cluster = LocalCluster.start(1, node -> node.tracing(nodes));
                Session holder = Session.connect(cluster.clientAddresses(), options());
                Session waiter = Session.connect(cluster.clientAddresses(), options())) {
            LockRequest request = LockRequest.exclusive("l", PATIENCE).waiting(PATIENCE);
            LockGrant held = holder.locks().acquire(request).orElseThrow();
            CompletableFuture<?>[] acquisition = new CompletableFuture<?>[1];
            inSpan(() -> acquisition[0] = waiter.locks().acquireAsync(request));
            await().atMost(PATIENCE)
                    .until(() -> !holder.locks().show("l").waiters().isEmpty());
            holder.locks().release(held.id());
            assertThat(acquisition[0]).succeedsWithin(PATIENCE);

            await().atMost(PATIENCE)
                    .until(() -> spans.roots().size() == 1 && clientSpans().size() == 2);
            assertThat(clientSpans()).containsExactly("balsa lock acquire", "balsa lock await");
        }
    }

    private List<String> clientSpans() {
        return spans.below(spans.roots().get(0)).stream().map(SpanData::getName).toList();
    }

    @Test
    void withoutASpanOfTheApplicationNothingIsTraced() {
        try (LocalCluster cluster = LocalCluster.start(1, node -> node.tracing(nodes));
                Session session = Session.connect(cluster.clientAddresses(), options())) {
            session.keyValues().put("k", VALUE);
            inSpan(() -> session.keyValues().get("k"));
            SpanData call = awaitCall(1);
            assertThat(call.getName()).isEqualTo("balsa kv get");
        }
    }

    @Test
    void theStageQueueLastsUntilTheLogHasCapacity() {
        try (LocalCluster cluster =
                LocalCluster.start(3, node -> node.tracing(nodes).electionTimeout(Duration.ofSeconds(5)))) {
            CoordinationNode leader = cluster.node(cluster.awaitLeader(PATIENCE));
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new NodeMetrics(leader).bindTo(registry);
            Gauge pending = registry.get("balsa.requests.pending")
                    .tag("kind", "command")
                    .gauge();
            try (StateClient client = leader.withoutSession(options())) {
                client.keyValues().put("before", VALUE);
                cluster.ids().stream()
                        .filter(id -> !id.equals(leader.id().name()))
                        .forEach(cluster::cutOff);
                CompletableFuture<Long> large = client.keyValues().putAsync("large", new byte[1 << 20]);
                await().until(() -> pending.value() == 1);
                CompletableFuture<?>[] put = new CompletableFuture<?>[1];
                inSpan(() -> put[0] = client.keyValues().putAsync("k", VALUE));
                await().until(() -> pending.value() == 2);
                long arrivedNanos = System.nanoTime();
                await().during(Duration.ofMillis(100)).until(() -> pending.value() == 2);
                long heldNanos = System.nanoTime() - arrivedNanos;
                cluster.heal();
                CompletableFuture.allOf(large, put[0]).join();

                assertThat(spans.below(spans.below(awaitCall(1)).get(0)))
                        .filteredOn(stage -> stage.getName().equals("queue"))
                        .singleElement()
                        .satisfies(queue -> assertThat(queue.getEndEpochNanos() - queue.getStartEpochNanos())
                                .isGreaterThanOrEqualTo(heldNanos));
            }
        }
    }

    @Test
    void aCommandThatNamesItsTimeoutIsNotTracedForThat() {
        ClientRequest.Propose command = new ClientRequest.Propose(VALUE, false, RequestTrace.NONE, 5_000, false);
        List<ClientRequest> passed = new ArrayList<>();
        RaftService traced = NodeTracingAccess.tracer(nodes).before(NodeId.of("n1"), request -> {
            passed.add(request);
            return CompletableFuture.completedFuture(new ClientResponse.Applied(1, VALUE));
        });

        traced.submit(command).join();
        traced.submitAll(List.of(command, command), (first, some) -> {});

        assertThat(passed).hasSize(3).allSatisfy(request -> assertThat(request).isSameAs(command));
    }

    @Test
    void aNodeCanTraceRequestsOfClientsThatDoNot() {
        try (NodeTracing all = new NodeTracing(() -> spans, 1);
                LocalCluster cluster = LocalCluster.start(1, node -> node.tracing(all));
                Session session = Session.connect(cluster.clientAddresses())) {
            session.keyValues().put("k", VALUE);
            await().atMost(PATIENCE).until(() -> spans.roots().stream()
                    .anyMatch(span -> span.getName().equals("balsa kv put")));
        }
    }
}
