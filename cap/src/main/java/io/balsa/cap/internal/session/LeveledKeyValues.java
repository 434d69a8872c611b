package io.balsa.cap.internal.session;

import io.balsa.cap.CapSession;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.availability.DegradedException;
import io.balsa.cap.internal.availability.DegradableReads;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.BlockingCall;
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
import io.balsa.statemachine.session.UnicodeText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

/** The key-values of a {@link CapSession}. */
public final class LeveledKeyValues implements KeyValues {
    private final KeyValues values;
    private final GuardedCalls calls;
    private final ConsistencyLevel level;
    private final DegradableReads<String, Optional<KeyValue>> reads;
    private final Supplier<Optional<String>> writeRefusal;

    /**
     * @param level of lists, if the caller names none
     * @param reads of callers that name no level
     * @param writeRefusal why the degradation strategy takes no writes now
     */
    public LeveledKeyValues(
            KeyValues values,
            GuardedCalls calls,
            ConsistencyLevel level,
            DegradableReads<String, Optional<KeyValue>> reads,
            Supplier<Optional<String>> writeRefusal) {
        this.values = values;
        this.calls = calls;
        this.level = level;
        this.reads = reads;
        this.writeRefusal = writeRefusal;
    }

    @Override
    public Optional<KeyValue> get(String key) {
        return GuardedCalls.await(reads.read(key));
    }

    @Override
    public Optional<KeyValue> get(String key, ReadConsistency consistency) {
        return GuardedCalls.await(getAsync(key, consistency));
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(String key, ReadConsistency consistency) {
        return calls.call(ConsistencyLevel.of(consistency), false, () -> values.getAsync(key, consistency));
    }

    /** The degradation strategy does not serve lists. */
    @Override
    public List<KeyInfo> list(KeyRange range) {
        return list(range, level.readConsistency());
    }

    @Override
    public List<KeyInfo> list(KeyRange range, ReadConsistency consistency) {
        return GuardedCalls.await(listAsync(range, consistency));
    }

    @Override
    public CompletableFuture<List<KeyInfo>> listAsync(KeyRange range, ReadConsistency consistency) {
        return calls.call(ConsistencyLevel.of(consistency), false, () -> values.listAsync(range, consistency));
    }

    @Override
    public Optional<KeyValue> getAt(String key, long revision) {
        return GuardedCalls.await(getAtAsync(key, revision));
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAtAsync(String key, long revision) {
        return calls.call(ConsistencyLevel.STRONG, false, () -> values.getAtAsync(key, revision));
    }

    @Override
    public KeyPage page(KeyRange range) {
        return GuardedCalls.await(pageAsync(range, level.readConsistency()));
    }

    @Override
    public CompletableFuture<KeyPage> pageAsync(KeyRange range, ReadConsistency consistency) {
        return calls.call(ConsistencyLevel.of(consistency), false, () -> values.pageAsync(range, consistency));
    }

    @Override
    public KeyChildren listChildren(KeyRange range, String delimiter) {
        return GuardedCalls.await(listChildrenAsync(range, delimiter, level.readConsistency()));
    }

    @Override
    public CompletableFuture<KeyChildren> listChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return calls.call(
                ConsistencyLevel.of(consistency), false, () -> values.listChildrenAsync(range, delimiter, consistency));
    }

    @Override
    public KeyChildren pageChildren(KeyRange range, String delimiter) {
        return GuardedCalls.await(pageChildrenAsync(range, delimiter, level.readConsistency()));
    }

    @Override
    public CompletableFuture<KeyChildren> pageChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return calls.call(
                ConsistencyLevel.of(consistency), false, () -> values.pageChildrenAsync(range, delimiter, consistency));
    }

    @Override
    public long count(KeyRange range) {
        return GuardedCalls.await(countAsync(range, level.readConsistency()));
    }

    @Override
    public CompletableFuture<Long> countAsync(KeyRange range, ReadConsistency consistency) {
        return calls.call(ConsistencyLevel.of(consistency), false, () -> values.countAsync(range, consistency));
    }

    /** Watches need no guard: they wait for the cluster, and then go on. */
    @Override
    public KeyWatch watch(KeyRange range, KeyChangeListener listener) {
        return values.watch(range, listener);
    }

    @Override
    public KeyWatch watchFrom(KeyRange range, long afterRevision, KeyChangeListener listener) {
        return values.watchFrom(range, afterRevision, listener);
    }

    @Override
    public Flow.Publisher<KeyChanges> changes(KeyRange range) {
        return values.changes(range);
    }

    @Override
    public long put(String key, byte[] value) {
        return awaitWrite(() -> putAsync(key, value));
    }

    @Override
    public long put(String key, String text) {
        return put(key, UnicodeText.encode("the value", text));
    }

    @Override
    public CompletableFuture<Long> putAsync(String key, byte[] value) {
        return write(() -> values.putAsync(key, value));
    }

    @Override
    public long put(String key, byte[] value, Lifetime lifetime) {
        return awaitWrite(() -> putAsync(key, value, lifetime));
    }

    @Override
    public CompletableFuture<Long> putAsync(String key, byte[] value, Lifetime lifetime) {
        return write(() -> values.putAsync(key, value, lifetime));
    }

    @Override
    public boolean delete(String key) {
        return awaitWrite(() -> deleteAsync(key));
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(String key) {
        return write(() -> values.deleteAsync(key));
    }

    @Override
    public long deletePrefix(String prefix) {
        return awaitWrite(() -> deletePrefixAsync(prefix));
    }

    @Override
    public CompletableFuture<Long> deletePrefixAsync(String prefix) {
        return write(() -> values.deletePrefixAsync(prefix));
    }

    @Override
    public CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue) {
        return awaitWrite(() -> compareAndSetAsync(key, expected, newValue));
    }

    @Override
    public CompletableFuture<CompareAndSetResult> compareAndSetAsync(String key, Expected expected, byte[] newValue) {
        return write(() -> values.compareAndSetAsync(key, expected, newValue));
    }

    @Override
    public CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        return awaitWrite(() -> compareAndSetAsync(key, expected, newValue, lifetime));
    }

    @Override
    public CompletableFuture<CompareAndSetResult> compareAndSetAsync(
            String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        return write(() -> values.compareAndSetAsync(key, expected, newValue, lifetime));
    }

    private static <T> T awaitWrite(Supplier<CompletableFuture<T>> write) {
        return BlockingCall.run(() -> GuardedCalls.await(write.get()));
    }

    private <T> CompletableFuture<T> write(Supplier<CompletableFuture<T>> request) {
        Optional<String> refusal = writeRefusal.get();
        return refusal.isPresent()
                ? CompletableFuture.failedFuture(new DegradedException(refusal.get()))
                : calls.call(ConsistencyLevel.STRONG, true, request);
    }
}
