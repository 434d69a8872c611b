package io.balsa.lock.internal.partition;

import static io.balsa.statemachine.transaction.Transactions.key;

import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.transaction.Condition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The watched keys of a group at one revision, parsed. A malformed value counts as absent, and is overwritten when it is needed. Not thread-safe. */
final class GroupState {
    private final GroupKeys keys;
    private final Map<String, KeyValue> values = new HashMap<>();
    private final Map<String, Member> members = new HashMap<>();
    private final Set<String> away = new HashSet<>();
    private final Map<Integer, Claim> claims = new HashMap<>();
    private final Map<String, SortedSet<Integer>> claimsByMember = new HashMap<>();
    private Optional<Plan> plan = Optional.empty();
    private long revision;

    /** Computed on demand, since most changes concern owners. */
    private Map<String, String> active;

    GroupState(GroupKeys keys) {
        this.keys = keys;
    }

    void apply(KeyChanges changes) {
        if (changes.areAllKeys()) {
            Set.copyOf(values.keySet()).forEach(key -> set(key, Optional.empty()));
        }
        changes.changes().forEach(change -> set(change.key(), change.value()));
        revision = changes.revision();
    }

    void set(String key, Optional<KeyValue> value) {
        update(values, key, value);
        if (key.startsWith(keys.owners())) {
            parsed(key.substring(keys.owners().length()), Integer::valueOf)
                    .filter(number -> key.equals(keys.owners() + number))
                    .ifPresent(number -> setClaim(number, parsed(value, Claim::parse)));
        } else if (key.startsWith(keys.members())) {
            update(members, key.substring(keys.members().length()), parsed(value, Member::parse));
            active = null;
        } else if (key.startsWith(keys.away())) {
            String id = key.substring(keys.away().length());
            value.ifPresentOrElse(present -> away.add(id), () -> away.remove(id));
        } else if (key.equals(keys.plan())) {
            plan = parsed(value, Plan::parse);
        }
    }

    private void setClaim(int number, Optional<Claim> claim) {
        Claim former = claims.get(number);
        if (former != null) {
            claimsByMember.computeIfPresent(
                    former.member(), (member, numbers) -> numbers.remove(number) && numbers.isEmpty() ? null : numbers);
        }
        update(claims, number, claim);
        claim.ifPresent(next -> claimsByMember
                .computeIfAbsent(next.member(), member -> new TreeSet<>())
                .add(number));
    }

    private static <K, V> void update(Map<K, V> map, K key, Optional<V> value) {
        map.compute(key, (same, former) -> value.orElse(null));
    }

    private static <T> Optional<T> parsed(Optional<KeyValue> value, Function<String, T> parser) {
        return value.flatMap(present -> parsed(present.text(), parser));
    }

    private static <T> Optional<T> parsed(String text, Function<String, T> parser) {
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Splits a line at spaces. The last field may have spaces itself. */
    static String[] fields(String line, int count) {
        String[] fields = line.split(" ", count);
        if (fields.length != count) {
            throw new IllegalArgumentException("a field is missing");
        }
        return fields;
    }

    long revision() {
        return revision;
    }

    Optional<KeyValue> value(String key) {
        return Optional.ofNullable(values.get(key));
    }

    Optional<Plan> plan() {
        return plan;
    }

    Optional<Integer> requestedCount() {
        return parsed(value(keys.resize()), text -> Integer.valueOf(text.strip()))
                .filter(GroupKeys::isCount);
    }

    /** By the names of their keys. */
    Map<String, Member> members() {
        return members;
    }

    /** For each id, the name of its oldest member key that is not leaving. Oldest first. */
    Map<String, String> active() {
        if (active == null) {
            active = new LinkedHashMap<>();
            members.keySet().stream()
                    .filter(name -> !members.get(name).isLeaving())
                    .sorted(Comparator.comparingLong((String name) ->
                                    values.get(keys.members() + name).createRevision())
                            .thenComparing(Comparator.naturalOrder()))
                    .forEach(name -> active.putIfAbsent(members.get(name).id(), name));
        }
        return active;
    }

    /** The active ids that get partitions, oldest first. Suspended ones, and then evicted ones, do only if there is no other. */
    List<String> eligible() {
        int best = active().keySet().stream().mapToInt(this::handicap).min().orElse(0);
        return active().keySet().stream().filter(id -> handicap(id) == best).toList();
    }

    private int handicap(String id) {
        return eviction(id).isPresent() ? 2 : suspension(id).isPresent() ? 1 : 0;
    }

    Optional<KeyValue> eviction(String id) {
        return value(keys.evicted() + id);
    }

    Optional<KeyValue> suspension(String id) {
        return value(keys.suspended() + active().get(id));
    }

    /** The session of an active id, which identifies its process in other groups. */
    long sessionOf(String id) {
        return values.get(keys.members() + active().get(id)).session();
    }

    Optional<CountVote> vote() {
        return parsed(value(keys.vote()), CountVote::parse);
    }

    Condition isUnchanged(String key) {
        return value(key).map(value -> key(key).hasRevision(value.revision())).orElseGet(() -> key(key).isAbsent());
    }

    boolean isAwaited(String id) {
        return away.contains(id);
    }

    /** The last claim of a partition, even if it is released or void. */
    Optional<Claim> lastClaim(int number) {
        return Optional.ofNullable(claims.get(number));
    }

    /** The claim of a partition, if it is in force. */
    Optional<Claim> owner(int number) {
        return lastClaim(number).filter(this::isInForce);
    }

    private boolean isInForce(Claim claim) {
        return values.containsKey(keys.members() + claim.member());
    }

    Set<Integer> claimsOf(String member) {
        return claimsByMember.containsKey(member) ? claimsByMember.get(member) : Set.of();
    }

    /** The partitions whose claim is not released, even if it is void, and has another count than the plan. */
    Stream<Integer> claimedUnderAnotherCount() {
        int count = count();
        return claims.entrySet().stream()
                .filter(claim ->
                        claim.getValue().count() != count && !claim.getValue().isReleased())
                .map(Map.Entry::getKey);
    }

    int count() {
        return plan.map(Plan::count).orElse(0);
    }

    int unowned() {
        int unowned = 0;
        for (int number = 0; number < count(); number++) {
            unowned += owner(number).isEmpty() ? 1 : 0;
        }
        return unowned;
    }

    long moves() {
        return claims.values().stream().mapToLong(Claim::moves).sum();
    }
}
