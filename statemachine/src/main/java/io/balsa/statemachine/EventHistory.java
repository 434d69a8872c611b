package io.balsa.statemachine;

import io.balsa.statemachine.proto.ServiceEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Stores the latest service events, so that a watch can resume on any server.
 *
 * <p>Limited by number and bytes. All events of one log index are added and dropped together, since a watch resumes between
 * indexes.
 *
 * <p>The events within the limits are replicated state. What this server remembers of dropped ones is not, so only watches may use it.
 */
final class EventHistory {
    private final StateMachineLimits limits;
    private final StateTable<Long, List<StoredEvent>> byIndex = StateTable.sorted();
    private long droppedThrough;
    private int count;
    private int failingChecks;
    private long bytes;
    private long heapBytes;
    private double turnover;

    /** Dropped entries that watches can still read; see {@link #forgetDropped}. */
    private final Deque<List<StoredEvent>> dropped = new ArrayDeque<>();

    private long droppedHeapBytes;
    private long maxDroppedHeapBytes;
    private final ForgottenChanges forgotten = new ForgottenChanges();
    private final long restoredAt;
    private long forgottenThrough;

    /** @param droppedThrough events up to this index were dropped before */
    EventHistory(StateMachineLimits limits, long droppedThrough) {
        this.limits = limits;
        this.droppedThrough = droppedThrough;
        this.restoredAt = droppedThrough;
        this.forgottenThrough = droppedThrough;
    }

    /** Adds an event with the highest index so far, and drops the oldest events beyond the limits. */
    void add(ServiceEvent event) {
        StoredEvent stored = StoredEvent.of(event);
        turnover += 1.0 / limits.of(StateLimit.EVENTS)
                + (double) stored.encoded().size() / limits.of(StateLimit.EVENT_BYTES);
        if (event.getIndex() <= droppedThrough) {
            // One entry made more events than the limit: all of its events are dropped.
            if (!dropped.isEmpty()) {
                dropped.getLast().add(stored);
                droppedHeapBytes += stored.heapBytes();
            }
            return;
        }
        // Only the list of the current entry grows, and no snapshot has that one.
        List<StoredEvent> ofEntry = byIndex.get(event.getIndex());
        if (ofEntry == null) {
            ofEntry = new ArrayList<>(1);
            byIndex.put(event.getIndex(), ofEntry);
        }
        ofEntry.add(stored);
        count(stored, 1);
        while (count > limits.of(StateLimit.EVENTS) || bytes > limits.of(StateLimit.EVENT_BYTES)) {
            dropOldest();
            forgetBefore(event.getIndex());
        }
    }

    private void dropOldest() {
        Map.Entry<Long, List<StoredEvent>> oldest = byIndex.entries().iterator().next();
        byIndex.remove(oldest.getKey());
        droppedThrough = oldest.getKey();
        long heapBytesBefore = heapBytes;
        oldest.getValue().forEach(event -> count(event, -1));
        dropped.add(oldest.getValue());
        droppedHeapBytes += heapBytesBefore - heapBytes;
    }

    /**
     * Called before each entry. So a watch that has seen the entry before misses nothing, however many events an entry has.
     *
     * @param maxHeapBytes what the dropped events may take from now on
     * @return what they take
     */
    long forgetDropped(long maxHeapBytes) {
        maxDroppedHeapBytes = maxHeapBytes;
        forgetBefore(Long.MAX_VALUE);
        return droppedHeapBytes;
    }

    private void forgetBefore(long index) {
        while (droppedHeapBytes > maxDroppedHeapBytes
                && dropped.getFirst().get(0).index() < index) {
            for (StoredEvent event : dropped.remove()) {
                droppedHeapBytes -= event.heapBytes();
                forgotten.add(terminated(event.name()), event.index());
                forgottenThrough = event.index();
            }
        }
    }

    /** So that the name of a service is not taken for a prefix of another. */
    private static byte[] terminated(String name) {
        return (name + '\0').getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Whether {@link #forWatchAfter} has all events of a service after an index.
     *
     * @param name empty for all services
     */
    boolean canResume(String name, long afterIndex) {
        return afterIndex >= forgottenThrough
                || (afterIndex >= restoredAt && !name.isEmpty() && !forgotten.mayHave(terminated(name), afterIndex));
    }

    /** Like {@link #after}, with the dropped events that this server still has. */
    Iterable<List<StoredEvent>> forWatchAfter(long index) {
        if (isComplete(index)) {
            return after(index);
        }
        List<List<StoredEvent>> all = new ArrayList<>(dropped);
        all.removeIf(entry -> entry.get(0).index() <= index);
        after(index).forEach(all::add);
        return all;
    }

    /** How many times the events so far would have filled the history. */
    double turnover() {
        return turnover;
    }

    private void count(StoredEvent event, int sign) {
        count += sign;
        failingChecks += event.isFailingCheck() ? sign : 0;
        bytes += (long) sign * event.encoded().size();
        heapBytes += sign * event.heapBytes();
    }

    /** Whether all events after this index are stored. */
    boolean isComplete(long afterIndex) {
        return afterIndex >= droppedThrough;
    }

    /** Events up to this index were dropped. */
    long droppedThrough() {
        return droppedThrough;
    }

    /** The events after this index, in one list for each index; a view. */
    Iterable<List<StoredEvent>> after(long index) {
        return byIndex.from(index, false);
    }

    /** Fixes the current events for a snapshot. */
    SnapshotSection cut() {
        return byIndex.cut(
                (index, events) -> events.stream().map(SnapshotRecords::of).toList());
    }

    int size() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Whether any event has an instance whose health check fails. */
    boolean hasFailingCheck() {
        return failingChecks > 0;
    }

    long heapBytes() {
        return heapBytes;
    }
}
