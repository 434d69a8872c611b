package io.balsa.statemachine;

import io.balsa.statemachine.proto.ServiceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Stores the latest service events, so that a watch can resume on any server.
 *
 * <p>Limited by number and bytes. All events of one log index are added and dropped together, since a watch resumes between
 * indexes.
 */
final class EventHistory {
    private final StateMachineLimits limits;
    private final StateTable<Long, List<StoredEvent>> byIndex = StateTable.sorted();
    private long droppedThrough;
    private int count;
    private int failingChecks;
    private long bytes;
    private long heapBytes;

    /** @param droppedThrough events up to this index were dropped before */
    EventHistory(StateMachineLimits limits, long droppedThrough) {
        this.limits = limits;
        this.droppedThrough = droppedThrough;
    }

    /** Adds an event with the highest index so far, and drops the oldest events beyond the limits. */
    void add(ServiceEvent event) {
        if (event.getIndex() <= droppedThrough) {
            // One entry made more events than the limit: all of its events are dropped.
            return;
        }
        // Only the list of the current entry grows, and no snapshot has that one.
        List<StoredEvent> ofEntry = byIndex.get(event.getIndex());
        if (ofEntry == null) {
            ofEntry = new ArrayList<>(1);
            byIndex.put(event.getIndex(), ofEntry);
        }
        StoredEvent stored = StoredEvent.of(event);
        ofEntry.add(stored);
        count(stored, 1);
        while (count > limits.of(StateLimit.EVENTS) || bytes > limits.of(StateLimit.EVENT_BYTES)) {
            dropOldest();
        }
    }

    private void dropOldest() {
        Map.Entry<Long, List<StoredEvent>> oldest = byIndex.entries().iterator().next();
        byIndex.remove(oldest.getKey());
        droppedThrough = oldest.getKey();
        oldest.getValue().forEach(event -> count(event, -1));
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
