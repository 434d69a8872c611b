package io.balsa.transaction.groups;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.statemachine.transaction.TransactionClient;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import io.balsa.statemachine.transaction.UnfinishedTransactions.Unfinished;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finishes transactions over several groups that their clients have left behind. It asks the group that decides, and then executes or drops the parts
 * in the others.
 *
 * <p>Each {@link GroupTransactions} has one. A server or another program without transactions of its own can {@link #start} one. Any number of them may
 * look after the same groups: the first answer of the deciding group counts for all. Thread-safe.
 */
// What has failed is found again at the next look.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Finisher implements AutoCloseable {
    /** A part that is prepared for this time is overdue. So its client is dead, or so slow that it must try again. */
    static final int OVERDUE_SECONDS = 5;

    private static final Log LOG = Log.of(Finisher.class);
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(OVERDUE_SECONDS);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<Member> members;
    private final Timer timer;
    private final BooleanSupplier isWanted;
    private final Map<String, Throwable> unreachable = new ConcurrentSkipListMap<>();
    private final Map<String, DenialWarning> denials = new ConcurrentSkipListMap<>();

    // Used by one look at a time.
    private final Map<Member, CompletableFuture<Optional<UnfinishedTransactions>>> listsInFlight =
            new LinkedHashMap<>();
    private volatile boolean isClosed;

    Finisher(List<Member> members, Timer timer, BooleanSupplier isWanted) {
        this.members = members;
        this.timer = timer;
        this.isWanted = isWanted;
    }

    /**
     * Starts to look after some groups.
     *
     * @param groups a session or another client of each group, by any name. The caller closes them after this object
     * @param isWanted asked before each look, such as whether this server leads. It must not block
     */
    public static Finisher start(Map<String, ? extends TransactionClient> groups, BooleanSupplier isWanted) {
        List<Member> members = new ArrayList<>();
        groups.forEach((name, client) -> members.add(new Member(name, client.participant())));
        Finisher finisher = new Finisher(members, new ThreadTimer("balsa-transaction-finisher"), isWanted);
        finisher.start();
        return finisher;
    }

    void start() {
        timer.schedule(LOOK_NANOS, () -> {
            if (isClosed) {
                return;
            }
            // Also a look that can't begin is followed by another one.
            Futures.begin(() -> isWanted.getAsBoolean() ? look() : skip()).whenComplete((finished, failure) -> start());
        });
    }

    /**
     * Finishes everything now that the groups have left, also transactions whose clients are still at work. Those clients try again.
     *
     * @return how many parts it has finished
     */
    public CompletableFuture<Integer> finishNow() {
        Map<Member, CompletableFuture<Optional<UnfinishedTransactions>>> lists = new LinkedHashMap<>();
        members.forEach(member -> lists.put(member, listOf(member)));
        return allOf(lists).thenCompose(answered -> finish(takeAnswered(lists), 0));
    }

    private CompletableFuture<Integer> skip() {
        unreachable.clear();
        return CompletableFuture.completedFuture(0);
    }

    /** Finishes what is overdue. A group that is slow or down does not hold up the others: its list counts at the look at which it is there. */
    private CompletableFuture<Integer> look() {
        members.forEach(member -> listsInFlight.computeIfAbsent(member, this::listOf));
        CompletableFuture<Void> answered = allOf(listsInFlight);
        Runnable cancel = timer.schedule(LOOK_NANOS, () -> answered.complete(null));
        return answered.thenCompose(some -> {
            cancel.run();
            return finish(takeAnswered(listsInFlight), OVERDUE_NANOS);
        });
    }

    /** Empty if the group can't be reached. */
    private CompletableFuture<Optional<UnfinishedTransactions>> listOf(Member member) {
        return member.participant().unfinished().handle((list, failure) -> {
            unreachable.compute(member.name(), (name, before) -> Futures.unwrap(failure));
            denials.computeIfAbsent(member.name(), name -> new DenialWarning(LOG))
                    .note("abandoned transactions of group '" + member.name() + "' can't be finished", failure);
            return Optional.ofNullable(list);
        });
    }

    /** Completes "node n1 …" while a group can't be reached. */
    Optional<String> failure() {
        // The own cluster has no name, and findings of its own.
        return unreachable.entrySet().stream()
                .filter(group -> !isClosed && !group.getKey().isEmpty())
                .findFirst()
                .map(group -> "can't finish abandoned transactions with cluster '" + group.getKey() + "': "
                        + group.getValue() + "; check that cluster, and transactions.clusters");
    }

    private static CompletableFuture<Void> allOf(Map<Member, ? extends CompletableFuture<?>> lists) {
        return CompletableFuture.allOf(lists.values().toArray(CompletableFuture<?>[]::new));
    }

    private Map<Member, UnfinishedTransactions> takeAnswered(
            Map<Member, CompletableFuture<Optional<UnfinishedTransactions>>> lists) {
        Map<Member, UnfinishedTransactions> answered = new LinkedHashMap<>();
        for (Member member : members) {
            if (lists.get(member).isDone()) {
                lists.remove(member).join().ifPresent(list -> answered.put(member, list));
            }
        }
        return answered;
    }

    /** @param age in nanoseconds; younger transactions are left to their clients */
    private CompletableFuture<Integer> finish(Map<Member, UnfinishedTransactions> lists, long age) {
        List<CompletableFuture<Boolean>> finishing = new ArrayList<>();
        lists.forEach((member, list) -> {
            for (Unfinished prepared : list.prepared()) {
                if (isOverdue(prepared, age)) {
                    finishing.add(finishPart(member, list.group(), prepared.id(), lists));
                }
            }
            for (Unfinished committed : list.committed()) {
                if (isOverdue(committed, age)) {
                    finishing.add(finishAll(member, committed, lists));
                }
            }
            member.forgetRest();
        });
        CompletableFuture<Integer> count = CompletableFuture.completedFuture(0);
        for (CompletableFuture<Boolean> each : finishing) {
            count = count.thenCombine(
                    each.exceptionally(Finisher::failed), (sum, isFinished) -> isFinished ? sum + 1 : sum);
        }
        return count;
    }

    private static boolean isOverdue(Unfinished listed, long age) {
        return listed.age().map(Durations::toNanos).orElse(0L) >= age;
    }

    private static boolean failed(Throwable failure) {
        // Another user's transaction, or a group that can't be reached now.
        LOG.debug("a transaction over several groups was not finished", failure);
        return false;
    }

    /** Finishes or undoes a prepared part, as its primary says. */
    private CompletableFuture<Boolean> finishPart(
            Member member, String group, TransactionId id, Map<Member, UnfinishedTransactions> lists) {
        Optional<Member> primary = lists.entrySet().stream()
                .filter(entry -> entry.getValue().group().equals(id.group()) || hasCommitted(entry.getValue(), id))
                .map(Map.Entry::getKey)
                .findFirst();
        if (primary.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return primary.get().participant().settle(id).thenCompose(isCommitted -> member.participant()
                .finish(group, id, isCommitted)
                .thenApply(revision -> {
                    if (revision > 0) {
                        LOG.info(
                                "{} transaction {} in group '{}', which its client has left behind",
                                isCommitted ? "finished" : "undid",
                                id,
                                member.name());
                    }
                    return revision > 0;
                }));
    }

    /** A group that has begun anew with the state of the primary also knows what was committed. */
    private static boolean hasCommitted(UnfinishedTransactions list, TransactionId id) {
        return list.committed().stream().anyMatch(committed -> committed.id().equals(id));
    }

    /** Makes sure that all parts of a committed transaction are finished, and lets its primary forget it. */
    private CompletableFuture<Boolean> finishAll(
            Member primary, Unfinished committed, Map<Member, UnfinishedTransactions> lists) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (String participant : committed.participants()) {
            Optional<Member> member = lists.entrySet().stream()
                    .filter(entry -> entry.getValue().group().equals(participant))
                    .map(Map.Entry::getKey)
                    .findFirst();
            if (member.isEmpty()) {
                // Its part may still need the decision.
                return CompletableFuture.completedFuture(false);
            }
            all = all.thenCombine(
                    member.get().participant().finish(participant, committed.id(), true), (before, revision) -> true);
        }
        return all.thenCompose(finished -> primary.participant().forget(List.of(committed.id())))
                .thenApply(forgotten -> false);
    }

    /** Ends the search. Closing twice does nothing. */
    @Override
    public void close() {
        isClosed = true;
        members.forEach(Member::forgetRest);
        timer.close();
    }
}
