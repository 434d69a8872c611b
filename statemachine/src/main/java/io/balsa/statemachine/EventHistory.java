package io.balsa.statemachine;

import io.balsa.statemachine.proto.ServiceEvent;
import io.balsa.statemachine.proto.SnapshotRecord;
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
    /** The heap of an event without its service instance. */
    private static final int EVENT_HEAP_BYTES = 120;

    private final StateMachineLimits limits;
    private final StateTable<Long, List<ServiceEvent>> byIndex = StateTable.sorted();
    private long droppedThrough;
    private int count;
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
        List<ServiceEvent> ofEntry = byIndex.get(event.getIndex());
        if (ofEntry == null) {
            ofEntry = new ArrayList<>(1);
            byIndex.put(event.getIndex(), ofEntry);
        }
        ofEntry.add(event);
        count++;
        bytes += event.getSerializedSize();
        heapBytes += heapBytesOf(event);
        while (count > limits.of(StateLimit.EVENTS) || bytes > limits.of(StateLimit.EVENT_BYTES)) {
            dropOldest();
        }
    }

    private void dropOldest() {
        Map.Entry<Long, List<ServiceEvent>> oldest =
                byIndex.entries().iterator().next();
        byIndex.remove(oldest.getKey());
        droppedThrough = oldest.getKey();
        for (ServiceEvent event : oldest.getValue()) {
            count--;
            bytes -= event.getSerializedSize();
            heapBytes -= heapBytesOf(event);
        }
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
    Iterable<List<ServiceEvent>> after(long index) {
        return byIndex.from(index, false);
    }

    /** All events, in their order. */
    List<ServiceEvent> all() {
        return byIndex.values().stream().flatMap(List::stream).toList();
    }

    /** Fixes the current events for a snapshot. */
    SnapshotSection cut() {
        return byIndex.cut((index, events) -> events.stream()
                .map(event -> SnapshotRecord.newBuilder().setEvent(event).build())
                .toList());
    }

    int size() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Counts each instance in full, although the registry may share it: later it may be only here. */
    long heapBytes() {
        return heapBytes;
    }

    private static long heapBytesOf(ServiceEvent event) {
        return EVENT_HEAP_BYTES + ServiceRegistry.heapBytesOf(event.getService());
    }
}
