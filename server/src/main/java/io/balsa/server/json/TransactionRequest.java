package io.balsa.server.json;

import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.CounterName;
import io.balsa.statemachine.transaction.TransactionClient;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A transaction as it came from outside, by the names of the Java API. These three are the same:
 *
 * <pre>{@code
 * when(key("stock/tea").hasRevision(17)).then(put("stock/tea", "41"), add(counter("sold"), 1))
 * when key stock/tea hasRevision 17 then put stock/tea 41 add counter sold 1
 * {"when": [{"key": "stock/tea", "hasRevision": 17}],
 *  "then": [{"put": "stock/tea", "value": "41"}, {"add": 1, "counter": "sold"}]}
 * }</pre>
 *
 * @param when the conditions
 * @param then the actions if all of them hold
 * @param otherwise the actions if one does not
 */
public record TransactionRequest(List<Part<Condition>> when, List<Part<Action>> then, List<Part<Action>> otherwise) {
    private static final String WHEN = "when";
    private static final String THEN = "then";
    private static final String OTHERWISE = "otherwise";
    private static final String KEEP_LIFETIME = "keepLifetime";
    /** The fields of a transaction in JSON. */
    public static final List<String> FIELDS = List.of(WHEN, THEN, OTHERWISE);

    /**
     * A condition or an action.
     *
     * @param text as it came from outside, for messages
     */
    public record Part<T>(T content, Supplier<String> text) {
        private static <T> Part<T> read(Terms terms, Function<Terms, T> reader) {
            T content = reader.apply(terms);
            return new Part<>(content, terms.end());
        }
    }

    public TransactionRequest {
        if (then.isEmpty() && otherwise.isEmpty()) {
            throw new IllegalArgumentException(
                    "the transaction has no actions, neither after then nor after otherwise");
        }
    }

    /**
     * Reads the words of a command line.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static TransactionRequest of(List<String> words) {
        WordTerms terms = new WordTerms(words);
        List<Part<Condition>> when = new ArrayList<>();
        List<Part<Action>> then = new ArrayList<>();
        List<Part<Action>> otherwise = new ArrayList<>();
        String[] sections = FIELDS.toArray(String[]::new);
        while (!terms.isAtEnd()) {
            String section = terms.choose(sections);
            terms.end();
            do {
                switch (section) {
                    case WHEN -> when.add(Part.read(terms, TransactionRequest::condition));
                    case THEN -> then.add(Part.read(terms, TransactionRequest::action));
                    default -> otherwise.add(Part.read(terms, TransactionRequest::action));
                }
            } while (!terms.isAtEnd() && !terms.isAt(sections));
        }
        return new TransactionRequest(when, then, otherwise);
    }

    /**
     * Reads a JSON object.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static TransactionRequest of(JsonFields fields) {
        fields.requireOnly(FIELDS);
        return new TransactionRequest(
                parts(fields, WHEN, TransactionRequest::condition),
                parts(fields, THEN, TransactionRequest::action),
                parts(fields, OTHERWISE, TransactionRequest::action));
    }

    private static <T> List<Part<T>> parts(JsonFields fields, String name, Function<Terms, T> reader) {
        return fields.objects(name).stream()
                .map(each -> Part.read(new JsonTerms(each), reader))
                .toList();
    }

    private static Condition condition(Terms terms) {
        String subject = terms.choose("key", "keys", "lock", "counter", "latch", "service");
        String name = terms.text(subject);
        switch (subject) {
            case "key" -> {
                Transactions.KeyConditions key = Transactions.key(name);
                String what = terms.choose("exists", "isAbsent", "hasVersion", "hasRevision", "hasValue");
                return switch (what) {
                    case "hasVersion" -> key.hasVersion(terms.number(what));
                    case "hasRevision" -> key.hasRevision(terms.number(what));
                    case "exists" -> marked(terms, what, key.exists());
                    case "isAbsent" -> marked(terms, what, key.isAbsent());
                    default -> key.hasValue(terms.value("hasValue"));
                };
            }
            case "keys" -> {
                long revision = terms.number(terms.choose("areUnchangedSince"));
                return Transactions.keys(name).areUnchangedSince(revision, Math.toIntExact(terms.number("count")));
            }
            case "lock" -> {
                String what = terms.choose("isFree", "isHeldBy");
                return what.equals("isFree")
                        ? marked(terms, what, Transactions.lock(name).isFree())
                        : Transactions.lock(name).isHeldBy(LockId.parse(terms.text(what)));
            }
            case "service" -> {
                Transactions.ServiceConditions service = Transactions.service(name, terms.text("id"));
                String what = terms.choose("isRegistered", "isAbsent", "hasRegistration");
                return switch (what) {
                    case "hasRegistration" -> service.hasRegistration(terms.number(what));
                    case "isAbsent" -> marked(terms, what, service.isAbsent());
                    default -> marked(terms, what, service.isRegistered());
                };
            }
            default -> {
                CounterName counter = counter(subject, name);
                String what = terms.choose("is", "isAtLeast");
                return what.equals("is") ? counter.is(terms.number(what)) : counter.isAtLeast(terms.number(what));
            }
        }
    }

    private static Condition marked(Terms terms, String name, Condition condition) {
        terms.mark(name);
        return condition;
    }

    private static CounterName counter(String kind, String name) {
        return kind.equals("latch") ? Transactions.latch(name) : Transactions.counter(name);
    }

    private static Action action(Terms terms) {
        String what =
                terms.choose("put", "delete", "get", "add", "set", "getCounter", "getLatch", "release", "deregister");
        switch (what) {
            case "put" -> {
                String key = terms.text(what);
                byte[] value = terms.value("value");
                return new Action.Put(key, value, lifetime(terms));
            }
            case "add", "set" -> {
                String kind = terms.choose("counter", "latch");
                CounterName counter = counter(kind, terms.text(kind));
                long number = terms.number(what);
                if (what.equals("set")) {
                    return Transactions.set(counter, number);
                }
                return terms.hasOptional("floor")
                        ? Transactions.add(counter, number, terms.number("floor"))
                        : Transactions.add(counter, number);
            }
            case "deregister" -> {
                String name = terms.text(what);
                return Transactions.deregister(name, terms.text("id"));
            }
            default -> {
                String name = terms.text(what);
                return switch (what) {
                    case "delete" -> Transactions.delete(name);
                    case "get" -> Transactions.get(name);
                    case "getCounter" -> Transactions.get(Transactions.counter(name));
                    case "getLatch" -> Transactions.get(Transactions.latch(name));
                    default -> Transactions.release(LockId.parse(name));
                };
            }
        }
    }

    private static Optional<Lifetime> lifetime(Terms terms) {
        boolean keeps = terms.flag(KEEP_LIFETIME);
        if (!terms.hasOptional("ttl")) {
            return keeps ? Optional.of(Lifetime.keep()) : Optional.empty();
        }
        Lifetime ttl = Lifetime.of(Durations.parse(terms.text("ttl")));
        // Words may come in either order.
        if (keeps || terms.flag(KEEP_LIFETIME)) {
            throw new IllegalArgumentException("ttl and keepLifetime exclude each other");
        }
        return Optional.of(ttl);
    }

    // ---- what it has done ------------------------------------------------------------------------------------------

    /** Executes the transaction. */
    public CompletableFuture<TransactionResult> commit(TransactionClient client) {
        return client.transaction()
                .when(contents(when).toArray(Condition[]::new))
                .then(contents(then).toArray(Action[]::new))
                .otherwise(contents(otherwise).toArray(Action[]::new))
                .commitAsync();
    }

    private static <T> List<T> contents(List<Part<T>> parts) {
        return parts.stream().map(Part::content).toList();
    }

    /** Why the actions of {@link #then} were not executed; empty if they were. */
    public Optional<String> failure(TransactionResult result) {
        return result.failedCondition()
                .map(failed -> {
                    int index = contents(when).indexOf(failed);
                    return "condition " + (index + 1) + " does not hold: "
                            + when.get(index).text().get();
                })
                .or(() -> result.failedAction().map(failed -> {
                    List<Part<Action>> executed = executed(result);
                    int index = contents(executed).indexOf(failed);
                    return "nothing was changed, since action " + (index + 1) + " is impossible: "
                            + executed.get(index).text().get()
                            + (failed instanceof Action.Put ? "; the key has no value" : "");
                }));
    }

    private List<Part<Action>> executed(TransactionResult result) {
        return result.failedCondition().isEmpty() ? then : otherwise;
    }

    /** What the transaction has done. Each result has the fields of the single request that does the same. */
    public Map<String, Object> json(TransactionResult result) {
        Map<String, Object> json = new JsonObject()
                .with("succeeded", result.succeeded())
                .with("revision", result.revision())
                .withPresent(
                        "failedCondition",
                        result.failedCondition().map(failed -> contents(when).indexOf(failed) + 1));
        result.failedAction()
                .ifPresent(failed ->
                        json.put("failedAction", contents(executed(result)).indexOf(failed) + 1));
        json.put(
                "results",
                result.results().stream()
                        .map(each -> json(each, result.revision()))
                        .toList());
        return json;
    }

    private static Map<String, Object> json(ActionResult result, long revision) {
        return switch (result) {
            case ActionResult.Written written -> KeyJson.written(written.key(), revision);
            case ActionResult.Found found -> KeyJson.of(found.key(), found.value());
            case ActionResult.Deleted deleted ->
                new JsonObject().with("key", deleted.key()).with("deleted", deleted.existed());
            case ActionResult.Counted counted ->
                new JsonObject()
                        .with("name", counted.counter().name())
                        .with("before", counted.before())
                        .with("value", counted.after());
            case ActionResult.Released released ->
                new JsonObject().with("name", released.lock().name()).with("released", true);
            case ActionResult.Deregistered deregistered ->
                new JsonObject()
                        .with("name", deregistered.name())
                        .with("id", deregistered.id())
                        .with("deregistered", deregistered.existed());
            case ActionResult.Acquired _, ActionResult.Registered _ ->
                throw new IllegalStateException("a request has no action with the result " + result);
        };
    }
}
