package io.balsa.statemachine.internal.state.services;

import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/**
 * Stores the latest service events, so that a watch can resume on any server.
 *
 * <p>Limited by number and bytes. All events of one log index are added and dropped together, since a watch resumes between
 * indexes.
 *
 * <p>The events within the limits are replicated state. What this server remembers of dropped ones is not, so only watches may use it.
 */
public final class EventHistory {
    private static final int PAGE_INDEXES = 32;

    /** A page of this size takes no further entry, since a snapshot retains whole pages. */
    private static final int PAGE_BYTES = 8 << 10;

    private final StateMachineLimits limits;

    /** The events of neighboring entries share a page, so that few of them change the tree. No event has a higher index than its page's key. */
    private final StateTable<Long, List<StoredEvent>> pages = StateTable.sorted();

    private List<StoredEvent> lastPage = List.of();
    private long lastPageKey;
    private long lastPageBytes;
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
    public EventHistory(StateMachineLimits limits, long droppedThrough) {
        this.limits = limits;
        this.droppedThrough = droppedThrough;
        this.restoredAt = droppedThrough;
        this.forgottenThrough = droppedThrough;
    }

    /** Adds an event with the highest index so far, and drops the oldest events beyond the limits. */
    public void add(ServiceEvent event) {
        add(event, false);
    }

    /** @param isByOperator see {@link StoredEvent} */
    void add(ServiceEvent event, boolean isByOperator) {
        StoredEvent stored = StoredEvent.of(event, isByOperator);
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
        append(stored);
        count(stored, 1);
        while (count > limits.of(StateLimit.EVENTS) || bytes > limits.of(StateLimit.EVENT_BYTES)) {
            dropOldest();
            forgetBefore(event.getIndex());
        }
    }

    private void append(StoredEvent event) {
        if (fitsLastPage(event.index())) {
            pages.beforeChange(lastPageKey);
        } else {
            lastPage = new ArrayList<>(1);
            lastPageKey = event.index() + PAGE_INDEXES - 1;
            lastPageBytes = 0;
            pages.put(lastPageKey, lastPage);
        }
        lastPage.add(event);
        lastPageBytes += event.encoded().size();
    }

    /** An entry is never split. An empty page has left the table. */
    private boolean fitsLastPage(long index) {
        return !lastPage.isEmpty()
                && index <= lastPageKey
                && (lastPageBytes < PAGE_BYTES
                        || lastPage.get(lastPage.size() - 1).index() == index);
    }

    /** The events of the entry that starts at a position of a page; a view. */
    private static List<StoredEvent> entryAt(List<StoredEvent> page, int start) {
        int end = start + 1;
        while (end < page.size() && page.get(end).index() == page.get(start).index()) {
            end++;
        }
        return page.subList(start, end);
    }

    private void dropOldest() {
        Map.Entry<Long, List<StoredEvent>> page = pages.entries().iterator().next();
        List<StoredEvent> oldest = new ArrayList<>(entryAt(page.getValue(), 0));
        pages.beforeChange(page.getKey());
        page.getValue().subList(0, oldest.size()).clear();
        if (page.getValue().isEmpty()) {
            pages.remove(page.getKey());
        }
        droppedThrough = oldest.get(0).index();
        long heapBytesBefore = heapBytes;
        oldest.forEach(event -> count(event, -1));
        dropped.add(oldest);
        droppedHeapBytes += heapBytesBefore - heapBytes;
    }

    /**
     * Called before each entry. So a watch that has seen the entry before misses nothing, however many events an entry has.
     *
     * @param maxHeapBytes what the dropped events may take from now on
     * @return what they take
     */
    public long forgetDropped(long maxHeapBytes) {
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
    public boolean canResume(String name, long afterIndex) {
        return afterIndex >= forgottenThrough
                || (afterIndex >= restoredAt && !name.isEmpty() && !forgotten.mayHave(terminated(name), afterIndex));
    }

    /** Like {@link #after}, with the dropped events that this server still has. */
    public Iterable<List<StoredEvent>> forWatchAfter(long index) {
        if (isComplete(index)) {
            return after(index);
        }
        List<List<StoredEvent>> all = new ArrayList<>(dropped);
        all.removeIf(entry -> entry.get(0).index() <= index);
        after(index).forEach(all::add);
        return all;
    }

    /** How many times the events so far would have filled the history. */
    public double turnover() {
        return turnover;
    }

    private void count(StoredEvent event, int sign) {
        count += sign;
        failingChecks += event.isFailingCheck() ? sign : 0;
        bytes += (long) sign * event.encoded().size();
        heapBytes += sign * event.heapBytes();
    }

    /** Whether all events after this index are stored. */
    public boolean isComplete(long afterIndex) {
        return afterIndex >= droppedThrough;
    }

    /** Events up to this index were dropped. */
    public long droppedThrough() {
        return droppedThrough;
    }

    /** The events after this index, in one list for each index; a view. */
    public Iterable<List<StoredEvent>> after(long index) {
        return () -> StreamSupport.stream(pages.from(index, false).spliterator(), false)
                .<List<StoredEvent>>mapMulti((page, entries) -> {
                    int start = page.size();
                    while (start > 0 && page.get(start - 1).index() > index) {
                        start--;
                    }
                    while (start < page.size()) {
                        List<StoredEvent> entry = entryAt(page, start);
                        entries.accept(entry);
                        start += entry.size();
                    }
                })
                .iterator();
    }

    /** Fixes the current events for a snapshot. */
    public SnapshotSection cut() {
        return pages.cut(
                (key, events) -> events.stream().map(EventHistory::recordOf).toList());
    }

    static SnapshotRecord recordOf(StoredEvent event) {
        return SnapshotRecord.newBuilder()
                .setUnknownFields(StoredEvent.asField(SnapshotRecord.EVENT_FIELD_NUMBER, List.of(event)))
                .build();
    }

    int size() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Whether any event has an instance whose health check fails. */
    public boolean hasFailingCheck() {
        return failingChecks > 0;
    }

    public long heapBytes() {
        return heapBytes;
    }
}
