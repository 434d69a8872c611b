package io.balsa.statemachine.internal.state.tables;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Stores the reads of this server that wait for a change, and answers them after it.
 *
 * <p>They are not part of the replicated state: if the server stops, the client asks another one. Each read waits for one
 * topic, so a change wakes only the reads that it concerns. For example, the release of a lock does not wake all waiters of
 * the lock.
 *
 * <p>A watch stays here after an answer, with the query that goes on from it. Reads with equal queries are asked together: thousands of
 * watches of one topic cost one answer.
 */
public final class ParkedReads {
    /** The heap of a parked read without its query, with what the node and its connection keep for it. */
    private static final int READ_HEAP_BYTES = 1_100;

    /** A query is kept as it was received, parsed, and as a topic. */
    private static final int HEAP_PER_QUERY_BYTE = 3;

    /** The change that a read waits for. */
    public sealed interface Topic {}

    /** A handle no longer waits for a lock. */
    public record LockTopic(String name, long session, long holder) implements Topic {}

    /** A lock has other holders. */
    public record HoldersTopic(String name) implements Topic {}

    /** A service has an event; the empty name stands for all services. */
    public record ServiceTopic(String name) implements Topic {
        public static final ServiceTopic ALL = new ServiceTopic("");
    }

    /** An instance that has or fails a health check has an event, or loses its check. */
    public record CheckedTopic() implements Topic {}

    /** A key was written or deleted. */
    public record KeyTopic(String key) implements Topic {}

    /** A key that begins with this text was written or deleted. */
    public record KeysTopic(String prefix) implements Topic {}

    /** No transaction over several groups is about to change a key any more. */
    public record UnlockedKeyTopic(String key) implements Topic {
        /** Any key. */
        public static final UnlockedKeyTopic ANY = new UnlockedKeyTopic("");
    }

    /** The same for a counter. */
    public record UnlockedCounterTopic(CounterKey counter) implements Topic {}

    /** A counter is at a value or below. */
    public record CounterTopic(CounterKey counter, long atMost) implements Topic, Comparable<CounterTopic> {
        private static final Comparator<CounterTopic> BY_COUNTER_AND_VALUE =
                Comparator.comparing(CounterTopic::counter).thenComparingLong(CounterTopic::atMost);

        @Override
        public int compareTo(CounterTopic other) {
            return BY_COUNTER_AND_VALUE.compare(this, other);
        }
    }

    /** A handle no longer waits at a barrier. */
    public record BarrierTopic(String name, long session, long holder) implements Topic {}

    /** Reads with equal queries. */
    private static final class Group {
        private final Topic topic;
        private Query query;
        private final Set<ParkedRead> reads = new LinkedHashSet<>(2);

        Group(Topic topic, Query query) {
            this.topic = topic;
            this.query = query;
        }
    }

    // Compared by identity: two clients may send equal queries.
    private static final class ParkedRead {
        private final Optional<Consumer<byte[]>> answers;
        private final CompletableFuture<byte[]> reply;
        private final long heapBytes;
        private Group group;

        ParkedRead(Optional<Consumer<byte[]>> answers, CompletableFuture<byte[]> reply, Group group) {
            this.heapBytes = heapBytesOf(group.query);
            this.answers = answers;
            this.reply = reply;
            this.group = group;
        }
    }

    // Its order is that of insertion, so that a simulation does the same in every run.
    private final Map<Topic, Map<Query, Group>> byTopic = new LinkedHashMap<>();
    private final NavigableSet<CounterTopic> counterTopics = new TreeSet<>();
    private final NavigableSet<String> keyPrefixes = new TreeSet<>();
    private final Set<Topic> woken = new LinkedHashSet<>();
    private final MemoryShare memory;
    private int size;

    /** @param memory is charged for each read while it is parked */
    public ParkedReads(MemoryShare memory) {
        this.memory = memory;
    }

    /** Parked reads that no budget limits. */
    public ParkedReads() {
        this(MemoryBudget.ofHeap(Long.MAX_VALUE / 2).share(MemoryBudget.Use.WATCHES));
    }

    /**
     * Why a query can't be parked; empty if it can. Watches leave a quarter of the memory to the reads that wait for locks, barriers and
     * transactions.
     */
    public Optional<String> rejectionOf(Query query) {
        boolean isWatch =
                query.hasWatchKey() || query.hasWatchKeys() || query.hasWatchLock() || query.hasWatchServices();
        long limitBytes = isWatch ? memory.limitBytes() / 4 * 3 : memory.limitBytes();
        return memory.usedBytes() + heapBytesOf(query) > limitBytes
                ? Optional.of(memory.exhausted())
                : Optional.empty();
    }

    private static long heapBytesOf(Query query) {
        return READ_HEAP_BYTES + (long) HEAP_PER_QUERY_BYTE * query.getSerializedSize();
    }

    /**
     * Stores a read until an entry brings its answer, or until the caller completes the reply, such as at its timeout.
     *
     * @param answers takes the answers of a watch; empty for a read with one answer
     */
    public void park(Topic topic, Query query, Optional<Consumer<byte[]>> answers, CompletableFuture<byte[]> reply) {
        Group group = byTopic.computeIfAbsent(topic, key -> new LinkedHashMap<>(2))
                .computeIfAbsent(query, key -> new Group(topic, query));
        ParkedRead read = new ParkedRead(answers, reply, group);
        group.reads.add(read);
        size++;
        memory.charge(read.heapBytes);
        if (topic instanceof CounterTopic counterTopic) {
            counterTopics.add(counterTopic);
        } else if (topic instanceof KeysTopic keysTopic) {
            keyPrefixes.add(keysTopic.prefix());
        }
        CompletableFuture<byte[]> unused = reply.whenComplete((answer, failure) -> forget(read));
    }

    private void forget(ParkedRead read) {
        if (read.group.reads.remove(read)) {
            size--;
            memory.release(read.heapBytes);
            if (read.group.reads.isEmpty()) {
                remove(read.group);
            }
        }
    }

    private void remove(Group group) {
        Map<Query, Group> groups = byTopic.get(group.topic);
        groups.remove(group.query);
        if (groups.isEmpty()) {
            byTopic.remove(group.topic);
            if (group.topic instanceof CounterTopic counterTopic) {
                counterTopics.remove(counterTopic);
            } else if (group.topic instanceof KeysTopic keysTopic) {
                keyPrefixes.remove(keysTopic.prefix());
            }
        }
    }

    /** Reports a change. The reads that wait for it are answered at the end of the entry. */
    public void wake(Topic topic) {
        if (byTopic.containsKey(topic)) {
            woken.add(topic);
        }
    }

    /** Reports that a lock has other holders. */
    public void wakeHolders(String name) {
        if (!byTopic.isEmpty()) {
            wake(new HoldersTopic(name));
        }
    }

    /**
     * Reports a change of a key. Finds the prefixes of the key without going through all others.
     *
     * @param key in UTF-8
     */
    public void wakeKey(byte[] key) {
        if (byTopic.isEmpty()) {
            return;
        }
        String name = new String(key, StandardCharsets.UTF_8);
        wake(new KeyTopic(name));
        String prefix = keyPrefixes.floor(name);
        while (prefix != null) {
            if (name.startsWith(prefix)) {
                if (!woken.add(new KeysTopic(prefix))) {
                    // Another key of this entry has woken it, with its shorter prefixes.
                    return;
                }
                prefix = keyPrefixes.lower(prefix);
            } else {
                // A shorter prefix of the key is also one of this common beginning.
                prefix = keyPrefixes.floor(name.substring(0, commonLength(name, prefix)));
            }
        }
    }

    private static int commonLength(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    /**
     * Reports that a counter became smaller. Only the reads are checked whose value it has reached: while a latch is counted
     * down, the reads that wait for 0 cost nothing.
     */
    public void wakeCounter(CounterKey counter, long value, long valueBefore) {
        woken.addAll(counterTopics.subSet(
                new CounterTopic(counter, value), true, new CounterTopic(counter, valueBefore), false));
    }

    /** Checks all reads again after the state was replaced. */
    public void wakeAll() {
        woken.addAll(byTopic.keySet());
    }

    /** Whether {@link #answerWoken} has anything to do. */
    public boolean hasWoken() {
        return !woken.isEmpty();
    }

    /**
     * Answers the reads of changed topics, as far as there are answers.
     *
     * @param answers gives the answer to a query, or empty if the query must go on waiting
     * @param further gives the query with which a watch goes on after an answer, or empty if it ends
     */
    public void answerWoken(
            Function<Query, Optional<Answer>> answers, BiFunction<Query, Answer, Optional<Query>> further) {
        // Copies, since completing a reply removes the read, and may park another one.
        List<Topic> topics = new ArrayList<>(woken);
        woken.clear();
        for (Topic topic : topics) {
            for (Group group : List.copyOf(byTopic.getOrDefault(topic, Map.of()).values())) {
                answers.apply(group.query)
                        .ifPresent(answer -> answer(group, answer.toByteArray(), further.apply(group.query, answer)));
            }
        }
    }

    private void answer(Group group, byte[] answer, Optional<Query> further) {
        for (ParkedRead read : List.copyOf(group.reads)) {
            if (further.isPresent() && read.answers.isPresent()) {
                read.answers.get().accept(answer);
            } else {
                read.reply.complete(answer);
            }
        }
        if (further.isPresent() && !group.reads.isEmpty()) {
            goOn(group, further.get());
        }
    }

    /**
     * Sends a response to the watches that the current entry has not woken. A watch never gets two for one entry: the node may have to drop the
     * first, and the second would move its cursor past it.
     */
    public void notifyQuiet(Predicate<Query> wantsIt, byte[] response) {
        List<Consumer<byte[]>> watches = new ArrayList<>();
        byTopic.forEach((topic, groups) -> {
            for (Group group : groups.values()) {
                if (wantsIt.test(group.query) && !woken.contains(topic)) {
                    group.reads.forEach(read -> read.answers.ifPresent(watches::add));
                }
            }
        });
        watches.forEach(watch -> watch.accept(response));
    }

    /** Gives the rest of a group its next query. Another group may have it already. */
    private void goOn(Group group, Query query) {
        Map<Query, Group> groups = byTopic.get(group.topic);
        groups.remove(group.query);
        group.query = query;
        Group same = groups.putIfAbsent(query, group);
        if (same != null) {
            group.reads.forEach(read -> read.group = same);
            same.reads.addAll(group.reads);
        }
    }

    public int size() {
        return size;
    }
}
