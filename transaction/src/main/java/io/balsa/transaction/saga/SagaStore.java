package io.balsa.transaction.saga;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.lock;
import static io.balsa.statemachine.transaction.Transactions.put;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionClient;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The records of sagas in the cluster. A record and the key beside it change in one transaction. */
final class SagaStore {
    private static final Log LOG = Log.of(SagaStore.class);

    /** A list reads this many records at a time. With the largest input and data they take 2 MiB. */
    private static final int RECORDS_AT_ONCE = 16;

    /** Watches get each write of a signal, so its value need not stay. */
    private static final Lifetime SIGNAL_LIFETIME = Lifetime.of(Duration.ofMinutes(1));

    /** After each character that a name may have. */
    private static final String LAST = "\udbff\udfff";

    private final KeyValues keyValues;
    private final TransactionClient client;

    /** @param revision at which the record was written */
    record Stored(SagaRecord record, long revision) {}

    SagaStore(KeyValues keyValues, TransactionClient client) {
        this.keyValues = keyValues;
        this.client = client;
    }

    CompletableFuture<Optional<Stored>> read(String saga, String id) {
        return keyValues
                .getAsync(SagaKeys.ofRecord(saga, id), ReadConsistency.LINEARIZABLE)
                .thenApply(found -> found.flatMap(SagaStore::stored));
    }

    /** Like {@link #read}, but it blocks, and needs no thread of the session. */
    Optional<Stored> readBlocking(String saga, String id) {
        return Uninterrupted.call(() -> keyValues.get(SagaKeys.ofRecord(saga, id), ReadConsistency.LINEARIZABLE))
                .flatMap(SagaStore::stored);
    }

    private static Optional<Stored> stored(KeyValue value) {
        return decode(value.key(), value.value()).map(record -> new Stored(record, value.revision()));
    }

    /** Empty if another program has written the value. It must not keep runners from other sagas. */
    private static Optional<SagaRecord> decode(String key, byte[] value) {
        try {
            SagaRecord record = SagaRecord.parseFrom(value);
            if (key.equals(SagaKeys.ofRecord(record.getSaga(), record.getId())) && record.getStepsCount() > 0) {
                return Optional.of(record);
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.debug("the value of '{}' can't be read", key, e);
        }
        LOG.debug("the value of '{}' is no saga; another program must have written it", key);
        return Optional.empty();
    }

    /** @param isNew whether the saga was not there before */
    record Created(Stored stored, boolean isNew) {}

    /** How a transaction is committed. */
    enum Commit {
        ASYNC,
        /** The future is complete on return, so its continuations need no thread of the session. */
        BLOCKING;

        CompletableFuture<TransactionResult> of(Transaction transaction) {
            return this == ASYNC
                    ? transaction.commitAsync()
                    : Futures.begin(() -> CompletableFuture.completedFuture(Uninterrupted.call(transaction::commit)));
        }
    }

    /**
     * Writes a new saga, unless it is there.
     *
     * @return empty if it isn't there, but another condition does not hold
     */
    CompletableFuture<Optional<Created>> create(SagaRecord record, Commit commit, Condition... conditions) {
        String recordKey = SagaKeys.ofRecord(record.getSaga(), record.getId());
        Transaction creation = client.transaction()
                .when(key(recordKey).isAbsent())
                .when(conditions)
                .then(
                        put(recordKey, record.toByteArray()),
                        put(SagaKeys.besides(record).orElseThrow(), ""))
                .otherwise(get(recordKey));
        return commit.of(creation)
                .thenApply(result -> result.succeeded()
                        ? Optional.of(new Created(new Stored(record, result.revision()), true))
                        : result.value(recordKey)
                                .map(value -> new Created(
                                        stored(value)
                                                .orElseThrow(() -> new IllegalStateException(
                                                        "the value of '" + recordKey + "' is no saga; delete it")),
                                        false)));
    }

    /**
     * Changes a record.
     *
     * @return empty if it has changed meanwhile, or if another condition does not hold
     */
    CompletableFuture<Optional<Stored>> replace(Stored before, SagaRecord after, Condition... conditions) {
        return replace(before, after, List.of(), conditions);
    }

    /** Like {@link #replace}, and notifies the runners, of which one has to act now. */
    CompletableFuture<Optional<Stored>> replaceAndSignal(Stored before, SagaRecord after, Condition... conditions) {
        Action signal = put(SagaKeys.signal(after.getSaga()), after.getId(), SIGNAL_LIFETIME);
        return replace(before, after, List.of(signal), conditions);
    }

    /** The values that the listener gets are ids of sagas. */
    KeyWatch watchSignals(String saga, KeyChangeListener listener) {
        return keyValues.watch(KeyRange.ofKey(SagaKeys.signal(saga)), listener);
    }

    private CompletableFuture<Optional<Stored>> replace(
            Stored before, SagaRecord after, List<Action> further, Condition... conditions) {
        String recordKey = SagaKeys.ofRecord(after.getSaga(), after.getId());
        List<Action> actions = new ArrayList<>(further);
        actions.add(
                SagaProgress.hasEnded(after)
                        ? put(recordKey, after.toByteArray(), Lifetime.of(Duration.ofMillis(after.getKeepMillis())))
                        : put(recordKey, after.toByteArray()));
        Optional<String> besidesBefore = SagaKeys.besides(before.record());
        Optional<String> besidesAfter = SagaKeys.besides(after);
        if (!besidesBefore.equals(besidesAfter)) {
            besidesBefore.ifPresent(old -> actions.add(delete(old)));
            besidesAfter.ifPresent(next -> actions.add(put(next, "")));
        }
        return client.transaction()
                .when(key(recordKey).hasRevision(before.revision()))
                .when(conditions)
                .then(actions.toArray(Action[]::new))
                .commitAsync()
                .thenApply(result ->
                        result.succeeded() ? Optional.of(new Stored(after, result.revision())) : Optional.empty());
    }

    /** Gives a saga to another runner, if the lock of the former one has ended. */
    CompletableFuture<Optional<Stored>> takeOver(Stored before, SagaRecord after, Condition... conditions) {
        String former = before.record().getRunner();
        List<Condition> all = new ArrayList<>(List.of(conditions));
        if (!former.isEmpty()) {
            all.add(lock(SagaKeys.lockOf(former)).isFree());
        }
        return replace(before, after, all.toArray(Condition[]::new));
    }

    /** Deletes a key beside a record that is no longer there, since a user has deleted it. */
    CompletableFuture<?> forget(String saga, String id, String besides) {
        return client.transaction()
                .when(key(SagaKeys.ofRecord(saga, id)).isAbsent())
                .then(delete(besides))
                .commitAsync();
    }

    /** The names of all definitions that have sagas. It reads one key for each. */
    CompletableFuture<List<String>> definitions() {
        return namesBelow(SagaKeys.ROOT, SagaKeys.ROOT, new ArrayList<>());
    }

    /** The runners that have sagas of a definition, also those that are dead; "-" for sagas that no runner has taken. It reads one key for each. */
    CompletableFuture<List<String>> runners(String saga) {
        return namesBelow(SagaKeys.running(saga), SagaKeys.running(saga), new ArrayList<>());
    }

    private CompletableFuture<List<String>> namesBelow(String prefix, String after, List<String> found) {
        return page(KeyRange.of(prefix).after(after).first(1)).thenCompose(page -> {
            if (page.keys().isEmpty()) {
                return CompletableFuture.completedFuture(found);
            }
            String rest = page.keys().get(0).key().substring(prefix.length());
            String name = rest.substring(0, Math.max(0, rest.indexOf('/')));
            // Of a key without a slash, which another program has written, nothing is known.
            if (!name.isEmpty()) {
                found.add(name);
            }
            return namesBelow(prefix, prefix + (name.isEmpty() ? rest : name + "/" + LAST), found);
        });
    }

    /** The first keys that begin with a text, without it, and after one of them. */
    CompletableFuture<List<String>> restsOf(String prefix, String after, int most) {
        return keysBelow(prefix, "", after, most).thenApply(keys -> keys.stream()
                .map(KeyInfo::key)
                .map(key -> key.substring(prefix.length()))
                .toList());
    }

    /** The first keys of a folder, without their values. The prefix and the key to start after lack the folder. */
    CompletableFuture<List<KeyInfo>> keysBelow(String folder, String prefix, String after, int count) {
        KeyRange range = KeyRange.of(folder + prefix)
                .after(after.isEmpty() ? "" : folder + after)
                .first(count);
        return keyValues.listAsync(range, ReadConsistency.LINEARIZABLE);
    }

    /** Adds the first records of a range, in the order of their ids. */
    private CompletableFuture<List<SagaRecord>> records(
            KeyRange range, int most, UnaryOperator<SagaRecord> kept, List<SagaRecord> found) {
        return page(range.withValues().first(Math.min(most, RECORDS_AT_ONCE))).thenCompose(page -> {
            page.keys().forEach(key -> decode(key.key(), key.value()).map(kept).ifPresent(found::add));
            int missing = most - page.keys().size();
            return page.more() && missing > 0
                    ? records(range.after(page).atRevision(0), missing, kept, found)
                    : CompletableFuture.completedFuture(found);
        });
    }

    /** Adds the records with these ids. Some may have been deleted meanwhile. */
    <T> CompletableFuture<List<SagaRecord>> records(
            List<T> ids,
            Function<T, CompletableFuture<Optional<Stored>>> read,
            int from,
            UnaryOperator<SagaRecord> kept,
            List<SagaRecord> found) {
        if (from == ids.size()) {
            return CompletableFuture.completedFuture(found);
        }
        int to = Math.min(ids.size(), from + RECORDS_AT_ONCE);
        return together(ids.subList(from, to), read).thenCompose(batch -> {
            batch.forEach(stored -> stored.map(Stored::record).map(kept).ifPresent(found::add));
            return records(ids, read, to, kept, found);
        });
    }

    /**
     * The first records of those that wait for a human, and then of those that are under way.
     *
     * @param kept gives what is kept of a record
     */
    CompletableFuture<List<SagaRecord>> recordsOfOpen(String saga, int most, UnaryOperator<SagaRecord> kept) {
        return restsOf(SagaKeys.waiting(saga), "", most)
                .thenCombine(restsOf(SagaKeys.running(saga), "", most), (waiting, running) -> Stream.concat(
                                waiting.stream(),
                                running.stream().map(rest -> SagaKeys.idIn(rest.substring(rest.indexOf('/') + 1))))
                        .distinct()
                        .limit(most)
                        .toList())
                .thenCompose(ids -> records(ids, id -> read(saga, id), 0, kept, new ArrayList<>()));
    }

    /** The same, and then the first of all records. */
    CompletableFuture<List<SagaRecord>> recordsOfAll(String saga, int most, UnaryOperator<SagaRecord> kept) {
        return recordsOfOpen(saga, most, kept)
                .thenCompose(open -> records(KeyRange.of(SagaKeys.records(saga)), most, kept, new ArrayList<>())
                        .thenApply(all -> {
                            Map<String, SagaRecord> byId = new LinkedHashMap<>();
                            open.forEach(record -> byId.put(record.getId(), record));
                            all.forEach(record -> byId.putIfAbsent(record.getId(), record));
                            return List.copyOf(byId.values());
                        }));
    }

    /** Begins the requests for all items, and waits for all answers. */
    static <T, R> CompletableFuture<List<R>> together(List<T> items, Function<T, CompletableFuture<R>> request) {
        List<CompletableFuture<R>> answers = items.stream().map(request).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<KeyPage> page(KeyRange range) {
        return keyValues.pageAsync(range, ReadConsistency.LINEARIZABLE);
    }

    /** Waits for a request, which has a timeout of its own. */
    static <T> T await(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw failure;
        }
    }
}
