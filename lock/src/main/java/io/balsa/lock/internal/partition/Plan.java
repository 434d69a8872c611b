package io.balsa.lock.internal.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which instance should own which partitions. Whether a plan is outdated follows from the group's keys alone, so instances can't disagree on it.
 *
 * @param count the number of partitions in effect
 * @param agreed see {@link CountVote}
 * @param members by id. One that is leaving here is away: it keeps its partitions for a while, and gets no others
 * @param shares the partitions of each id
 */
record Plan(int count, int agreed, SortedMap<String, Member> members, Map<String, List<Integer>> shares) {
    /** Whether the stored plan or its vote must be replaced. There must be an active member. */
    static boolean isOutdated(GroupState state) {
        CountVote vote = CountVote.next(state, false);
        return state.requestedCount().isPresent()
                || vote.count() != state.count()
                || !state.vote().equals(Optional.of(vote))
                || state.plan()
                        .filter(last -> last.members.equals(membersOf(state)) && last.isBalanced(state))
                        .isEmpty();
    }

    private boolean isBalanced(GroupState state) {
        IntSummaryStatistics eligible = sizesOf(state.eligible());
        return eligible.getMax() - eligible.getMin() <= 1
                && eligible.getSum() == sizesOf(state.active().keySet()).getSum();
    }

    IntSummaryStatistics sizesOf(Collection<String> ids) {
        return ids.stream().mapToInt(id -> shareOf(id).size()).summaryStatistics();
    }

    /** The plan that replaces the stored one. There must be an active member. */
    static Plan next(GroupState state, CountVote vote) {
        SortedMap<String, Member> members = membersOf(state);
        Plan last = state.plan().orElseGet(() -> new Plan(0, 0, new TreeMap<>(), Map.of()));
        return new Plan(vote.count(), vote.agreed(), members, last.rebalanced(vote.count(), members, state));
    }

    static SortedMap<String, Member> membersOf(GroupState state) {
        SortedMap<String, Member> members = new TreeMap<>();
        state.plan()
                .ifPresent(last -> last.members.forEach((id, member) -> {
                    if (member.isLeaving() ? state.isAwaited(id) : member.waitMillis() > 0) {
                        members.put(id, member.leaving());
                    }
                }));
        state.active().forEach((id, name) -> members.put(id, state.members().get(name)));
        return members;
    }

    /** Evens out the shares of the live instances with the fewest moves. */
    private Map<String, List<Integer>> rebalanced(int newCount, SortedMap<String, Member> next, GroupState state) {
        Map<String, List<Integer>> kept = new HashMap<>();
        List<String> live = new ArrayList<>(state.eligible());
        BitSet placed = new BitSet();
        for (String id : next.keySet()) {
            List<Integer> share = new ArrayList<>(shareOf(id));
            boolean isExcluded = state.active().containsKey(id) && !live.contains(id);
            share.removeIf(number -> number >= newCount || isExcluded);
            share.forEach(placed::set);
            kept.put(id, share);
        }
        Deque<Integer> free = new ArrayDeque<>();
        for (int number = placed.nextClearBit(0); number < newCount; number = placed.nextClearBit(number + 1)) {
            // A partition that was about to move to an instance that has gone can stay where it is.
            Optional<String> owner = state.owner(number).map(Claim::id).filter(live::contains);
            (owner.isPresent() ? kept.get(owner.get()) : free).add(number);
        }
        // The remainder goes to those that have the most, which saves a move each.
        live.sort(Comparator.comparingInt(id -> -kept.get(id).size()));
        int total =
                free.size() + live.stream().mapToInt(id -> kept.get(id).size()).sum();
        for (int rank = 0; rank < live.size(); rank++) {
            String id = live.get(rank);
            List<Integer> share = kept.get(id);
            int quota = total / live.size() + (rank < total % live.size() ? 1 : 0);
            // It first gives up those that it has not started.
            share.sort(Comparator.comparing(number ->
                    state.owner(number).filter(claim -> claim.id().equals(id)).isEmpty()));
            while (share.size() > quota) {
                free.add(share.remove(share.size() - 1));
            }
        }
        for (int rank = 0; rank < live.size(); rank++) {
            List<Integer> share = kept.get(live.get(rank));
            while (share.size() < total / live.size() + (rank < total % live.size() ? 1 : 0)) {
                share.add(free.remove());
            }
            share.sort(null);
        }
        return kept;
    }

    /** The same plan, with one partition moved. */
    Plan moving(String from, String to) {
        List<Integer> fewer = new ArrayList<>(shareOf(from));
        List<Integer> more = new ArrayList<>(shareOf(to));
        more.add(fewer.remove(fewer.size() - 1));
        more.sort(null);
        Map<String, List<Integer>> next = new HashMap<>(shares);
        next.putAll(Map.of(from, fewer, to, more));
        return new Plan(count, agreed, members, next);
    }

    /** In ascending order. */
    List<Integer> shareOf(String id) {
        return shares.getOrDefault(id, List.of());
    }

    /** A line with the two counts, and one per member, which begins with its share. */
    String text() {
        StringBuilder text = new StringBuilder(count + " " + agreed);
        members.forEach((id, member) -> text.append('\n')
                .append(shareOf(id).stream().map(String::valueOf).collect(Collectors.joining(",")))
                .append(' ')
                .append(member.text()));
        return text.toString();
    }

    /** @throws IllegalArgumentException if the text is malformed, or does not assign each partition once */
    static Plan parse(String text) {
        String[] lines = text.split("\n", -1);
        String[] counts = GroupState.fields(lines[0], 2);
        Plan plan =
                new Plan(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]), new TreeMap<>(), new HashMap<>());
        for (int i = 1; i < lines.length; i++) {
            String[] fields = GroupState.fields(lines[i], 2);
            Member member = Member.parse(fields[1]);
            plan.members.put(member.id(), member);
            plan.shares.put(
                    member.id(),
                    Arrays.stream(fields[0].split(",", -1))
                            .filter(number -> !number.isEmpty())
                            .map(Integer::valueOf)
                            .sorted()
                            .toList());
        }
        List<Integer> all = plan.shares.values().stream().flatMap(List::stream).toList();
        if (!GroupKeys.isCount(plan.count)
                || !GroupKeys.isCount(plan.agreed)
                || all.size() != plan.count
                || all.stream()
                                .filter(number -> number >= 0 && number < plan.count)
                                .distinct()
                                .count()
                        != plan.count) {
            throw new IllegalArgumentException("the plan does not assign each partition once");
        }
        return plan;
    }
}
