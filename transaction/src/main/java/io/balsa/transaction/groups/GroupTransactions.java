package io.balsa.transaction.groups;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionConflictException;
import io.balsa.transaction.internal.groups.GroupTransactionsAccess;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Transactions over several groups: coordination clusters of their own, or groups of one process. They are committed in all groups or in none, and
 * are strictly serializable together with all other commands and linearizable reads.
 *
 * <pre>{@code
 * try (GroupTransactions groups = GroupTransactions.over(Map.of("eu", session, "us", other))) {
 *     groups.transaction()
 *             .when("eu", key("account/7").hasRevision(17))
 *             .then("eu", put("account/7", "60"))
 *             .then("us", put("account/8", "40"))
 *             .commit();
 * }
 * }</pre>
 *
 * <p>If a client dies in the middle of a transaction, another one with the same groups finishes or undoes it after about {@value
 * Finisher#OVERDUE_SECONDS} s. Until then, others can't write its keys. Servers do the same if their configuration names the other clusters.
 *
 * <p>The names of the groups are the application's own. Thread-safe.
 *
 * <p>A {@code get} can't follow a change of the same name. Keys with a TTL do not expire while locked. In groups of one
 * process, and in clusters with members of an earlier version, only one participant may name existing keys with a TTL.
 *
 * <p>All members of all clusters need a version with transactions. Older clients that hit a locked key report an unknown
 * outcome.
 *
 * <p>A list or count waits until no key in its range is about to change, and may throw {@code LockedException} under constant
 * writes. Read with {@code LOCAL} then, or {@code get} the keys in a cross-cluster transaction.
 */
public final class GroupTransactions implements AutoCloseable {
    private static final Backoff BACKOFF = Backoff.ofMillis(2, 500);

    /** A try may take three requests after the last pause: one to prepare, one to decide, and one to finish or to ask. */
    private static final int REQUESTS_OF_A_TRY = 4;

    static {
        GroupTransactionsAccess.install(GroupTransactions::over);
    }

    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Timer timer;
    private final RandomGenerator random;
    private final Duration timeout;
    private final Finisher finisher;
    /** Between two tries. */
    private final Set<Pause> pauses = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /** @param random used by one thread at a time */
    GroupTransactions(Map<String, Session> sessions, Timer timer, RandomGenerator random) {
        if (sessions.isEmpty()) {
            throw new IllegalArgumentException("transactions need at least one group");
        }
        this.timer = timer;
        this.random = random;
        sessions.forEach((name, session) -> members.put(name, new Member(name, session.participant())));
        timeout = sessions.values().stream()
                .map(session -> session.options().requestTimeout())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        finisher = new Finisher(List.copyOf(members.values()), timer, () -> true);
    }

    /**
     * Begins to work with some groups. From then on, it also finishes what other clients have left behind there.
     *
     * @param groups a session at each group, by the name that the application has for it. The caller closes them after this object
     */
    public static GroupTransactions over(Map<String, Session> groups) {
        return over(
                groups,
                new ThreadTimer("balsa-group-transactions"),
                new SplittableRandom(new SecureRandom().nextLong()));
    }

    private static GroupTransactions over(Map<String, Session> groups, Timer timer, RandomGenerator random) {
        GroupTransactions transactions = new GroupTransactions(groups, timer, random);
        transactions.finisher.start();
        return transactions;
    }

    /** Begins a transaction. */
    public GroupTransaction transaction() {
        return new GroupTransaction(this);
    }

    /**
     * Calls a function that reads and writes keys in several groups, and then makes all of its changes at once, if others have not changed what it has read.
     * Otherwise it calls the function again, after growing pauses, up to the longest request timeout of the sessions.
     *
     * <p>So the function may run several times, and should change nothing but by its view. All its reads show one state of all groups: a read that
     * can't ends the call with an exception, and the function is called again. A function that only reads writes no log entry.
     *
     * @return the result of the last call of the function
     * @throws TransactionConflictException if others have changed what it had read each time
     * @throws io.balsa.raft.client.RequestException as {@link GroupTransaction#commit}
     */
    public <T> T transact(Function<GroupView, T> function) {
        long deadline = deadline();
        for (int tries = 0; ; tries++) {
            ReadSet reads = new ReadSet(this);
            GroupView view = new GroupView(this, reads);
            T result;
            try {
                result = function.apply(view);
            } catch (Throwable failure) {
                view.end();
                // The failure may be due to a state that never existed.
                if (!reads.isOutdated()) {
                    throw failure;
                }
                backOff(tries, deadline);
                continue;
            }
            view.end();
            if (view.commit()) {
                return result;
            }
            backOff(tries, deadline);
        }
    }

    private void backOff(int tries, long deadline) {
        try {
            await(beforeRetry(tries, deadline, "others have changed what it had read"));
        } catch (OutcomeUnknownException interrupted) {
            NotAppliedException failure =
                    new NotAppliedException("the transaction was not committed: the calling thread was interrupted");
            failure.initCause(interrupted.getCause());
            throw failure;
        }
    }

    Participant participant(String group) {
        return members.get(group).participant();
    }

    void requireGroup(String group) {
        if (!members.containsKey(group)) {
            throw new IllegalArgumentException("there is no group '" + group + "' among " + members.keySet());
        }
    }

    // ---- tries -----------------------------------------------------------------------------------------------------

    CompletableFuture<GroupTransactionResult> commit(
            Map<String, GroupTransaction.Content> contents, boolean reportsAllGroups) {
        if (contents.isEmpty()) {
            return CompletableFuture.completedFuture(new GroupTransactionResult(true, Map.of()));
        }
        Optional<String> decider = onlyGroupWithAllKinds(contents);
        List<Attempt.Part> parts = new ArrayList<>();
        contents.forEach((group, content) -> parts.add(new Attempt.Part(members.get(group), content)));
        return tryFrom(0, new Attempt.Plan(parts, decider, reportsAllGroups), deadline());
    }

    /** The group with conditions or actions that can't be prepared; it must be the primary. */
    private static Optional<String> onlyGroupWithAllKinds(Map<String, GroupTransaction.Content> contents) {
        List<String> groups = contents.entrySet().stream()
                .filter(entry -> !canBePrepared(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (groups.size() > 1) {
            throw new IllegalArgumentException(
                    "groups " + groups
                            + " have conditions or actions on other things than single keys and counters; only one group of a transaction may have them");
        }
        return groups.stream().findFirst();
    }

    private static boolean canBePrepared(GroupTransaction.Content content) {
        return content.conditions().stream()
                        .allMatch(condition -> condition instanceof Condition.KeyExists
                                || condition instanceof Condition.KeyHasRevision
                                || condition instanceof Condition.KeyHasVersion
                                || condition instanceof Condition.KeyHasValue
                                || condition instanceof Condition.CounterIs
                                || condition instanceof Condition.CounterAtLeast)
                && content.actions().stream()
                        .allMatch(action -> (action instanceof Action.Put put
                                        && !put.lifetime().equals(Optional.of(Lifetime.session())))
                                || action instanceof Action.Delete
                                || action instanceof Action.Get
                                || action instanceof Action.GetCounter
                                || action instanceof Action.Add
                                || action instanceof Action.SetCounter);
    }

    private CompletableFuture<GroupTransactionResult> tryFrom(int tries, Attempt.Plan plan, long deadline) {
        return tryOnce(plan).thenCompose(outcome -> {
            if (outcome instanceof Attempt.Decided decided) {
                return CompletableFuture.completedFuture(decided.result());
            }
            if (outcome instanceof Attempt.MustDecide decider) {
                return tryFrom(
                        tries,
                        new Attempt.Plan(plan.parts(), Optional.of(decider.group()), plan.reportsAllGroups()),
                        deadline);
            }
            return beforeRetry(tries, deadline, ((Attempt.Undone) outcome).reason())
                    .thenCompose(over -> tryFrom(tries + 1, plan, deadline));
        });
    }

    private CompletableFuture<Attempt.Outcome> tryOnce(Attempt.Plan plan) {
        Map<Member, String> groupIds = new ConcurrentHashMap<>();
        CompletableFuture<?> identified = CompletableFuture.completedFuture(null);
        for (Attempt.Part part : plan.parts()) {
            identified =
                    identified.thenCombine(part.member().identify(), (before, id) -> groupIds.put(part.member(), id));
        }
        return identified
                .exceptionally(failure -> {
                    // Whatever became of the request for an id, the transaction has not begun.
                    throw Attempt.notCommitted(Futures.unwrap(failure));
                })
                .thenCompose(known -> {
                    // All clients choose the same group, so that two transactions meet where they prepare, and not
                    // where they
                    // decide.
                    Member primary = plan.decider().map(members::get).orElseGet(() -> plan.parts().stream()
                            .map(Attempt.Part::member)
                            .min(Comparator.comparing(groupIds::get))
                            .orElseThrow());
                    return primary.participant()
                            .begin(groupIds.get(primary))
                            .map(id -> new Attempt(id, primary, plan, groupIds).run())
                            .orElseGet(() -> CompletableFuture.completedFuture(
                                    new Attempt.Undone("no session is open in group '" + primary.name() + "'")));
                });
    }

    /**
     * Completes after a random delay, so that two transactions don't meet again and again.
     *
     * @param obstacle why the last attempt failed
     * @throws TransactionConflictException if there is no time for another attempt
     */
    private CompletableFuture<Void> beforeRetry(int tries, long deadline, String obstacle) {
        long delay;
        synchronized (random) {
            delay = BACKOFF.jitteredNanos(tries, random);
        }
        if (timer.nanoTime() + delay - deadline > 0) {
            throw new TransactionConflictException("the transaction was not committed within " + Durations.text(timeout)
                    + ", in " + (tries + 1) + " attempts; the last one failed because " + obstacle);
        }
        return after(delay);
    }

    // The failure of the pause reaches the transaction.
    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Void> after(long nanos) {
        Pause pause = new Pause();
        pauses.add(pause);
        pause.over.whenComplete((now, failure) -> pauses.remove(pause));
        if (isClosed) {
            pause.cutShort();
        } else {
            timer.schedule(nanos, () -> pause.over.complete(null));
        }
        return pause.over;
    }

    private static final class Pause {
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        void cutShort() {
            over.completeExceptionally(new NotAppliedException(
                    "the transaction was not committed: its client was closed before the next try"));
        }
    }

    private long deadline() {
        return timer.nanoTime() + timeout.toNanos();
    }

    /** Waits for a transaction, which ends by itself in time. */
    <T> T await(CompletableFuture<T> future) {
        return Futures.await(future, timeout.multipliedBy(REQUESTS_OF_A_TRY), "the transaction");
    }

    /** Looks for transactions that other clients have left behind; see {@link Finisher#finishNow}. */
    Finisher finisher() {
        return finisher;
    }

    /**
     * Ends the search for what other clients have left behind. Transactions under way go on, as long as their sessions are open, but are not tried
     * again. Closing twice does nothing.
     */
    @Override
    public void close() {
        isClosed = true;
        pauses.forEach(Pause::cutShort);
        finisher.close();
        timer.close();
    }
}
