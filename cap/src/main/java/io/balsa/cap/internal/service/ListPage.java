package io.balsa.cap.internal.service;

import io.balsa.cap.internal.proto.CapAnswer;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Selects the next page of a sorted list from entries in any order, and never holds more than that page. Not thread-safe. */
final class ListPage {
    private static final int MAX_BYTES = 1 << 20;
    /** The heap of an entry besides its bytes. */
    private static final int OVERHEAD_BYTES = 128;

    private final String after;
    private final NavigableMap<String, CapAnswer.Entry> entries = new TreeMap<>();
    private long bytes;
    private boolean hasMore;

    /** @param after the last key of the page before; empty for the first page */
    ListPage(String after) {
        this.after = after;
    }

    /** @param entry called only if the key may belong to the page */
    void offer(String key, Supplier<CapAnswer.Entry> entry) {
        // An entry behind the last one might fit, but others before it were dropped already.
        if (key.compareTo(after) <= 0 || (hasMore && key.compareTo(entries.lastKey()) > 0)) {
            return;
        }
        CapAnswer.Entry added = entry.get();
        entries.put(key, added);
        bytes += bytesOf(added);
        while (bytes > MAX_BYTES && entries.size() > 1) {
            bytes -= bytesOf(entries.pollLastEntry().getValue());
            hasMore = true;
        }
    }

    private static long bytesOf(CapAnswer.Entry entry) {
        return (long) entry.getSerializedSize() + OVERHEAD_BYTES;
    }

    CapAnswer.Builder addTo(CapAnswer.Builder answer) {
        return answer.addAllEntries(entries.values()).setHasMore(hasMore);
    }
}
