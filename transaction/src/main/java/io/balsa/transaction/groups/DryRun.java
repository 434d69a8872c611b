package io.balsa.transaction.groups;

import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionResult;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks a group whether it would execute its part. It changes and locks nothing, and does not wait for locks. */
final class DryRun {
    private DryRun() {}

    /** The result of the part if a condition does not hold, or a counter would fall below its floor. Empty otherwise, and if the group can't say. */
    static CompletableFuture<Optional<TransactionResult>> objectionOf(Attempt.Part part, String groupId) {
        Map<Condition, Action> floors = new LinkedHashMap<>();
        for (Action action : part.content().actions()) {
            if (action instanceof Action.Add add && add.floor().isPresent()) {
                floors.put(new Condition.CounterAtLeast(add.counter(), minimumFor(add)), add);
            }
        }
        part.content().conditions().forEach(floors::remove);
        List<Condition> conditions = new ArrayList<>(part.content().conditions());
        conditions.addAll(floors.keySet());
        if (conditions.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Participant group = part.member().participant();
        return group.begin(groupId)
                .map(id -> group.commit(id, conditions, List.of(), List.of(), List.of()))
                .orElse(CompletableFuture.completedFuture(Optional.empty()))
                .exceptionally(failure -> Optional.empty())
                .thenApply(checked ->
                        checked.filter(result -> !result.succeeded()).map(result -> asOfPart(result, floors)));
    }

    /** The smallest value of a counter that stays at or above its floor. */
    private static long minimumFor(Action.Add add) {
        return BigInteger.valueOf(add.floor().getAsLong())
                .subtract(BigInteger.valueOf(add.delta()))
                .max(BigInteger.valueOf(Long.MIN_VALUE))
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValue();
    }

    private static TransactionResult asOfPart(TransactionResult result, Map<Condition, Action> floors) {
        Action impossible = floors.get(result.failedCondition().orElseThrow());
        return impossible == null
                ? result
                : new TransactionResult(result.revision(), Optional.empty(), Optional.of(impossible), List.of());
    }
}
