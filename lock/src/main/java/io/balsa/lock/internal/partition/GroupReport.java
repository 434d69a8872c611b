package io.balsa.lock.internal.partition;

import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A group as operators see it, at one revision.
 *
 * @param moves how often a partition has gone to another instance
 */
public record GroupReport(
        String name, int count, int unowned, long moves, List<InstanceRow> instances, List<PartitionRow> partitions) {
    /**
     * An instance.
     *
     * @param state {@code live}, {@code evicted}, {@code suspended}, {@code standby}, {@code leaving} or {@code away}
     * @param count the number of partitions that it asks for
     * @param remaining how long it stays evicted or suspended, or its partitions still wait for it
     */
    public record InstanceRow(String id, String state, int count, int owned, Optional<Duration> remaining) {}

    /**
     * A partition.
     *
     * @param next the instance that should own it, if that is running and not its owner
     * @param failure the last one, within a minute
     */
    public record PartitionRow(
            int number,
            Optional<String> owner,
            Optional<Long> token,
            Optional<String> next,
            long moves,
            Optional<String> checkpoint,
            Optional<String> failure) {}

    /** The groups in a list of keys under {@link GroupKeys#ROOT} with their values, by name. Other keys are ignored. */
    public static List<GroupReport> of(List<KeyInfo> listed) {
        Map<String, GroupState> states = new TreeMap<>();
        for (KeyInfo key : listed) {
            String name = key.key().substring(GroupKeys.ROOT.length()).split("/", 2)[0];
            try {
                states.computeIfAbsent(name, same -> new GroupState(new GroupKeys(name)))
                        .set(key.key(), Optional.of(key.shown()));
            } catch (IllegalArgumentException notAGroup) {
                // Applications may have keys of their own under the prefix.
            }
        }
        List<GroupReport> reports = new ArrayList<>();
        states.forEach((name, state) -> state.plan().ifPresent(plan -> {
            GroupKeys keys = new GroupKeys(name);
            reports.add(new GroupReport(
                    name,
                    plan.count(),
                    state.unowned(),
                    state.moves(),
                    instances(keys, state, plan),
                    partitions(keys, state, plan)));
        }));
        return reports;
    }

    /** The instances that get partitions. */
    public long liveInstances() {
        return instances.stream().filter(row -> row.state.equals("live")).count();
    }

    /** The partitions that have failed within a minute. */
    public long failing() {
        return partitions.stream().filter(row -> row.failure.isPresent()).count();
    }

    private static List<InstanceRow> instances(GroupKeys keys, GroupState state, Plan plan) {
        List<InstanceRow> rows = new ArrayList<>();
        List<String> eligible = state.eligible();
        state.members().forEach((name, member) -> {
            String role = name.equals(state.active().get(member.id())) ? "live" : "standby";
            Optional<KeyValue> exclusion = Optional.empty();
            if (role.equals("live") && !eligible.contains(member.id())) {
                role = state.eviction(member.id()).isPresent() ? "evicted" : "suspended";
                exclusion = state.eviction(member.id()).or(() -> state.suspension(member.id()));
            }
            rows.add(new InstanceRow(
                    member.id(),
                    member.isLeaving() ? "leaving" : role,
                    member.count(),
                    state.claimsOf(name).size(),
                    exclusion.flatMap(KeyValue::remaining)));
        });
        plan.members().forEach((id, member) -> state.value(keys.away() + id)
                .filter(away -> member.isLeaving() && !state.active().containsKey(id))
                .ifPresent(away -> rows.add(new InstanceRow(id, "away", member.count(), 0, away.remaining()))));
        rows.sort(Comparator.comparing(InstanceRow::id).thenComparing(InstanceRow::state));
        return rows;
    }

    private static List<PartitionRow> partitions(GroupKeys keys, GroupState state, Plan plan) {
        Map<Integer, String> targets = new HashMap<>();
        plan.shares().forEach((id, share) -> share.forEach(number -> targets.put(number, id)));
        List<PartitionRow> rows = new ArrayList<>();
        for (int number = 0; number < plan.count(); number++) {
            Optional<String> owner = state.owner(number).map(Claim::id);
            Optional<String> target = Optional.of(targets.get(number)).filter(state.active()::containsKey);
            rows.add(new PartitionRow(
                    number,
                    owner,
                    state.value(keys.owners() + number).map(KeyValue::revision).filter(token -> owner.isPresent()),
                    target.equals(owner) ? Optional.empty() : target,
                    state.lastClaim(number).map(Claim::moves).orElse(0L),
                    state.value(keys.checkpoints() + number).map(KeyValue::text),
                    state.value(keys.failures() + number).map(KeyValue::text)));
        }
        return rows;
    }
}
