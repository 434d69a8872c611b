package io.balsa.simulation.internal.workloads;

import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.internal.checkers.KeyTimelines;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.TransactionView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes transactions over a few keys and a counter that all clients share: with conditions, or with a function that reads, decides and writes.
 * Records them and some single reads and writes, so that the whole history can be checked.
 */
final class TransactingClient extends ClientActivity {

    private static final String COUNTER = "t";
    private static final List<String> KEYS = List.of("t/a", "t/b", "t/c");
    private static final int LONGEST_PAUSE_MILLIS = 700;

    /** The values that this client has read last, for conditions that may hold. */
    private final Map<String, KeyValue> seen = new HashMap<>();

    TransactingClient(CoordinationClient client, SplittableRandom random) {
        super(client, random, LONGEST_PAUSE_MILLIS);
    }

    @Override
    void next() {
        if (!client.countsVersions()) {
            begin();
            return;
        }
        String key = drawKey();
        int choice = random.nextInt(20);
        if (choice < 4) {
            record(
                    call("get", key),
                    "get " + key,
                    session.keyValues().getAsync(key, ReadConsistency.LINEARIZABLE),
                    found -> told(key, found));
        } else if (choice < 6) {
            String value = newValue();
            record(
                    call("put", key, value),
                    "put " + key,
                    session.keyValues().putAsync(key, bytes(value)),
                    revision -> revision);
        } else if (choice < 13) {
            withConditions();
        } else {
            withFunction();
        }
    }

    private String drawKey() {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private HistoryRecorder.Handle call(String op, String key, Object... args) {
        return callIn(CoordinationWorkload.TRANSACTIONS, op, key, args);
    }

    // ---- conditions and actions ------------------------------------------------------------------------------------

    private void withConditions() {
        List<Condition> conditions = new ArrayList<>();
        List<Object> recordedConditions = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            addCondition(conditions, recordedConditions);
        }
        List<Action> actions = new ArrayList<>();
        List<Object> recordedActions = new ArrayList<>();
        for (String key : KEYS) {
            addAction(key, actions, recordedActions);
        }
        if (random.nextBoolean()) {
            long delta = random.nextLong(-2, 3);
            actions.add(add(counter(COUNTER), delta));
            recordedActions.add(List.of("add", COUNTER, delta));
        }
        if (random.nextInt(3) == 0) {
            addRead(drawKey(), actions, recordedActions);
        }
        String other = drawKey();
        record(
                call(
                        "txn",
                        null,
                        recordedConditions,
                        recordedActions,
                        List.of(List.of("get", other), List.of("count", COUNTER))),
                "transaction",
                session.transaction()
                        .when(conditions.toArray(Condition[]::new))
                        .then(actions.toArray(Action[]::new))
                        .otherwise(get(other), get(counter(COUNTER)))
                        .commitAsync(),
                this::told);
    }

    private void addCondition(List<Condition> conditions, List<Object> recorded) {
        String key = drawKey();
        KeyValue value = seen.get(key);
        if (random.nextInt(5) == 0) {
            long least = random.nextLong(-3, 4);
            conditions.add(counter(COUNTER).isAtLeast(least));
            recorded.add(List.of("at-least", COUNTER, least));
        } else if (value == null) {
            conditions.add(key(key).isAbsent());
            recorded.add(Arrays.asList("value", key, null));
        } else {
            switch (random.nextInt(3)) {
                case 0 -> {
                    conditions.add(key(key).hasValue(value.text()));
                    recorded.add(List.of("value", key, value.text()));
                }
                case 1 -> {
                    conditions.add(key(key).hasRevision(value.revision()));
                    recorded.add(List.of("revision", key, value.revision()));
                }
                default -> {
                    conditions.add(key(key).hasVersion(value.version()));
                    recorded.add(List.of("version", key, value.version()));
                }
            }
        }
    }

    private void addAction(String key, List<Action> actions, List<Object> recorded) {
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                String value = newValue();
                actions.add(put(key, value));
                recorded.add(List.of("put", key, value));
            }
            case 2 -> {
                actions.add(delete(key));
                recorded.add(List.of("delete", key));
            }
            case 3, 4 -> addRead(key, actions, recorded);
            default -> {
                // The transaction leaves this key alone.
            }
        }
    }

    private static void addRead(String key, List<Action> actions, List<Object> recorded) {
        actions.add(get(key));
        recorded.add(List.of("get", key));
    }

    private Object told(TransactionResult result) {
        return List.of(
                result.failedCondition().isEmpty(),
                result.results().stream().map(this::told).toList(),
                result.revision());
    }

    private Object told(ActionResult result) {
        if (result instanceof ActionResult.Found found) {
            return told(found.key(), found.value());
        } else if (result instanceof ActionResult.Counted counted) {
            return counted.after();
        }
        return result instanceof ActionResult.Deleted deleted ? deleted.existed() : null;
    }

    private Object told(String key, Optional<KeyValue> found) {
        found.ifPresentOrElse(value -> seen.put(key, value), () -> seen.remove(key));
        return found.<Object>map(value -> List.of(value.text(), value.revision()))
                .orElse(null);
    }

    // ---- functions -------------------------------------------------------------------------------------------------

    /** Reads a key or all of them, and writes another one. Two such clients must not both write what the other one has read. */
    private void withFunction() {
        HistoryRecorder.Handle handle = call("txn", null, List.of(), List.of());
        String read = drawKey();
        String write = drawKey();
        int kind = random.nextInt(4);
        List<Object> answers = new ArrayList<>();
        Function<TransactionView, CompletableFuture<Boolean>> function = view -> {
            answers.clear();
            CompletableFuture<Object> answer = kind == 0
                    ? view.listAsync(KeyTimelines.TRANSACTED).thenApply(this::listed)
                    : view.getAsync(read).thenApply(found -> told(read, found));
            return answer.thenApply(found -> {
                answers.add(found);
                List<Object> actions = new ArrayList<>();
                actions.add(kind == 0 ? List.of("list", KeyTimelines.TRANSACTED) : List.of("get", read));
                if (kind < 3) {
                    String value = newValue();
                    view.put(write, value);
                    actions.add(List.of("put", write, value));
                    answers.add(null);
                }
                handle.request(List.of(), actions);
                return true;
            });
        };
        record(
                handle,
                "transact " + read + " " + write,
                session.transactAsync(function),
                done -> Arrays.asList(true, new ArrayList<>(answers)));
    }

    private Object listed(List<KeyValue> values) {
        return values.stream()
                .map(value -> List.of(value.key(), List.of(value.text(), value.revision())))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
