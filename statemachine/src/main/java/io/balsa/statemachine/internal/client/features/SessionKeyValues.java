package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.parked.KeyChangesLoop;
import io.balsa.statemachine.internal.client.parked.KeySubscription;
import io.balsa.statemachine.internal.client.reads.ChildPages;
import io.balsa.statemachine.internal.client.reads.KeyPages;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.KeysDeleted;
import io.balsa.statemachine.internal.proto.Mismatch;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyChildren;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.NoSuchKeyException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** The keys and values of a session. */
public final class SessionKeyValues implements KeyValues {
    private final Engine engine;

    public SessionKeyValues(Engine engine) {
        this.engine = engine;
    }

    @Override
    public Optional<KeyValue> get(String key) {
        return get(key, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public Optional<KeyValue> get(String key, ReadConsistency consistency) {
        if (consistency == ReadConsistency.LOCAL) {
            Optional<KeyState> state = engine.getFromOwnNode(key);
            if (state.isPresent()) {
                return Wire.keyValue(key, state.get());
            }
        }
        return engine.commands().await(read(key, consistency), "get '" + key + "'");
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(String key, ReadConsistency consistency) {
        return engine.deliver(read(key, consistency));
    }

    @Override
    public Optional<KeyValue> getAt(String key, long revision) {
        return engine.commands().await(read(key, revision, ReadConsistency.LINEARIZABLE), "get '" + key + "'");
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAtAsync(String key, long revision) {
        return engine.deliver(read(key, revision, ReadConsistency.LINEARIZABLE));
    }

    private CompletableFuture<Optional<KeyValue>> read(String key, ReadConsistency consistency) {
        return read(key, 0, consistency);
    }

    /** @param revision 0 for the present state */
    private CompletableFuture<Optional<KeyValue>> read(String key, long revision, ReadConsistency consistency) {
        String what = "get '" + key + "'" + (revision == 0 ? "" : " at revision " + revision);
        GetKey get = GetKey.newBuilder().setKey(key).setAtRevision(revision).build();
        return LockableReads.read(engine, consistency, query -> query.setGetKey(get), what)
                .thenApply(answer -> {
                    if (answer.hasCompacted()) {
                        throw KeyPages.compacted(what, answer.getCompacted());
                    }
                    if (!answer.hasKeyState()) {
                        throw Wire.unexpected(what, answer.getAnswerCase());
                    }
                    return Wire.keyValue(key, answer.getKeyState());
                });
    }

    @Override
    public List<KeyInfo> list(KeyRange range, ReadConsistency consistency) {
        return new KeyPages(engine, range, consistency).await();
    }

    @Override
    public CompletableFuture<List<KeyInfo>> listAsync(KeyRange range, ReadConsistency consistency) {
        return engine.deliver(new KeyPages(engine, range, consistency).all());
    }

    @Override
    public KeyPage page(KeyRange range) {
        return engine.commands().await(KeyPages.page(engine, range, ReadConsistency.LINEARIZABLE), "list " + range);
    }

    @Override
    public CompletableFuture<KeyPage> pageAsync(KeyRange range, ReadConsistency consistency) {
        return engine.deliver(KeyPages.page(engine, range, consistency));
    }

    @Override
    public KeyChildren listChildren(KeyRange range, String delimiter) {
        return ChildPages.list(engine, range, delimiter, ReadConsistency.LINEARIZABLE)
                .await();
    }

    @Override
    public CompletableFuture<KeyChildren> listChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return engine.deliver(
                ChildPages.list(engine, range, delimiter, consistency).all());
    }

    @Override
    public KeyChildren pageChildren(KeyRange range, String delimiter) {
        return ChildPages.page(engine, range, delimiter, ReadConsistency.LINEARIZABLE)
                .await();
    }

    @Override
    public CompletableFuture<KeyChildren> pageChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return engine.deliver(
                ChildPages.page(engine, range, delimiter, consistency).all());
    }

    @Override
    public long count(KeyRange range) {
        KeyPages pages = KeyPages.counting(engine, range, ReadConsistency.LINEARIZABLE);
        pages.await();
        return pages.count();
    }

    @Override
    public CompletableFuture<Long> countAsync(KeyRange range, ReadConsistency consistency) {
        KeyPages pages = KeyPages.counting(engine, range, consistency);
        return engine.deliver(pages.all().thenApply(keys -> pages.count()));
    }

    @Override
    public KeyWatch watch(KeyRange range, KeyChangeListener listener) {
        return KeyChangesLoop.start(engine, range, 0, listener);
    }

    @Override
    public KeyWatch watchFrom(KeyRange range, long afterRevision, KeyChangeListener listener) {
        return KeyChangesLoop.start(engine, range, afterRevision, listener);
    }

    @Override
    public Flow.Publisher<KeyChanges> changes(KeyRange range) {
        return subscriber -> KeySubscription.begin(engine, range, subscriber);
    }

    @Override
    public long put(String key, byte[] value) {
        return written(key, engine.commands().call(putOperation(key, value, Optional.empty())));
    }

    @Override
    public long put(String key, byte[] value, Lifetime lifetime) {
        return written(key, engine.commands().call(putOperation(key, value, Optional.of(lifetime))));
    }

    @Override
    public long put(String key, String text) {
        RequestChecks.text("put '" + key + "'", text);
        return put(key, text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public CompletableFuture<Long> putAsync(String key, byte[] value) {
        return putAsync(key, putOperation(key, value, Optional.empty()));
    }

    @Override
    public CompletableFuture<Long> putAsync(String key, byte[] value, Lifetime lifetime) {
        return putAsync(key, putOperation(key, value, Optional.of(lifetime)));
    }

    private CompletableFuture<Long> putAsync(String key, Operation put) {
        return engine.deliver(engine.commands().submit(put), outcome -> written(key, outcome));
    }

    private static Operation putOperation(String key, byte[] value, Optional<Lifetime> lifetime) {
        Put.Builder command = Put.newBuilder().setKey(key).setValue(RequestChecks.value(value));
        lifetime.ifPresent(end -> command.setLifetime(Wire.lifetime(end)));
        return new Operation("put '" + key + "'", builder -> builder.setPut(command), value.length);
    }

    private static Long written(String key, Outcome outcome) {
        if (outcome.result().hasMismatch()) {
            throw new NoSuchKeyException(key);
        }
        if (!outcome.result().hasWritten()) {
            throw Wire.unexpected("put '" + key + "'", outcome.result().getOutcomeCase());
        }
        return outcome.result().getWritten().getRevision();
    }

    @Override
    public boolean delete(String key) {
        return deleted(key, engine.commands().call(deleteOperation(key)));
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(String key) {
        return engine.deliver(engine.commands().submit(deleteOperation(key)), outcome -> deleted(key, outcome));
    }

    private static Operation deleteOperation(String key) {
        Delete command = Delete.newBuilder().setKey(key).build();
        return new Operation("delete '" + key + "'", builder -> builder.setDelete(command));
    }

    private static Boolean deleted(String key, Outcome outcome) {
        if (!outcome.result().hasDeleted()) {
            throw Wire.unexpected("delete '" + key + "'", outcome.result().getOutcomeCase());
        }
        return outcome.result().getDeleted().getExisted();
    }

    @Override
    public long deletePrefix(String prefix) {
        long count = 0;
        while (true) {
            KeysDeleted deleted;
            try {
                deleted = keysDeleted(prefix, engine.commands().call(deleteKeysOperation(prefix)));
            } catch (NotAppliedException failure) {
                throw afterDeleting(count, failure);
            }
            count += deleted.getCount();
            if (!deleted.getMore()) {
                return count;
            }
        }
    }

    @Override
    public CompletableFuture<Long> deletePrefixAsync(String prefix) {
        return engine.deliver(deleteRest(prefix, 0));
    }

    private CompletableFuture<Long> deleteRest(String prefix, long before) {
        return engine.commands()
                .submit(deleteKeysOperation(prefix))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.unwrap(failure) instanceof NotAppliedException notApplied
                                ? afterDeleting(before, notApplied)
                                : failure))
                .thenCompose(outcome -> {
                    KeysDeleted deleted = keysDeleted(prefix, outcome);
                    long count = before + deleted.getCount();
                    return deleted.getMore() ? deleteRest(prefix, count) : CompletableFuture.completedFuture(count);
                });
    }

    /** A step that was not applied does not take back the steps before it. */
    private static RequestException afterDeleting(long count, NotAppliedException failure) {
        return count == 0
                ? failure
                : Wire.withCause(
                        new OutcomeUnknownException(count
                                + " keys were deleted, and the others are still there; repeat the call to delete them: "
                                + failure.getMessage()),
                        failure);
    }

    private static Operation deleteKeysOperation(String prefix) {
        DeleteKeys command = DeleteKeys.newBuilder()
                .setPrefix(prefix)
                .setLimit(Integer.MAX_VALUE)
                .build();
        return new Operation("delete keys '" + prefix + "…'", builder -> builder.setDeleteKeys(command));
    }

    private static KeysDeleted keysDeleted(String prefix, Outcome outcome) {
        if (!outcome.result().hasKeysDeleted()) {
            throw Wire.unexpected(
                    "delete keys '" + prefix + "…'", outcome.result().getOutcomeCase());
        }
        return outcome.result().getKeysDeleted();
    }

    @Override
    public CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue) {
        return compared(key, engine.commands().call(compareOperation(key, expected, newValue, Optional.empty())));
    }

    @Override
    public CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        return compared(key, engine.commands().call(compareOperation(key, expected, newValue, Optional.of(lifetime))));
    }

    @Override
    public CompletableFuture<CompareAndSetResult> compareAndSetAsync(String key, Expected expected, byte[] newValue) {
        return compareAsync(key, compareOperation(key, expected, newValue, Optional.empty()));
    }

    @Override
    public CompletableFuture<CompareAndSetResult> compareAndSetAsync(
            String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        return compareAsync(key, compareOperation(key, expected, newValue, Optional.of(lifetime)));
    }

    private CompletableFuture<CompareAndSetResult> compareAsync(String key, Operation compare) {
        return engine.deliver(engine.commands().submit(compare), outcome -> compared(key, outcome));
    }

    private static Operation compareOperation(
            String key, Expected expected, byte[] newValue, Optional<Lifetime> lifetime) {
        CompareAndSet.Builder command = Wire.compareAndSet(key, expected, newValue).toBuilder();
        lifetime.ifPresent(end -> command.setLifetime(Wire.lifetime(end)));
        return new Operation(
                "compare-and-set '" + key + "'",
                builder -> builder.setCompareAndSet(command),
                newValue.length + (expected instanceof Expected.Value value ? value.value().length : 0));
    }

    private static CompareAndSetResult compared(String key, Outcome outcome) {
        return switch (outcome.result().getOutcomeCase()) {
            case WRITTEN ->
                new CompareAndSetResult.Set(outcome.result().getWritten().getRevision());
            case MISMATCH -> {
                Mismatch mismatch = outcome.result().getMismatch();
                yield new CompareAndSetResult.Mismatch(
                        mismatch.getExists() ? Optional.of(mismatch.getValue().toByteArray()) : Optional.empty(),
                        mismatch.getRevision());
            }
            default ->
                throw Wire.unexpected(
                        "compare-and-set '" + key + "'", outcome.result().getOutcomeCase());
        };
    }
}
