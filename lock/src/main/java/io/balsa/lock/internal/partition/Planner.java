package io.balsa.lock.internal.partition;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An instance's part in deciding who should own what. Its steps return whether they have sent a transaction. Guarded by the instance's monitor. */
final class Planner {
    private static final Log LOG = Log.of(Planner.class);

    /** The oldest instance updates the plan. Each next one waits this much longer, so that a dead one holds up nothing and live ones rarely race. */
    private static final Duration RANK_DELAY = Duration.ofMillis(250);

    private static final int MAX_RANK = 12;
    private static final Duration MINORITY_WAIT = Duration.ofMinutes(5);
    private static final Duration SUSPENSION = Duration.ofMinutes(5);
    private static final Duration SPREAD_INTERVAL = Duration.ofSeconds(2);

    /** With larger shares, one partition more is not worth a move. */
    private static final int MAX_SPREAD_SHARE = 3;

    private final Instance instance;
    private final GroupKeys keys;
    private final GroupState state;
    private final Surplus surplus;
    private final Delay planning = new Delay();
    private final Delay minority = new Delay();
    private final Delay spreading = new Delay();
    private boolean wantsSuspension;
    private int probes;

    /** Begins when it is first asked, and wakes the instance when it is over. */
    private final class Delay {
        private Runnable cancel;
        private boolean isOver;

        boolean hasPassed(Duration duration) {
            if (cancel == null) {
                cancel = instance.after(duration.toNanos(), () -> isOver = true);
            }
            return isOver;
        }

        void reset() {
            if (cancel != null) {
                cancel.run();
            }
            cancel = null;
            isOver = false;
        }
    }

    Planner(Instance instance, GroupState state, Surplus surplus) {
        this.instance = instance;
        this.keys = instance.settings.keys();
        this.state = state;
        this.surplus = surplus;
    }

    /** The instance is no longer a member. */
    void reset() {
        List.of(planning, minority, spreading).forEach(Delay::reset);
        wantsSuspension = false;
        surplus.report(keys, Map.of());
    }

    /** Replaces an outdated plan. */
    boolean update(int rank) {
        boolean hasWaited = rank >= 0 && hasMinorityWaited();
        if (rank < 0 || !(hasWaited || Plan.isOutdated(state))) {
            planning.reset();
            return false;
        }
        if (rank > 0 && !planning.hasPassed(delayOf(rank))) {
            return false;
        }
        planning.reset();
        CountVote vote = CountVote.next(state, hasWaited);
        Plan next = Plan.next(state, vote);
        List<Action> actions = new ArrayList<>(
                List.of(put(keys.plan(), next.text()), put(keys.vote(), vote.text()), delete(keys.resize())));
        next.members().values().stream()
                .filter(member -> member.isLeaving()
                        && !state.plan()
                                .orElseThrow()
                                .members()
                                .get(member.id())
                                .isLeaving())
                .limit(2 * Instance.MAX_BATCH)
                .forEach(member -> actions.add(
                        put(keys.away() + member.id(), "", Lifetime.of(Duration.ofMillis(member.waitMillis())))));
        return instance.send(
                List.of(state.isUnchanged(keys.plan()), state.isUnchanged(keys.resize())), actions, result -> {});
    }

    private static Duration delayOf(int rank) {
        return RANK_DELAY.multipliedBy(Math.min(rank, MAX_RANK));
    }

    private boolean hasMinorityWaited() {
        if (instance.settings.count() == state.count()
                || CountVote.next(state, true).count()
                        == CountVote.next(state, false).count()) {
            minority.reset();
            return false;
        }
        if (minority.cancel == null) {
            LOG.warn(
                    "the group '{}' keeps {} partitions for up to {}, since too few instances ask for {}; `balsa partition resize` changes it now",
                    keys.name(),
                    state.count(),
                    Durations.text(MINORITY_WAIT),
                    instance.settings.count());
        }
        return minority.hasPassed(MINORITY_WAIT);
    }

    void requestSuspension() {
        wantsSuspension = true;
    }

    /** Gives up partitions that are better placed elsewhere. */
    boolean shed(int rank) {
        if (rank < 0 || Plan.isOutdated(state)) {
            return false;
        }
        Plan plan = state.plan().orElseThrow();
        return (wantsSuspension && suspend(plan)) || spread(plan, rank);
    }

    /** Only if a sampled partition of another instance is not failing: an outage of their database must not move all work to one instance. */
    private boolean suspend(Plan plan) {
        wantsSuspension = false;
        List<String> others = new ArrayList<>(state.eligible());
        if (!others.remove(instance.id())
                || others.isEmpty()
                || state.suspension(instance.id()).isPresent()) {
            return false;
        }
        List<Integer> share = plan.shareOf(others.get(Math.floorMod(++probes, others.size())));
        List<Condition> isHealthy = share.isEmpty()
                ? List.of()
                : List.of(key(keys.failures() + share.get(Math.floorMod(probes, share.size())))
                        .isAbsent());
        return instance.send(
                isHealthy,
                List.of(put(keys.suspended() + state.active().get(instance.id()), "", Lifetime.of(SUSPENSION))),
                result -> LOG.warn(
                        "'{}' gives up its partitions of '{}' for {}, since all of them keep failing",
                        instance.id(),
                        keys.name(),
                        Durations.text(SUSPENSION)));
    }

    /** Polls {@link Surplus}, which changes with the events of other groups. */
    private boolean spread(Plan plan, int rank) {
        List<String> eligible = state.eligible();
        int least = plan.sizesOf(eligible).getMin();
        Map<Long, String> ids = new HashMap<>();
        eligible.forEach(id -> ids.put(state.sessionOf(id), id));
        Map<Long, Integer> extra = new HashMap<>();
        // A restart that is awaited must not reshuffle anything.
        if (least <= MAX_SPREAD_SHARE
                && ids.size() == eligible.size()
                && plan.members().size() == state.active().size()) {
            ids.forEach((session, id) -> extra.put(session, plan.shareOf(id).size() - least));
        }
        surplus.report(keys, extra);
        long self = state.sessionOf(instance.id());
        boolean isDue = spreading.isOver;
        if (isDue) {
            spreading.reset();
        }
        if (extra.getOrDefault(self, 0) > 0) {
            spreading.hasPassed(SPREAD_INTERVAL.plus(delayOf(rank)));
        }
        return isDue
                && surplus.move(keys, self)
                        .map(to -> put(
                                keys.plan(),
                                plan.moving(instance.id(), ids.get(to)).text()))
                        .map(move ->
                                instance.send(List.of(state.isUnchanged(keys.plan())), List.of(move), result -> {}))
                        .orElse(false);
    }
}
