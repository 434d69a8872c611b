package io.balsa.statemachine.transaction;

import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The keys as one function sees them, with its own changes. It is made by {@link io.balsa.statemachine.session.Session#transact}, and ends with the
 * call of the function.
 *
 * <p>Not thread-safe. Each method throws an {@link IllegalStateException} after the end of the function.
 */
public interface TransactionView {
    /**
     * Reads a key.
     *
     * @return a value that this function has written has the revision 0
     * @throws IllegalStateException in a function of {@code transactAsync}, which must not block
     */
    Optional<KeyValue> get(String key);

    /** Like {@link #get}. */
    CompletableFuture<Optional<KeyValue>> getAsync(String key);

    /**
     * Reads all keys that begin with a text, sorted.
     *
     * @throws IllegalStateException in a function of {@code transactAsync}, which must not block
     */
    List<KeyValue> list(String prefix);

    /** Like {@link #list}. */
    CompletableFuture<List<KeyValue>> listAsync(String prefix);

    /** Writes a key with UTF-8 text, when the function has ended. */
    void put(String key, String text);

    /** Writes a key, when the function has ended. */
    void put(String key, byte[] value);

    /** Like {@link #put(String, byte[], Lifetime)}, with UTF-8 text. */
    default void put(String key, String text, Lifetime lifetime) {
        also(Transactions.put(key, text, lifetime));
    }

    /**
     * Writes a key with a lifetime, when the function has ended. {@link Lifetime#keep} keeps the lifetime of this
     * function's earlier write of the key, or else the stored one. If the key is absent, the transaction changes
     * nothing and fails with a {@link io.balsa.statemachine.session.NoSuchKeyException}.
     *
     * @throws io.balsa.statemachine.session.NoSuchKeyException at once, if this function has deleted the key whose
     *     lifetime it is to keep
     */
    default void put(String key, byte[] value, Lifetime lifetime) {
        also(Transactions.put(key, value, lifetime));
    }

    /** Deletes a key, when the function has ended. */
    void delete(String key);

    /**
     * Adds conditions, such as that a lock is held. If one does not hold at the end, nothing is changed, and the function is not tried again.
     */
    void require(Condition... conditions);

    /** Adds changes of other things than keys, such as of a counter. */
    void also(Action... actions);
}
