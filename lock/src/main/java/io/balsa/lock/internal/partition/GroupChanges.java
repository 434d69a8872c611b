package io.balsa.lock.internal.partition;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.transaction.Action;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Turns an operator's requests into writes, on which the instances act. Throws {@link NoSuchElementException} for an unknown group or instance, and
 * {@link IllegalArgumentException} for an invalid argument.
 */
public final class GroupChanges {
    public static final Duration DEFAULT_EVICTION = Duration.ofHours(1);

    /** A write, and what the operator reads after it. */
    public record Change(Action action, String summary, Optional<String> warning) {}

    private final GroupKeys keys;
    private final Plan plan;

    /** Takes the value of {@link GroupKeys#plan()}. */
    public GroupChanges(GroupKeys keys, Optional<KeyValue> storedPlan) {
        GroupState state = new GroupState(keys);
        state.set(keys.plan(), storedPlan);
        this.keys = keys;
        this.plan = state.plan()
                .orElseThrow(() -> new NoSuchElementException(
                        "there is no partition group '" + keys.name() + "'; see `balsa partition list`"));
    }

    public Change resize(long count) {
        int valid = keys.requireCount(count);
        return new Change(
                put(keys.resize(), String.valueOf(valid)),
                "requested a resize of '" + keys.name() + "' to " + valid,
                shrinkWarning(keys, plan.count(), valid));
    }

    static Optional<String> shrinkWarning(GroupKeys keys, int before, int after) {
        return after == 0 || after >= before
                ? Optional.empty()
                : Optional.of("the group '" + keys.name() + "' drops its partitions " + after + " to " + (before - 1)
                        + "; if they still have work, run `balsa partition resize " + keys.name() + " " + before + "`");
    }

    public Change evict(String id, Duration duration) {
        GroupKeys.requireText("the id of an instance", id);
        Durations.requireBetween(Duration.ZERO, Duration.ofDays(1), "the duration of an eviction", duration);
        Member member = plan.members().get(id);
        if (member == null) {
            throw new NoSuchElementException(
                    "the group has no instance '" + id + "'; see `balsa partition show " + keys.name() + "`");
        }
        if (duration.isZero()) {
            return new Change(delete(keys.evicted() + id), "ended the eviction of '" + id + "'", Optional.empty());
        }
        if (member.isLeaving()) {
            return new Change(delete(keys.away() + id), "ended the restart wait of '" + id + "'", Optional.empty());
        }
        boolean isAlone = plan.members().values().stream().allMatch(other -> other.equals(member) || other.isLeaving());
        return new Change(
                put(keys.evicted() + id, "", Lifetime.of(duration)),
                "evicted '" + id + "' for " + Durations.text(duration),
                isAlone ? Optional.of("it keeps its partitions until another instance joins") : Optional.empty());
    }
}
