package io.balsa.server.limits;

import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.keys;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rows that limit a single request. */
final class RequestLimits {
    static final int MIB = 1 << 20;
    static final Duration HOUR = Duration.ofHours(1);

    /** More than the fields of an instance or a transaction take beside its largest text. */
    private static final int FIELD_BYTES = 200;

    static final List<Limit> ALL = List.of(
            Limit.of("name, such as a lock's or a service's, in UTF-8", StateLimit.NAME_BYTES)
                    .java((trial, limit) -> trial.boundary(
                            limit, "512 bytes", n -> trial.session().counters().addAsync(trial.name("c", n), 1)))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*512 bytes",
                            n -> trial.http("GET", "/v1/lock?name=" + trial.name("l", n), ""))),
            Limit.of("key, in UTF-8", StateLimit.KEY_BYTES)
                    .java((trial, limit) ->
                            trial.boundary(limit, "2048 bytes", n -> putOf(trial, trial.name("k", n), 1)))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*2048 bytes",
                            n -> trial.http("PUT", "/v1/key?name=" + trial.name("k", n), value(1)))),
            Limit.of("value", StateLimit.VALUE_BYTES)
                    .java((trial, limit) ->
                            trial.boundary(limit, "1048576 bytes", n -> putOf(trial, trial.name("k"), n)))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "413 .*1048576",
                            n -> trial.http("PUT", "/v1/key?name=" + trial.name("k"), value(n)))),
            Limit.of("TTL of a key", StateLimit.LONGEST_LIFETIME_MILLIS)
                    .java((trial, limit) -> trial.boundary(0, "TTL|lifetime", past -> trial.session()
                            .keyValues()
                            .putAsync(trial.name("k"), new byte[1], Lifetime.of(Duration.ofMillis(limit + past)))))
                    .http((trial, limit) -> trial.boundary(
                            0,
                            "400 .*(TTL|ttl|lifetime)",
                            past -> trial.http(
                                    "PUT",
                                    "/v1/key?name=" + trial.name("k"),
                                    "{\"value\":\"x\",\"ttl\":\"" + (limit / 1000 + past) + "s\"}"))),
            Limit.of("minimum TTL of a session or lock", StateLimit.SHORTEST_TTL_MILLIS)
                    .java((trial, limit) -> trial.boundary(
                            0,
                            "100 ms",
                            past -> acquire(
                                    trial, LockRequest.exclusive(trial.name(past), Duration.ofMillis(limit - past)))))
                    // A lease at the limit may expire before its response is sent.
                    .http((trial, limit) -> trial.rejects(
                            "400 .*100 ?ms", () -> acquire(trial, "short", "\"ttl\":\"" + (limit - 1) + "ms\""))),
            Limit.of("maximum TTL of a session or lock", StateLimit.LONGEST_TTL_MILLIS)
                    .java((trial, limit) -> trial.boundary(
                            limit,
                            "24 h",
                            n -> acquire(trial, LockRequest.exclusive(trial.name(n), Duration.ofMillis(n)))))
                    .http((trial, limit) ->
                            trial.boundary(limit, "400 .*24 ?h", n -> acquire(trial, n, "\"ttl\":\"" + n + "ms\""))),
            Limit.of("data of a lock's holder, in UTF-8", StateLimit.HOLDER_DATA_BYTES)
                    .java((trial, limit) -> trial.boundary(
                            limit,
                            "1024 bytes",
                            n -> acquire(
                                    trial,
                                    LockRequest.exclusive(trial.name(n), HOUR).showing("x".repeat(n)))))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*1024 bytes",
                            n -> acquire(trial, n, "\"ttl\":\"1h\",\"data\":\"" + "x".repeat(n) + "\""))),
            Limit.of("permits of a semaphore", StateLimit.PERMITS)
                    .java((trial, limit) -> trial.boundary(
                            limit, "1000000", n -> acquire(trial, LockRequest.permits(trial.name(n), n, n, HOUR))))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*1000000",
                            n -> acquire(trial, n, "\"ttl\":\"1h\",\"mode\":\"permits\",\"capacity\":" + n))),
            Limit.of("service instance with its metadata", StateLimit.INSTANCE_BYTES)
                    .java((trial, limit) -> trial.boundary(0, "65536 bytes", past -> trial.session()
                            .services()
                            .registerAsync(ServiceInstance.of(trial.name("web"), "1", "host", 80)
                                    .withMetadata(Map.of("text", "x".repeat(near(limit, past)))))))
                    .http((trial, limit) -> {
                        String path = "/v1/service?id=1&name=" + trial.name("web");
                        String body = "{\"address\":\"host\",\"port\":80,\"ttl\":\"1h\",\"metadata\":{\"text\":\"";
                        trial.atEnd(() -> trial.http("DELETE", path, "").join());
                        trial.boundary(
                                0,
                                "400 .*65536 bytes",
                                past -> trial.http("PUT", path, body + "x".repeat(near(limit, past)) + "\"}}"));
                    }),
            Limit.of("conditions of a transaction", StateLimit.TRANSACTION_CONDITIONS)
                    .java((trial, limit) -> trial.boundary(
                            limit,
                            "1000",
                            n -> when(trial, n, i -> key(trial.name(i)).isAbsent())))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*1000",
                            n -> transact(
                                    trial, "when", n, i -> "{\"key\":\"" + trial.name(i) + "\",\"isAbsent\":true}"))),
            Limit.of("actions in `then`, and in `otherwise`", StateLimit.TRANSACTION_ACTIONS)
                    .java((trial, limit) ->
                            trial.boundary(limit, "1000", n -> then(trial, n, i -> put(trial.name(i), "x"))))
                    .http((trial, limit) -> trial.boundary(
                            limit, "400 .*1000", n -> transact(trial, "then", n, i -> putJson(trial.name(i), 1)))),
            Limit.of("size of a transaction, and of the values that it reads", StateLimit.TRANSACTION_BYTES)
                    .java((trial, limit) -> {
                        trial.boundary(
                                0,
                                "" + limit,
                                past -> then(trial, 2, i -> put(trial.name(i), new byte[near(limit, past) / 2 + 1])));
                        trial.accepts(() -> then(trial, 2, i -> get(trial.name(i))));
                        trial.rejects("" + limit, () -> then(trial, 3, i -> get(trial.name(i % 2))));
                    })
                    .http((trial, limit) -> trial.boundary(
                            0,
                            "4.. .*" + limit,
                            past -> transact(
                                    trial, "then", 2, i -> putJson(trial.name(i), near(limit, past) / 2 + 1)))),
            Limit.of("lists that a transaction compares", StateLimit.TRANSACTION_LISTS)
                    .java((trial, limit) -> trial.boundary(
                            limit,
                            "100",
                            n -> when(trial, n, i -> keys(trial.name(i + "/")).areUnchangedSince(1, 0))))
                    .http((trial, limit) -> trial.boundary(
                            limit,
                            "400 .*100",
                            n -> transact(trial, "when", n, i -> listJson(trial.name(i + "/"), 1, 0)))),
            Limit.of("keys in these lists", StateLimit.TRANSACTION_LISTED_KEYS)
                    .java((trial, limit) -> {
                        long revision = putKeys(trial, (int) limit, 1);
                        trial.boundary(
                                limit,
                                "10000",
                                n -> when(trial, 1, i -> keys(trial.name("")).areUnchangedSince(revision, n)));
                    })
                    .http((trial, limit) -> {
                        long revision = putKeys(trial, (int) limit, 1);
                        trial.boundary(
                                limit,
                                "400 .*10000",
                                n -> transact(trial, "when", 1, i -> listJson(trial.name(""), revision, n)));
                    }),
            Limit.of("keys per batch of a prefix deletion", StateLimit.KEYS_DELETED_AT_ONCE)
                    .java((trial, limit) -> {
                        putKeys(trial, (int) limit + 1, 1);
                        trial.accepts(() -> trial.session()
                                .keyValues()
                                .deletePrefixAsync(trial.name(""))
                                .thenAccept(count -> assertThat(count).isEqualTo(limit + 1)));
                    })
                    .http((trial, limit) -> {
                        putKeys(trial, (int) limit + 1, 1);
                        trial.accepts(() -> trial.http("DELETE", "/v1/keys?prefix=" + trial.name(""), "")
                                .thenAccept(answer -> assertThat(answer).contains(":" + (limit + 1))));
                    }),
            Limit.of("page of a list, or response to a watch", StateLimit.ANSWER_BYTES)
                    .java((trial, limit) -> {
                        trial.acceptsAll(4, 1, i -> putOf(trial, trial.name(i), MIB - FIELD_BYTES));
                        trial.accepts(() -> trial.session()
                                .keyValues()
                                .listAsync(KeyRange.of(trial.name("")).withValues(), ReadConsistency.LINEARIZABLE)
                                .thenAccept(list -> assertThat(list).hasSize(4)));
                    })
                    .http((trial, limit) -> {
                        trial.acceptsAll(4, 1, i -> putOf(trial, trial.name(i), MIB - FIELD_BYTES));
                        trial.accepts(
                                () -> trial.http("GET", "/v1/keys?valueBytes=" + MIB + "&prefix=" + trial.name(""), "")
                                        .thenAccept(page -> assertThat(page).contains("\"more\":true")));
                    }));

    private RequestLimits() {}

    /** The size of a text with which a message is just within a limit, or past it. */
    private static int near(long limit, int past) {
        return (int) limit - (past == 0 ? FIELD_BYTES : 0);
    }

    static CompletableFuture<Long> putOf(Trial trial, String key, int bytes) {
        return trial.session().keyValues().putAsync(key, new byte[bytes]);
    }

    /** Writes keys in transactions, and returns a revision that has them all. */
    static long putKeys(Trial trial, int count, int valueBytes) {
        int perStep = Math.min(1_000, MIB / (valueBytes + FIELD_BYTES));
        trial.acceptsAll(
                (count + perStep - 1) / perStep,
                4,
                step -> then(
                        trial,
                        Math.min(perStep, count - step * perStep),
                        i -> put(trial.name(step * perStep + i), new byte[valueBytes])));
        return trial.session().lastSeenIndex();
    }

    static String value(int bytes) {
        return "{\"value\":\"" + "x".repeat(bytes) + "\"}";
    }

    static String putJson(String key, int bytes) {
        return "{\"put\":\"" + key + "\",\"value\":\"" + "x".repeat(bytes) + "\"}";
    }

    private static String listJson(String prefix, long revision, int count) {
        return "{\"keys\":\"" + prefix + "\",\"areUnchangedSince\":" + revision + ",\"count\":" + count + "}";
    }

    private static CompletableFuture<?> acquire(Trial trial, LockRequest request) {
        return trial.session().locks().acquireAsync(request);
    }

    static CompletableFuture<?> acquire(Trial trial, Object name, String fields) {
        return trial.http("POST", "/v1/lock?name=" + trial.name(name), "{" + fields + "}");
    }

    private static CompletableFuture<?> when(Trial trial, int count, IntFunction<Condition> conditions) {
        return trial.session()
                .transaction()
                .when(IntStream.range(0, count).mapToObj(conditions).toArray(Condition[]::new))
                .commitAsync();
    }

    static CompletableFuture<?> then(Trial trial, int count, IntFunction<Action> actions) {
        return trial.session()
                .transaction()
                .then(IntStream.range(0, count).mapToObj(actions).toArray(Action[]::new))
                .commitAsync();
    }

    static CompletableFuture<?> transact(Trial trial, String field, int count, IntFunction<String> terms) {
        String list = IntStream.range(0, count).mapToObj(terms).collect(Collectors.joining(","));
        // The port rejects a transaction without any action.
        String otherwise = ",\"otherwise\":[{\"get\":\"" + trial.name("") + "\"}]";
        return trial.http("POST", "/v1/transaction", "{\"" + field + "\":[" + list + "]" + otherwise + "}");
    }
}
