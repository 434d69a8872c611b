package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.reads.KeyPages;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.UnicodeText;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionView;
import io.balsa.statemachine.transaction.Transactions;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;

/**
 * What one call of a function in {@link Session#transact} reads and changes.
 *
 * <p>The first read decides the revision of all. They are linearizable, so the function sees each change that was acknowledged before it began. That
 * includes transactions over several groups that this group had only prepared at that revision: a later read of their keys makes the function outdated.
 */
final class TransactionBuffer implements TransactionView {
    private final Engine engine;
    private final boolean mayBlock;
    private final Map<String, CompletableFuture<Optional<KeyValue>>> reads = new HashMap<>();
    private final Map<String, CompletableFuture<List<KeyValue>>> lists = new HashMap<>();
    private final Map<String, Action> writes = new TreeMap<>(UnicodeText::compare);
    // Responses add to it on other threads.
    private final Queue<Condition> seen = new ConcurrentLinkedQueue<>();
    private final List<Condition> required = new ArrayList<>();
    private final List<Action> others = new ArrayList<>();
    private CompletableFuture<Long> revision;
    private volatile boolean isOutdated;
    /** Whether other keys may be older at the revision of the first read than a linearizable read of them would be. */
    private volatile boolean mayBeBehind;
    /** Whether a server could not rule that out for a later read. */
    private volatile boolean isUnconfirmed;

    private volatile boolean isOver;

    private record Read<T>(T value, long revision) {}

    TransactionBuffer(Engine engine, boolean mayBlock) {
        this.engine = engine;
        this.mayBlock = mayBlock;
    }

    // ---- for the function ------------------------------------------------------------------------------------------

    @Override
    public Optional<KeyValue> get(String key) {
        return await(read(key), "get '" + key + "'");
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(String key) {
        return engine.deliver(read(key));
    }

    @Override
    public List<KeyValue> list(String prefix) {
        return await(readAll(prefix), "list '" + prefix + "…'");
    }

    @Override
    public CompletableFuture<List<KeyValue>> listAsync(String prefix) {
        return engine.deliver(readAll(prefix));
    }

    private <T> T await(CompletableFuture<T> read, String what) {
        if (!mayBlock) {
            throw new IllegalStateException(what + " would block a thread of the client; use the method named …Async");
        }
        // A list has the request timeout for each page, and each page fails by itself.
        return Failures.await(read, ChronoUnit.FOREVER.getDuration(), what);
    }

    @Override
    public void put(String key, String text) {
        write(key, Transactions.put(key, text));
    }

    @Override
    public void put(String key, byte[] value) {
        write(key, Transactions.put(key, value));
    }

    @Override
    public void delete(String key) {
        write(key, Transactions.delete(key));
    }

    private void write(String key, Action change) {
        requireOpen();
        writes.put(key, change);
    }

    @Override
    public void require(Condition... conditions) {
        requireOpen();
        required.addAll(List.of(conditions));
    }

    @Override
    public void also(Action... actions) {
        requireOpen();
        for (Action action : actions) {
            if (action instanceof Action.Put put) {
                write(put.key(), afterOwnChange(put));
            } else if (action instanceof Action.Delete delete) {
                write(delete.key(), delete);
            } else if (action instanceof Action.Get || action instanceof Action.GetCounter) {
                throw new IllegalArgumentException("the function would not see what " + action + " finds; call get");
            } else {
                others.add(action);
            }
        }
    }

    /** Only the last change of a key is sent, so a put takes the lifetime that it keeps from the one it replaces. */
    private Action afterOwnChange(Action.Put put) {
        Action earlier = writes.get(put.key());
        if (earlier == null || !put.lifetime().equals(Optional.of(Lifetime.keep()))) {
            return put;
        }
        if (earlier instanceof Action.Put replaced) {
            return new Action.Put(put.key(), put.value(), replaced.lifetime());
        }
        throw new NoSuchKeyException(put.key());
    }

    private void requireOpen() {
        if (isOver) {
            throw new IllegalStateException("the function of this transaction has ended");
        }
    }

    // ---- reads -----------------------------------------------------------------------------------------------------

    private CompletableFuture<Optional<KeyValue>> read(String key) {
        requireOpen();
        Action written = writes.get(key);
        if (written != null) {
            return CompletableFuture.completedFuture(valueOf(written));
        }
        for (Map.Entry<String, CompletableFuture<List<KeyValue>>> list : lists.entrySet()) {
            if (key.startsWith(list.getKey())) {
                // The condition of the list covers the key.
                return list.getValue().thenApply(sorted -> find(key, sorted));
            }
        }
        return reads.computeIfAbsent(key, missing -> atOneRevision(index -> ask(missing, index)));
    }

    private static Optional<KeyValue> find(String key, List<KeyValue> sorted) {
        int position = Collections.binarySearch(
                sorted,
                new KeyValue(key, new byte[0], 0, 0, 0, 0, Optional.empty()),
                Comparator.comparing(KeyValue::key, UnicodeText::compare));
        return position < 0 ? Optional.empty() : Optional.of(sorted.get(position));
    }

    private CompletableFuture<Read<Optional<KeyValue>>> ask(String key, long index) {
        String what = "get '" + key + "'";
        GetKey query = GetKey.newBuilder().setKey(key).setAtRevision(index).build();
        return LockableReads.read(
                        engine,
                        ReadConsistency.LINEARIZABLE,
                        builder -> builder.setGetKey(query).setIsSnapshotRead(index != 0),
                        what)
                .thenApply(answer -> {
                    if (answer.hasCompacted()) {
                        throw KeyPages.compacted(what, answer.getCompacted());
                    }
                    if (!answer.hasKeyState()) {
                        throw Wire.unexpected(what, answer.getAnswerCase());
                    }
                    mayBeBehind |= index == 0 && answer.getKeyState().getHasPreparedParts();
                    markUnconfirmedIf(index != 0 && !answer.getIsSnapshotRead());
                    long shown = answer.getKeyState().getShownRevision();
                    Optional<KeyValue> value = Wire.keyValue(key, answer.getKeyState());
                    seen.add(value.<Condition>map(found -> new Condition.KeyHasRevision(key, found.revision()))
                            .orElseGet(() -> new Condition.KeyExists(key, false)));
                    return new Read<>(value, shown);
                });
    }

    private CompletableFuture<List<KeyValue>> readAll(String prefix) {
        requireOpen();
        return lists.computeIfAbsent(prefix, missing -> atOneRevision(index -> askAll(missing, index)))
                .thenApply(found -> withOwnWrites(prefix, found));
    }

    private CompletableFuture<Read<List<KeyValue>>> askAll(String prefix, long index) {
        KeyRange range = KeyRange.of(prefix).withValues().atRevision(index);
        KeyPages pages = new KeyPages(engine, range, ReadConsistency.LINEARIZABLE);
        return (index == 0 ? pages : pages.asSnapshotRead()).all().thenApply(found -> {
            // A list does not say whether there were such keys beyond it.
            mayBeBehind |= index == 0;
            markUnconfirmedIf(index != 0 && !pages.isConfirmed());
            seen.add(new Condition.KeysUnchanged(prefix, pages.revision(), found.size()));
            return new Read<>(found.stream().map(KeyInfo::shown).toList(), pages.revision());
        });
    }

    private void markUnconfirmedIf(boolean condition) {
        if (condition) {
            isUnconfirmed = true;
        }
    }

    /** @param read gets 0 for the first read, which may choose the revision */
    private <T> CompletableFuture<T> atOneRevision(LongFunction<CompletableFuture<Read<T>>> read) {
        CompletableFuture<Read<T>> answer;
        if (revision == null) {
            answer = read.apply(0);
            revision = answer.thenApply(Read::revision);
        } else {
            answer = revision.thenCompose(read::apply);
        }
        return answer.whenComplete((found, failure) -> {
                    if (Failures.unwrap(failure) instanceof CompactedException) {
                        isOutdated = true;
                    }
                })
                .thenApply(Read::value);
    }

    private List<KeyValue> withOwnWrites(String prefix, List<KeyValue> found) {
        Map<String, KeyValue> values = new TreeMap<>(UnicodeText::compare);
        found.forEach(value -> values.put(value.key(), value));
        writes.forEach((key, change) -> {
            if (key.startsWith(prefix)) {
                values.remove(key);
                valueOf(change).ifPresent(value -> values.put(key, value));
            }
        });
        return List.copyOf(values.values());
    }

    private static Optional<KeyValue> valueOf(Action change) {
        return change instanceof Action.Put put
                ? Optional.of(new KeyValue(put.key(), put.value(), 0, 0, 0, 0, Optional.empty()))
                : Optional.empty();
    }

    // ---- after the function ----------------------------------------------------------------------------------------

    /** From now on the function can't use it. */
    void end() {
        isOver = true;
    }

    /** Whether the cluster could no longer serve the revision, so that the function must be called again. */
    boolean isOutdated() {
        return isOutdated;
    }

    /** The transaction that makes all changes if nothing that was read has changed; empty if there is nothing to change and to check. */
    Optional<Transaction> changes() {
        boolean isExact = !mayBeBehind || !isUnconfirmed;
        if (writes.isEmpty() && others.isEmpty() && required.isEmpty() && isExact) {
            return Optional.empty();
        }
        return Optional.of(new SessionTransaction(engine)
                .when(seen.toArray(new Condition[0]))
                .when(required.toArray(new Condition[0]))
                .then(writes.values().toArray(new Action[0]))
                .then(others.toArray(new Action[0])));
    }

    /** Whether a condition that did not hold is about something that the function has read. */
    boolean hasRead(Condition failed) {
        return seen.contains(failed);
    }
}
