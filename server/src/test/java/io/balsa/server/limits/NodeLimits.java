package io.balsa.server.limits;

import static io.balsa.server.limits.RequestLimits.HOUR;
import static io.balsa.server.limits.RequestLimits.MIB;
import static io.balsa.server.limits.RequestLimits.putKeys;
import static io.balsa.server.limits.RequestLimits.putOf;
import static io.balsa.server.limits.RequestLimits.then;
import static io.balsa.server.limits.RequestLimits.transact;
import static io.balsa.server.limits.RequestLimits.value;
import static io.balsa.server.limits.Trial.STATE_FULL;
import static io.balsa.statemachine.transaction.Transactions.acquire;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.register;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.cap.CapClient;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.server.ClientCapacity;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The rows that follow from the heap of a node. */
final class NodeLimits {
    /** In each error that is caused by a share of the memory budget. */
    static final String RETRY = "a retry can succeed";

    /** The maps that the nodes keep without a quorum begin with this. */
    static final String MAPS = "available-";

    static final List<Limit> ALL = List.of(
            Limit.of("replicated state", Use.STATE).java((trial, limit) -> {
                // G1 would give each of these a region of twice its size.
                trial.fill(32, STATE_FULL, i -> putOf(trial, trial.name(i), MIB / 2 + 1));
                trial.expect(() -> assertThat(trial.usedBytes(Use.STATE)).isBetween(limit - MIB, limit));
            }),
            Limit.of("reserve beyond a full state", Use.RESERVE).java((trial, limit) -> {
                trial.fill(16, STATE_FULL, i -> putOf(trial, trial.name(i), MIB));
                trial.fill(64, STATE_FULL, i -> putOf(trial, trial.name("small" + i), 4_000));
                trial.fill(
                        64,
                        STATE_FULL,
                        i -> then(
                                trial,
                                1,
                                one -> acquire(LockRequest.exclusive(trial.name(i, 512), HOUR)
                                        .showing("x".repeat(1_024)))));
                trial.fill(64, STATE_FULL, i -> trial.session()
                        .services()
                        .registerAsync(ServiceInstance.of(trial.name(i, 512), "1", "x".repeat(2_000), 80)));
                trial.accepts(() -> CompletableFuture.completedFuture(trial.newSession()));
                trial.expect(() -> assertThat(trial.usedBytes(Use.RESERVE)).isBetween((long) MIB, limit));
            }),
            Limit.of(
                            "stored results of all sessions",
                            budget -> Math.min(
                                    StateLimit.ALL_RESULT_BYTES.value(),
                                    MemoryBudget.resultBytes(
                                            budget.share(Use.STATE).limitBytes())))
                    .alsoFor(StateLimit.ALL_RESULT_BYTES)
                    .java((trial, limit) -> {
                        putOf(trial, trial.name("k"), MIB).join();
                        List<Session> sessions = IntStream.range(0, 75)
                                .mapToObj(i -> trial.newSession())
                                .toList();
                        trial.acceptsAll(300, 300, i -> sessions.get(i / 4)
                                .transaction()
                                .then(get(trial.name("k")))
                                .commitAsync()
                                .thenAccept(result -> {}));
                    })
                    .http((trial, limit) -> {
                        putOf(trial, trial.name("k"), MIB).join();
                        trial.flood(
                                50,
                                "503",
                                i -> transact(trial, "then", 1, one -> "{\"get\":\"" + trial.name("k") + "\"}"));
                    }),
            Limit.of("stored results per session", StateLimit.SESSION_RESULT_BYTES)
                    .alsoFor(StateLimit.SESSION_RESULTS)
                    .alsoFor(StateLimit.PIPELINED_SESSION_RESULTS)
                    .java((trial, limit) -> {
                        putOf(trial, trial.name("k"), MIB).join();
                        trial.flood(40, "did not acknowledge", i -> then(trial, 1, one -> get(trial.name("k"))));
                    }),
            Limit.of(
                            "history of keys",
                            budget -> Math.min(
                                    StateLimit.KEY_CHANGE_BYTES.value(),
                                    budget.share(Use.HISTORY).limitBytes()))
                    .alsoFor(StateLimit.KEY_CHANGE_BYTES)
                    .alsoFor(Use.HISTORY)
                    .java((trial, limit) ->
                            overwrite(trial, limit, "no longer|compacted|history", revision -> trial.session()
                                    .keyValues()
                                    .getAtAsync(trial.name("k"), revision)))
                    .http((trial, limit) -> overwrite(
                            trial,
                            limit,
                            "410",
                            revision -> trial.http(
                                    "GET", "/v1/key?name=" + trial.name("k") + "&revision=" + revision, ""))),
            Limit.of("changes in the history of keys", StateLimit.KEY_CHANGES).java((trial, limit) -> {
                long first = putOf(trial, trial.name("first"), 1).join();
                putKeys(trial, (int) limit, 1);
                trial.accepts(() -> trial.session().keyValues().getAtAsync(trial.name("first"), first + 1));
                trial.rejects(
                        "no longer|compacted|history",
                        () -> trial.session().keyValues().getAtAsync(trial.name("first"), first - 1));
            }),
            Limit.of("events in the history of services", StateLimit.EVENTS)
                    .java((trial, limit) -> dropsEvents(
                            trial,
                            limit / 1_000,
                            step -> then(
                                    trial,
                                    1_000,
                                    i -> register(ServiceInstance.of(trial.name(step), "" + i, "host", 80))))),
            Limit.of("size of these events", StateLimit.EVENT_BYTES)
                    .java((trial, limit) -> dropsEvents(trial, limit / 30_000, step -> trial.session()
                            .services()
                            .registerAsync(StateLimits.withManyFields(trial, 0).withVersion("" + step)))),
            Limit.of("watches and blocking reads", Use.WATCHES).java((trial, limit) -> watchUntilRejected(trial, 512)),
            Limit.of("number of watches and blocking reads", StateLimit.PARKED_READS)
                    .java((trial, limit) -> watchUntilRejected(trial, 16)),
            Limit.of("requests in flight", Use.REQUESTS)
                    .java((trial, limit) -> {
                        List<Session> sessions = IntStream.range(0, 8)
                                .mapToObj(i -> trial.newSession())
                                .toList();
                        trial.acceptsAll(
                                64, 64, i -> sessions.get(i % 8).keyValues().putAsync(trial.name("k"), new byte[MIB]));
                    })
                    .http((trial, limit) -> trial.flood(
                            48,
                            "503 .*" + RETRY,
                            i -> trial.http("PUT", "/v1/key?name=" + trial.name("k"), value(MIB)))),
            Limit.of("responses that clients have not read", Use.RESPONSES)
                    .java((trial, limit) -> {
                        putOf(trial, trial.name("k"), MIB).join();
                        List<Session> sessions = IntStream.range(0, 20)
                                .mapToObj(i -> trial.newSession())
                                .toList();
                        trial.acceptsAll(300, 300, i -> sessions.get(i % 20)
                                .keyValues()
                                .getAsync(trial.name("k"), ReadConsistency.LINEARIZABLE)
                                .thenAccept(found -> {}));
                    })
                    .http((trial, limit) -> {
                        putOf(trial, trial.name("k"), MIB).join();
                        trial.flood(
                                48, "503 .*" + RETRY, i -> trial.http("GET", "/v1/key?name=" + trial.name("k"), ""));
                    }),
            Limit.of("log entries in memory", Use.LOG)
                    .java((trial, limit) -> trial.acceptsAll(200, 60, i -> putOf(trial, trial.name("k"), MIB / 2 + 1))),
            Limit.of("snapshots and backups in progress", Use.SNAPSHOTS).java((trial, limit) -> {
                putKeys(trial, 200, 100_000);
                List<CompletableFuture<Cli.Result>> backups = IntStream.range(0, 4)
                        .mapToObj(i -> trial.inBackground(() -> trial.cluster()
                                .cli("backup", "save", trial.file(i).toString(), "--timeout", "60s")))
                        .toList();
                // What a snapshot has not written yet stays in memory.
                putKeys(trial, 200, 100_000);
                List<Cli.Result> results =
                        backups.stream().map(CompletableFuture::join).toList();
                trial.expect(() -> assertThat(results).allMatch(result -> result.exitCode() == 0));
            }),
            Limit.of("eventually consistent maps and services", Use.MAPS).java((trial, limit) -> {
                CapClient client = CapClient.connect(trial.leaderAddress(), Trial.TIMEOUT);
                trial.keep(client::close);
                int count = trial.fill(4, "MiB|bytes", i -> client.put(MAPS + "map", trial.name(i), new byte[200_000]));
                trial.expect(() -> assertThat(trial.usedBytes(Use.MAPS)).isBetween(limit / 4, limit));
                trial.atEnd(() -> trial.acceptsAll(count + 4, 4, i -> client.remove(MAPS + "map", trial.name(i))));
            }),
            Limit.of("client connections without TLS", budget -> new ClientCapacity(budget, Tls.NONE)
                            .connectionsByMemory())
                    .alsoFor(Use.CONNECTIONS)
                    .java(NodeLimits::connectUntilRejected));

    private NodeLimits() {}

    /** Reads the first value of a key while the history has it, and after it was pushed out. */
    private static void overwrite(
            Trial trial, long historyBytes, String error, IntFunction<CompletableFuture<?>> readAt) {
        int valueBytes = 100_000;
        int first = putOf(trial, trial.name("k"), valueBytes).join().intValue();
        trial.acceptsAll((int) (historyBytes / valueBytes) - 1, 8, i -> putOf(trial, trial.name("k"), valueBytes));
        trial.accepts(() -> readAt.apply(first));
        trial.acceptsAll(3, 8, i -> putOf(trial, trial.name("k"), valueBytes));
        trial.rejects(error, () -> readAt.apply(first));
    }

    private static void dropsEvents(Trial trial, long steps, IntFunction<CompletableFuture<?>> step) {
        long before = putOf(trial, trial.name("k"), 1).join();
        Query.Builder watch = Query.newBuilder()
                .setWatchServices(
                        WatchServices.newBuilder().setAfterIndex(before).setMaxEvents(1));
        trial.acceptsAll((int) steps / 2, 4, step);
        trial.accepts(() -> ask(trial, watch)
                .thenAccept(answer -> assertThat(answer.hasServiceEvents()).isTrue()));
        trial.acceptsAll((int) steps, 4, number -> step.apply((int) steps + number));
        trial.accepts(() -> ask(trial, watch)
                .thenAccept(answer -> assertThat(answer.hasCompacted()).isTrue()));
    }

    /** Parks more watches than fit, and ends those that did by a write. */
    private static void watchUntilRejected(Trial trial, int keyBytes) {
        String key = trial.name("k", keyBytes);
        Query.Builder watch =
                Query.newBuilder().setWatchKey(WatchKey.newBuilder().setKey(key));
        List<CompletableFuture<Answer>> answers =
                IntStream.range(0, 7_000).mapToObj(i -> ask(trial, watch)).toList();
        trial.rejects("memory for watches", () -> CompletableFuture.anyOf(answers.toArray(CompletableFuture[]::new)));
        trial.accepts(() -> putOf(trial, key, 1));
        trial.flood(answers.size(), "memory for watches", answers::get);
    }

    private static CompletableFuture<Answer> ask(Trial trial, Query.Builder query) {
        byte[] bytes = query.setVersion(FormatVersions.QUERY).build().toByteArray();
        return trial.raft()
                .await(ReadConsistency.LINEARIZABLE, 0, bytes, trial.timeout())
                .thenApply(response -> {
                    try {
                        Answer answer =
                                Answer.parseFrom(response.orElseThrow(() -> new NotAppliedException("no answer"))
                                        .answer());
                        if (answer.hasError()) {
                            throw new NotAppliedException(answer.getError().getMessage());
                        }
                        return answer;
                    } catch (InvalidProtocolBufferException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }

    private static void connectUntilRejected(Trial trial, long limit) {
        List<NettyRaftService> connections = new ArrayList<>();
        ServiceConnectionLimits patient = ServiceConnectionLimits.DEFAULT
                .withConnectTimeoutMillis(Trial.TIMEOUT.toMillis())
                .withRequestTimeoutMillis(Trial.TIMEOUT.toMillis());
        try (NetworkThreads threads = NetworkThreads.create("limits", 1)) {
            try {
                int accepted = trial.fill(16, "limit of \\d+ client connections", i -> {
                    NettyRaftService connection =
                            new NettyRaftService(HostAndPort.parse(trial.leaderAddress()), "", patient, threads);
                    connections.add(connection);
                    return connection.submit(new ClientRequest.Status()).thenAccept(response -> {
                        if (!(response instanceof ClientResponse.Status)) {
                            throw new NotAppliedException(response.toString());
                        }
                    });
                });
                trial.expect(() -> {
                    // A low limit of open files comes first.
                    int max = trial.status().connections().orElseThrow().max();
                    assertThat(accepted).isBetween(max - 10, (int) limit);
                    assertThat(trial.cluster().cli("status", "--timeout", "60s").out())
                            .contains("connections");
                });
            } finally {
                connections.forEach(NettyRaftService::close);
            }
        }
    }
}
