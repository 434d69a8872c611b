package io.balsa.transaction.groups;

import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.UnicodeText;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Transactions;
import io.balsa.transaction.groups.ReadSet.Name;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The keys of several groups as a function of {@link GroupTransactions#transact} sees them, with its own changes. It ends with the call of the
 * function. Not thread-safe.
 */
public final class GroupView {
    private final GroupTransactions groups;
    private final ReadSet reads;
    private final Map<Name, Action> written = new LinkedHashMap<>();

    private boolean hasEnded;

    GroupView(GroupTransactions groups, ReadSet reads) {
        this.groups = groups;
        this.reads = reads;
    }

    /**
     * Reads a key. What this function has written has the revision 0.
     *
     * @throws io.balsa.statemachine.transaction.TransactionConflictException if the value does not fit those read before. The function is then called
     *     again, even if it catches the exception
     */
    public Optional<KeyValue> get(String group, String key) {
        Name name = name(group, key);
        Action own = written.get(name);
        if (own == null) {
            return reads.get(name);
        }
        return own instanceof Action.Put put
                ? Optional.of(new KeyValue(key, put.value(), 0, 0, 0, 0, Optional.empty()))
                : Optional.empty();
    }

    /** Writes a key with UTF-8 text, when the function has ended. */
    public void put(String group, String key, String text) {
        written.put(name(group, key), Transactions.put(key, text));
    }

    /** Writes a key, when the function has ended. */
    public void put(String group, String key, byte[] value) {
        written.put(name(group, key), Transactions.put(key, value.clone()));
    }

    /** Like {@link #put(String, String, byte[], Lifetime)}, with UTF-8 text. */
    public void put(String group, String key, String text, Lifetime lifetime) {
        put(group, key, UnicodeText.encode("the value", text), lifetime);
    }

    /**
     * Writes a key with a lifetime, when the function has ended. {@link Lifetime#keep} reads the key like {@link #get},
     * and keeps the lifetime of this function's earlier write of it, or else the stored one.
     *
     * @throws NoSuchKeyException if the lifetime is to be kept, and the key is absent
     */
    public void put(String group, String key, byte[] value, Lifetime lifetime) {
        Name name = name(group, key);
        Optional<Lifetime> sent = Optional.of(lifetime);
        if (lifetime.equals(Lifetime.keep())) {
            // Without the read, the commit could not tell an absent key from a conflict, and would be retried.
            if (get(group, key).isEmpty()) {
                throw new NoSuchKeyException(key);
            }
            if (written.get(name) instanceof Action.Put replaced) {
                sent = replaced.lifetime();
            }
        }
        written.put(name, new Action.Put(key, value.clone(), sent));
    }

    /** Deletes a key, when the function has ended. */
    public void delete(String group, String key) {
        written.put(name(group, key), Transactions.delete(key));
    }

    private Name name(String group, String key) {
        if (hasEnded) {
            throw new IllegalStateException("the function of this view has ended");
        }
        groups.requireGroup(group);
        return new Name(group, key);
    }

    /** From now on the function can't use it. */
    void end() {
        hasEnded = true;
    }

    /** Makes the changes of the function. Returns false if it must be called again. */
    boolean commit() {
        if (written.isEmpty() || reads.isOutdated()) {
            return !reads.isOutdated();
        }
        GroupTransaction transaction = reads.asConditions();
        written.forEach((name, change) -> transaction.then(name.group(), change));
        return transaction.tryCommit();
    }
}
