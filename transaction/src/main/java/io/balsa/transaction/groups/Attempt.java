package io.balsa.transaction.groups;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.transaction.LockedException;
import io.balsa.statemachine.transaction.OtherGroupException;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.TransactionResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * One try of a transaction: the other groups prepare their parts, the primary decides by executing its own, and the others finish. The package
 * describes the steps, and what follows if this process dies after one of them.
 *
 * <p>It never waits for a name while it holds others. If it meets the lock of another transaction, it undoes its parts, and ends without a result.
 */
final class Attempt {
    /** What the transaction does in one group. */
    record Part(Member member, GroupTransaction.Content content) {}

    /**
     * What all attempts of a transaction share.
     *
     * @param decider the group that must be the primary; empty if any may be
     * @param reportsAllGroups whether a transaction that is not committed must name each group that objects, and not just one
     */
    record Plan(List<Part> parts, Optional<String> decider, boolean reportsAllGroups) {}

    /** How an attempt has ended. */
    sealed interface Outcome {}

    record Decided(GroupTransactionResult result) implements Outcome {}

    /** The transaction was undone, and the next attempt may succeed. */
    record Undone(String reason) implements Outcome {}

    /** The transaction was undone because this group can't prepare its part. As the primary it need not. */
    record MustDecide(String group) implements Outcome {}

    private static final Undone OVERDUE = new Undone("it took so long that another client has undone it");

    private final TransactionId id;
    private final Part primary;
    private final List<Part> others;
    private final Plan plan;

    /** All steps use the IDs that the groups had when the attempt began. */
    private final Map<Member, String> groupIds;

    Attempt(TransactionId id, Member decider, Plan plan, Map<Member, String> groupIds) {
        this.id = id;
        this.plan = plan;
        this.groupIds = groupIds;
        primary = plan.parts().stream()
                .filter(part -> part.member().equals(decider))
                .findFirst()
                .orElseThrow();
        others = plan.parts().stream().filter(part -> !part.equals(primary)).toList();
    }

    private String groupIdOf(Part part) {
        return groupIds.get(part.member());
    }

    CompletableFuture<Outcome> run() {
        Map<Part, CompletableFuture<TransactionResult>> prepared = new LinkedHashMap<>();
        for (Part part : others) {
            prepared.put(
                    part,
                    part.member()
                            .participant()
                            .prepare(
                                    groupIdOf(part),
                                    id,
                                    part.content().conditions(),
                                    part.content().actions()));
        }
        return whenAllAreDone(prepared.values()).thenCompose(done -> prepared(prepared));
    }

    private CompletableFuture<Outcome> prepared(Map<Part, CompletableFuture<TransactionResult>> prepared) {
        Map<Part, TransactionResult> results = new HashMap<>();
        Map<String, TransactionResult> unsuccessful = new HashMap<>();
        Map<Part, Throwable> failures = new LinkedHashMap<>();
        List<Part> mayBeHeld = new ArrayList<>();
        prepared.forEach((part, future) -> {
            Throwable failure = failureOf(future);
            if (failure != null) {
                failures.put(part, failure);
                noteGroup(part, failure);
                if (!(failure instanceof NotAppliedException)) {
                    mayBeHeld.add(part);
                }
            } else if (future.join().succeeded()) {
                results.put(part, future.join());
                mayBeHeld.add(part);
            } else {
                unsuccessful.put(part.member().name(), future.join());
            }
        });
        if (results.size() == others.size()) {
            return decide(results);
        }
        return undo(mayBeHeld).thenCompose(undone -> notPrepared(unsuccessful, failures));
    }

    /** The outcome must not depend on which group is the primary. So the groups that have not checked their conditions do it now. */
    private CompletableFuture<Outcome> notPrepared(
            Map<String, TransactionResult> unsuccessful, Map<Part, Throwable> failures) {
        List<Part> unchecked = new ArrayList<>(
                others.stream().filter(part -> isUnstable(failures.get(part))).toList());
        Optional<Throwable> permanent = failures.values().stream()
                .filter(failure -> !isPassing(failure))
                .findFirst();
        if (unsuccessful.isEmpty() && permanent.isEmpty()) {
            return CompletableFuture.completedFuture(
                    undone(failures.values().iterator().next()));
        }
        if (!unsuccessful.isEmpty() && !plan.reportsAllGroups()) {
            return CompletableFuture.completedFuture(rejectedBy(unsuccessful));
        }
        if (unsuccessful.isEmpty() && !unchecked.isEmpty() && plan.decider().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new MustDecide(unchecked.get(0).member().name()));
        }
        unchecked.add(primary);
        Map<String, CompletableFuture<Optional<TransactionResult>>> checks = new LinkedHashMap<>();
        unchecked.forEach(part -> checks.put(part.member().name(), DryRun.objectionOf(part, groupIdOf(part))));
        return whenAllAreDone(checks.values()).thenApply(done -> {
            checks.forEach((group, check) -> check.join().ifPresent(result -> unsuccessful.put(group, result)));
            if (unsuccessful.isEmpty()) {
                throw notCommitted(permanent.orElseThrow());
            }
            return rejectedBy(unsuccessful);
        });
    }

    private static Outcome rejectedBy(Map<String, TransactionResult> groups) {
        return new Decided(new GroupTransactionResult(false, groups));
    }

    private static Outcome undone(Throwable failure) {
        return new Undone(failure.getMessage());
    }

    private CompletableFuture<Outcome> decide(Map<Part, TransactionResult> results) {
        return andThen(
                primary.member()
                        .participant()
                        .commit(
                                id,
                                primary.content().conditions(),
                                primary.content().actions(),
                                others.stream().map(this::groupIdOf).toList(),
                                primary.member().finishedOf(id.session())),
                (result, failure) -> {
                    if (failure == null && result.isPresent() && result.get().succeeded()) {
                        return finish(results, result);
                    }
                    if (failure == null) {
                        return undo(others).thenApply(undone -> result.map(unsuccessful ->
                                        rejectedBy(Map.of(primary.member().name(), unsuccessful)))
                                .orElse(OVERDUE));
                    }
                    noteGroup(primary, failure);
                    if (!(failure instanceof NotAppliedException)) {
                        return ask(results, failure);
                    }
                    return undo(others).thenApply(undone -> {
                        if (isPassing(failure)) {
                            return undone(failure);
                        }
                        throw notCommitted(failure);
                    });
                });
    }

    /** Asks the primary whether it has committed the transaction, after its answer was lost. If it has not, it never will. */
    private CompletableFuture<Outcome> ask(Map<Part, TransactionResult> results, Throwable doubt) {
        return andThen(primary.member().participant().settle(id), (isCommitted, failure) -> {
            if (failure != null) {
                throw unknown(doubt);
            }
            if (isCommitted) {
                return finish(results, Optional.empty());
            }
            return undo(others).thenApply(anyWasHeld -> {
                // If no part was held, others may have finished the transaction, and the primary may have forgotten
                // that it was committed.
                if (!anyWasHeld) {
                    throw unknown(doubt);
                }
                return undone(doubt);
            });
        });
    }

    /**
     * Executes the prepared parts of the committed transaction. If a group does not answer, {@link Finisher} does it later; until then, the part keeps
     * its locks.
     */
    private CompletableFuture<Outcome> finish(
            Map<Part, TransactionResult> prepared, Optional<TransactionResult> decided) {
        Map<Part, CompletableFuture<Long>> finishing = finishing(others, true);
        return whenAllAreDone(finishing.values()).thenApply(done -> {
            Map<String, TransactionResult> results = new HashMap<>();
            decided.ifPresent(result -> results.put(primary.member().name(), result));
            boolean areAllFinished = true;
            for (Part part : others) {
                CompletableFuture<Long> revision = finishing.get(part);
                Throwable failure = failureOf(revision);
                areAllFinished &= failure == null;
                noteGroup(part, failure);
                TransactionResult result = prepared.get(part);
                results.put(
                        part.member().name(),
                        new TransactionResult(
                                failure == null ? revision.join() : 0,
                                result.failedCondition(),
                                result.failedAction(),
                                result.results()));
            }
            if (areAllFinished && !others.isEmpty()) {
                primary.member().finished(id);
            }
            return new Decided(new GroupTransactionResult(true, results));
        });
    }

    /** Drops prepared parts, and tells whether one was still prepared. If a group does not answer, {@link Finisher} does it later. */
    private CompletableFuture<Boolean> undo(List<Part> parts) {
        Map<Part, CompletableFuture<Long>> finishing = finishing(parts, false);
        return whenAllAreDone(finishing.values()).thenApply(done -> finishing.values().stream()
                .anyMatch(revision -> !revision.isCompletedExceptionally() && revision.join() > 0));
    }

    private Map<Part, CompletableFuture<Long>> finishing(List<Part> parts, boolean commit) {
        Map<Part, CompletableFuture<Long>> finishing = new LinkedHashMap<>();
        for (Part part : parts) {
            finishing.put(part, part.member().participant().finish(groupIdOf(part), id, commit));
        }
        return finishing;
    }

    // ---- failures --------------------------------------------------------------------------------------------------

    private static void noteGroup(Part part, Throwable failure) {
        if (failure instanceof OtherGroupException) {
            part.member().forgetId();
        }
    }

    /** Whether the next try may succeed. */
    private static boolean isPassing(Throwable failure) {
        return failure instanceof LockedException || failure instanceof OtherGroupException;
    }

    private static boolean isUnstable(Throwable failure) {
        return FailureCode.EXPIRING_VALUE.isOf(failure);
    }

    /** The failure of a transaction that is certainly undone, also if the outcome of one of its steps is not known. */
    static RuntimeException notCommitted(Throwable failure) {
        if (failure instanceof NotAppliedException notApplied) {
            return notApplied;
        }
        NotAppliedException undone =
                new NotAppliedException("the transaction was not committed: " + failure.getMessage());
        undone.initCause(failure);
        return undone;
    }

    private static RuntimeException unknown(Throwable doubt) {
        OutcomeUnknownException unknown = new OutcomeUnknownException(
                "the transaction was committed in all groups or in none; read the state to find out: "
                        + doubt.getMessage());
        unknown.initCause(doubt);
        return unknown;
    }

    private static Throwable failureOf(CompletableFuture<?> done) {
        return done.handle((value, failure) -> Futures.unwrap(failure)).join();
    }

    private static CompletableFuture<Void> whenAllAreDone(Iterable<? extends CompletableFuture<?>> futures) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (CompletableFuture<?> future : futures) {
            all = all.thenCombine(future.handle((value, failure) -> null), (before, now) -> null);
        }
        return all;
    }

    // The inner future is the outer one's result, and is not ignored.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static <T, R> CompletableFuture<R> andThen(
            CompletableFuture<T> future, BiFunction<T, Throwable, CompletableFuture<R>> next) {
        return future.handle((value, failure) -> next.apply(value, Futures.unwrap(failure)))
                .thenCompose(following -> following);
    }
}
