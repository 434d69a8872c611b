package io.balsa.statemachine.session;

import io.balsa.raft.port.ReadConsistency;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * The keys and values of the cluster. They outlive the session, unless they have a {@link Lifetime}.
 *
 * <p>Each write has a revision: the log index of its entry. Revisions only grow, over all keys.
 */
public interface KeyValues {
    /** Reads a key, linearizably. */
    Optional<KeyValue> get(String key);

    /** Reads a key. */
    Optional<KeyValue> get(String key, ReadConsistency consistency);

    /** Like {@link #get(String, ReadConsistency)}. */
    CompletableFuture<Optional<KeyValue>> getAsync(String key, ReadConsistency consistency);

    /**
     * Reads a key as it was at an earlier revision.
     *
     * @param revision a log index, as for {@link KeyRange#atRevision}
     * @throws CompactedException if the cluster no longer has that state
     * @throws io.balsa.raft.client.NotAppliedException also if the server has an older version
     */
    default Optional<KeyValue> getAt(String key, long revision) {
        throw missing();
    }

    /** Like {@link #getAt}. */
    default CompletableFuture<Optional<KeyValue>> getAtAsync(String key, long revision) {
        return CompletableFuture.failedFuture(missing());
    }

    /** Lists keys, sorted, like {@link #list(KeyRange, ReadConsistency)}, linearizably. */
    default List<KeyInfo> list(KeyRange range) {
        return list(range, ReadConsistency.LINEARIZABLE);
    }

    /**
     * Lists keys, sorted, as they were at one revision. Reads a long list in several requests, each with the request timeout. If so much is
     * written meanwhile that the cluster no longer has the revision, the list begins again.
     *
     * <p>While a rolling upgrade from a version without revisions is under way, a key that is written meanwhile may have its earlier or its
     * later value.
     *
     * @throws CompactedException if the cluster no longer has the revision of {@link KeyRange#atRevision}
     */
    default List<KeyInfo> list(KeyRange range, ReadConsistency consistency) {
        throw missing();
    }

    /** Like {@link #list(KeyRange, ReadConsistency)}. */
    default CompletableFuture<List<KeyInfo>> listAsync(KeyRange range, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(missing());
    }

    /**
     * Reads one page of a list, linearizably. For a reader that shows or handles a part at a time.
     *
     * @param range with {@link KeyRange#first} for the size of the page. The cluster has at most 1,000 keys or about 3 MiB in a page
     * @throws CompactedException if the cluster no longer has the revision of {@link KeyRange#atRevision}
     */
    default KeyPage page(KeyRange range) {
        throw missing();
    }

    /** Like {@link #page}, with any consistency. */
    default CompletableFuture<KeyPage> pageAsync(KeyRange range, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(missing());
    }

    /**
     * Lists one level below a prefix, linearizably and at one revision, like ZooKeeper's {@code getChildren} or S3's
     * common prefixes. The cost depends on the size of the result, and not on the number of keys in its folders. Reads
     * a long list in several requests, like {@link #list(KeyRange, ReadConsistency)}.
     *
     * @param range made by {@link KeyRange#of}. {@link KeyRange#first} counts keys and folders together, and
     *     {@link KeyRange#after(String)} with a folder, or with a key in it, skips that folder
     * @param delimiter ends the name of a folder, such as {@code "/"}
     * @throws InvalidRequestException if the delimiter is empty or longer than a key, or the range is not that of a
     *     prefix
     * @throws CompactedException if the cluster no longer has the revision of {@link KeyRange#atRevision}
     */
    default KeyChildren listChildren(KeyRange range, String delimiter) {
        throw missing();
    }

    /** Like {@link #listChildren}, with any consistency. */
    default CompletableFuture<KeyChildren> listChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(missing());
    }

    /** Reads one page of {@link #listChildren}. It has at most 1,000 keys and folders, or about 3 MiB. */
    default KeyChildren pageChildren(KeyRange range, String delimiter) {
        throw missing();
    }

    /** Like {@link #pageChildren}, with any consistency. */
    default CompletableFuture<KeyChildren> pageChildrenAsync(
            KeyRange range, String delimiter, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(missing());
    }

    /**
     * Counts keys, linearizably, without reading them.
     *
     * @param range whose {@link KeyRange#first} does not matter
     */
    default long count(KeyRange range) {
        throw missing();
    }

    /** Like {@link #count}, with any consistency. */
    default CompletableFuture<Long> countAsync(KeyRange range, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(missing());
    }

    /**
     * Calls a listener with all keys of a range, and then with each change, in order and once, until the watch is closed. That holds also
     * across failovers and lost sessions. Where the cluster can't tell each change, the listener gets all keys again, with the reason; see
     * {@link KeyChanges.Kind}.
     *
     * @param range without {@link KeyRange#first}. With {@link KeyRange#atRevision}, the watch begins with the keys of
     *     that revision. With {@link KeyRange#keysOnly}, the cluster sends no values
     * @throws IllegalArgumentException if the range has only the first keys, or asks for both previous values and keys
     *     only
     */
    default KeyWatch watch(KeyRange range, KeyChangeListener listener) {
        throw missing();
    }

    /**
     * Continues an earlier watch of this or another session: calls a listener with each change after a revision, without all keys first.
     *
     * @param afterRevision the {@link KeyWatch#revision} of the earlier watch, or the revision of a list
     */
    default KeyWatch watchFrom(KeyRange range, long afterRevision, KeyChangeListener listener) {
        throw missing();
    }

    /**
     * The same as {@link #watch}, for libraries of reactive streams. Each subscriber has a watch of its own, which begins with the first
     * request and ends when the subscription is cancelled. Changes that a subscriber has not asked for yet wait at the cluster.
     */
    default Flow.Publisher<KeyChanges> changes(KeyRange range) {
        throw missing();
    }

    /**
     * Writes a key.
     *
     * @return its new revision
     */
    long put(String key, byte[] value);

    /** Writes a key with UTF-8 text. */
    long put(String key, String text);

    /** Like {@link #put(String, byte[])}. */
    CompletableFuture<Long> putAsync(String key, byte[] value);

    /** Like {@link #put(String, String)}. */
    default CompletableFuture<Long> putAsync(String key, String text) {
        return putEncoded(key, text, value -> putAsync(key, value));
    }

    /**
     * Writes a key whose value is deleted by itself, or that {@linkplain Lifetime#keep keeps} its lifetime and owner.
     *
     * @return its new revision
     * @throws InvalidRequestException if the value would end with the session, and there is none
     * @throws NoSuchKeyException if the lifetime is to be kept, and the key is absent
     */
    default long put(String key, byte[] value, Lifetime lifetime) {
        throw missing();
    }

    /** Writes a key with UTF-8 text and a lifetime, like {@link #put(String, byte[], Lifetime)}. */
    default long put(String key, String text, Lifetime lifetime) {
        return put(key, UnicodeText.encode("the value", text), lifetime);
    }

    /** Like {@link #put(String, byte[], Lifetime)}. */
    default CompletableFuture<Long> putAsync(String key, byte[] value, Lifetime lifetime) {
        return CompletableFuture.failedFuture(missing());
    }

    /** Like {@link #put(String, String, Lifetime)}. */
    default CompletableFuture<Long> putAsync(String key, String text, Lifetime lifetime) {
        return putEncoded(key, text, value -> putAsync(key, value, lifetime));
    }

    private static CompletableFuture<Long> putEncoded(
            String key, String text, Function<byte[], CompletableFuture<Long>> put) {
        Optional<String> problem = UnicodeText.problem("the value", text);
        return problem.isPresent()
                ? CompletableFuture.failedFuture(
                        new InvalidRequestException("put '" + key + "' was refused: " + problem.get()))
                : put.apply(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Deletes a key.
     *
     * @return whether it had a value
     */
    boolean delete(String key);

    /** Like {@link #delete}. */
    CompletableFuture<Boolean> deleteAsync(String key);

    /**
     * Deletes all keys that begin with a text. Up to 10,000 keys are deleted in one step: other clients see all of them or none. If there are
     * more, the next steps follow, each with the request timeout.
     *
     * @param prefix empty for all keys of the cluster
     * @return the number of deleted keys
     * @throws io.balsa.raft.client.OutcomeUnknownException also if a later step fails, so that only some keys are deleted
     */
    default long deletePrefix(String prefix) {
        throw missing();
    }

    /** Like {@link #deletePrefix}. */
    default CompletableFuture<Long> deletePrefixAsync(String prefix) {
        return CompletableFuture.failedFuture(missing());
    }

    /** Writes a key if the condition holds. */
    CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue);

    /** Like {@link #compareAndSet(String, Expected, byte[])}. */
    CompletableFuture<CompareAndSetResult> compareAndSetAsync(String key, Expected expected, byte[] newValue);

    /**
     * Like {@link #compareAndSet(String, Expected, byte[])}, with a lifetime.
     *
     * @throws InvalidRequestException if the lifetime is to be kept, and the key is expected to be absent
     */
    default CompareAndSetResult compareAndSet(String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        throw missing();
    }

    /** Like {@link #compareAndSet(String, Expected, byte[], Lifetime)}. */
    default CompletableFuture<CompareAndSetResult> compareAndSetAsync(
            String key, Expected expected, byte[] newValue, Lifetime lifetime) {
        return CompletableFuture.failedFuture(missing());
    }

    private static UnsupportedOperationException missing() {
        return new UnsupportedOperationException("these key-values don't offer this");
    }
}
