package io.balsa.transaction.groups;

import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Conditions and actions in several groups: all of the actions are executed, or none. {@link GroupTransactions#transaction} makes it.
 *
 * <p>One of the groups may have conditions and actions of all kinds. The others have only those on keys and counters, and name nothing that ends
 * with a session. Not thread-safe.
 */
public final class GroupTransaction {
    private final GroupTransactions groups;
    private final Map<String, Content> contents = new LinkedHashMap<>();

    /** What the transaction checks and does in one group. */
    record Content(List<Condition> conditions, List<Action> actions) {
        private Content() {
            this(new ArrayList<>(), new ArrayList<>());
        }

        private Content copy() {
            return new Content(List.copyOf(conditions), List.copyOf(actions));
        }
    }

    GroupTransaction(GroupTransactions groups) {
        this.groups = groups;
    }

    /**
     * Adds conditions in one group. All conditions of the transaction must hold at the same time.
     *
     * @throws IllegalArgumentException if there is no such group
     */
    public GroupTransaction when(String group, Condition... conditions) {
        in(group).conditions().addAll(List.of(conditions));
        return this;
    }

    /**
     * Adds actions in one group.
     *
     * @throws IllegalArgumentException if there is no such group
     */
    public GroupTransaction then(String group, Action... actions) {
        in(group).actions().addAll(List.of(actions));
        return this;
    }

    /** The group that decides executes all of its actions at once. The others read first, and make their changes later. */
    private static void requireReadsBeforeChanges(List<Action> actions) {
        Set<Object> changed = new HashSet<>();
        for (Action action : actions) {
            if (action instanceof Action.Put put) {
                changed.add(put.key());
            } else if (action instanceof Action.Delete delete) {
                changed.add(delete.key());
            } else if (action instanceof Action.Add add) {
                changed.add(add.counter());
            } else if (action instanceof Action.SetCounter set) {
                changed.add(set.counter());
            } else if ((action instanceof Action.Get key && changed.contains(key.key()))
                    || (action instanceof Action.GetCounter counter && changed.contains(counter.counter()))) {
                throw new IllegalArgumentException(
                        "a transaction over several groups can't read what it has changed: move the get before the change");
            }
        }
    }

    private Content in(String group) {
        groups.requireGroup(group);
        return contents.computeIfAbsent(group, name -> new Content());
    }

    /**
     * Executes the transaction, once. If another transaction holds what it names, it tries again after growing pauses, up to the longest request
     * timeout of the sessions.
     *
     * @throws io.balsa.statemachine.transaction.TransactionConflictException if others held what it names until the timeout. Nothing was changed
     * @throws io.balsa.raft.client.NotAppliedException if nothing was changed for another reason
     * @throws io.balsa.raft.client.OutcomeUnknownException if it is unknown whether the transaction was committed. It is so in all groups or in
     *     none, and nothing stays locked
     * @throws IllegalArgumentException if several groups have conditions or actions that only one may have, or if it reads what it has changed
     */
    public GroupTransactionResult commit() {
        return groups.await(commitAsync());
    }

    /** Like {@link #commit}, without blocking. The future completes on a thread of one of the sessions. */
    public CompletableFuture<GroupTransactionResult> commitAsync() {
        return commitAsync(true);
    }

    /** Like {@link #commit}, for a caller that does not care which groups object. That saves a log entry. */
    boolean tryCommit() {
        return groups.await(commitAsync(false)).isCommitted();
    }

    private CompletableFuture<GroupTransactionResult> commitAsync(boolean reportsAllGroups) {
        Map<String, Content> present = new LinkedHashMap<>();
        contents.forEach((group, content) -> {
            requireReadsBeforeChanges(content.actions());
            present.put(group, content.copy());
        });
        return groups.commit(present, reportsAllGroups);
    }
}
