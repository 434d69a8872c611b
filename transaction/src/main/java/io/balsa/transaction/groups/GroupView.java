package io.balsa.transaction.groups;

import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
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

    /** Writes a key with UTF-8 text and a lifetime, when the function has ended. */
    public void put(String group, String key, String text, Lifetime lifetime) {
        written.put(name(group, key), Transactions.put(key, text, lifetime));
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
