package io.balsa.statemachine.transaction;

import io.balsa.statemachine.session.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One group in transactions over several groups, step by step. For the module {@code io.balsa.transaction}, whose package {@code groups} has the
 * protocol and the API for applications.
 *
 * <p>The futures fail as those of a {@link io.balsa.statemachine.session.Session} do, and with a {@link LockedException} or an {@link
 * OtherGroupException}. Thread-safe.
 */
public interface Participant {
    /**
     * A linearizable read of a key, which was like this from one revision through another.
     *
     * @param sinceRevision that of the value. For an absent key a revision at or after its deletion
     * @param revision the state that the read shows
     */
    record Observation(Optional<KeyValue> value, long sinceRevision, long revision) {}

    /** Reads a key. */
    default CompletableFuture<Observation> observe(String key) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this participant can't read keys"));
    }

    /** The id of the group, which another client also gets. A group that begins with the state of another one has its own. */
    CompletableFuture<String> identify();

    /**
     * Begins a transaction that this group, the primary, will decide. Only the present session can commit it.
     *
     * @param group the id of this group
     * @return empty while no session is open
     */
    Optional<TransactionId> begin(String group);

    /**
     * Checks the conditions, and keeps the actions until {@link #finish}. Meanwhile others can't write what they name.
     *
     * @param group the id of this group
     * @param actions only on keys and counters
     * @return has the values that were read. If it has not succeeded, nothing is kept
     */
    CompletableFuture<TransactionResult> prepare(
            String group, TransactionId id, List<Condition> conditions, List<Action> actions);

    /**
     * Executes the part of this group, the primary, and so commits the whole transaction.
     *
     * @param participants the ids of all groups that have prepared a part
     * @param finished the numbers of earlier transactions of this session whose parts are all finished
     * @return has not succeeded if a condition does not hold; empty if the transaction was undone before
     */
    CompletableFuture<Optional<TransactionResult>> commit(
            TransactionId id,
            List<Condition> conditions,
            List<Action> actions,
            List<String> participants,
            List<Long> finished);

    /**
     * Executes the actions of a prepared part, or drops them.
     *
     * @param group the id of this group
     * @return the log index at which that was done, which is the revision of what the part has written; 0 if the part is not prepared any more
     */
    CompletableFuture<Long> finish(String group, TransactionId id, boolean commit);

    /** Whether this group, the primary, has committed a transaction. If it has not, it never will. */
    CompletableFuture<Boolean> settle(TransactionId id);

    /** Lets this group, the primary, forget that it has committed transactions. All of their parts must be finished. */
    CompletableFuture<Void> forget(List<TransactionId> ids);

    /** What one server of this group has of transactions that are not finished. It may be a little old. */
    CompletableFuture<UnfinishedTransactions> unfinished();
}
