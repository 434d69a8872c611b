package io.balsa.server.http.api;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.EventStream;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Streams all keys of a watch as one event, in pages of one revision. A page is read only when the client has taken the previous one, and
 * is so small that all watches can list at the same time. Blocks; used on the thread of the watch.
 */
final class KeyListing {
    private static final int MAX_KEYS = 10_000;
    private static final long MAX_VALUE_BYTES = 16L << 20;

    /** The JSON of a page, unless one value is larger. */
    private static final int PAGE_BYTES = 16 << 10;

    /** The JSON of a typical key without its value. */
    private static final int KEY_JSON_BYTES = 160;

    /** Even with the longest keys, such a page is a small reservation, which never waits behind large values. */
    private static final int MAX_PAGE_KEYS = 19;

    private final KeyValues values;
    private final KeyRange range;
    private final EventStream stream;

    KeyListing(KeyValues values, KeyRange range, EventStream stream) {
        this.values = values;
        this.range = range;
        this.stream = stream;
    }

    /** Sends the list, or ends the stream. Returns the revision of the list. */
    long send(KeyChanges.Kind reason) {
        long keys = 0;
        long valueBytes = 0;
        KeyRange rest = range.first(MAX_PAGE_KEYS);
        KeyPage page;
        do {
            KeyRange next = rest;
            page = stream.withCapacity(HttpKeys.memoryOf(MAX_PAGE_KEYS, 0), () -> read(next));
            for (KeyInfo key : page.keys()) {
                keys++;
                valueBytes += sentBytes(key);
            }
            if (reason == KeyChanges.Kind.FIRST_STATE && (keys > MAX_KEYS || valueBytes > MAX_VALUE_BYTES)) {
                stream.fail(tooLarge());
                return page.revision();
            }
            rest = rest.after(page);
        } while (page.more());
        new Pages(reason, page.revision(), keys).send();
        return page.revision();
    }

    static int keysPerPage(int valueBytes) {
        return Math.max(1, Math.min(MAX_PAGE_KEYS, PAGE_BYTES / (valueBytes + KEY_JSON_BYTES)));
    }

    /** The size of the value in the event. */
    private int sentBytes(KeyInfo key) {
        return range.isKeysOnly() ? 0 : key.size();
    }

    private static ApiException tooLarge() {
        return new ApiException(
                413,
                "too_large",
                "a watch over HTTP begins with " + MAX_KEYS + " keys and " + (MAX_VALUE_BYTES >> 20)
                        + " MiB of values at most; watch a longer prefix");
    }

    private KeyPage read(KeyRange keys) {
        return values.pageAsync(keys, ReadConsistency.SESSION).join();
    }

    /** The pages of one list. */
    private final class Pages {
        private final EventStream.PagedEvent event;
        private final long revision;

        private long missingKeys;
        private KeyRange rest;
        /** The expected size of the next values. A larger one is cut, so that a page never exceeds its reservation, and is read again. */
        private int valueBytes = 1;

        Pages(KeyChanges.Kind reason, long revision, long keys) {
            this.revision = revision;
            missingKeys = keys;
            rest = range.atRevision(revision);
            event = stream.sendInPages(Long.toString(revision), "list", KeyJson.eventStart(reason, revision), "keys");
        }

        void send() {
            try {
                boolean more = true;
                while (more) {
                    int limit = keysPerPage(valueBytes);
                    more = stream.withCapacity(HttpKeys.memoryOf(limit, valueBytes), () -> sendPage(limit));
                }
            } catch (RuntimeException failure) {
                if (event.isBegun()) {
                    stream.fail(failure);
                }
                throw failure;
            }
        }

        /** Returns whether another page follows. */
        private boolean sendPage(int limit) {
            KeyPage page = readAtAnyRevision(limit);
            List<KeyInfo> whole = page.keys().stream()
                    .takeWhile(key -> key.beginning().length == sentBytes(key))
                    .toList();
            boolean more = page.more() || whole.size() < page.keys().size();
            missingKeys -= whole.size();
            boolean isChanged =
                    whole.stream().anyMatch(key -> key.revision() > revision) || (!more && missingKeys != 0);
            if (isChanged) {
                throw new ApiException(
                        503, "unavailable", "the keys changed faster than the client read them; a retry can succeed");
            }
            event.add(
                    whole.stream()
                            .map(key -> KeyJson.watched(key, range.isKeysOnly()))
                            .toList(),
                    !more);
            if (!whole.isEmpty()) {
                rest = rest.after(whole.get(whole.size() - 1).key());
            }
            valueBytes =
                    page.keys().stream().mapToInt(KeyListing.this::sentBytes).reduce(1, Math::max);
            return more;
        }

        /**
         * Writes to other keys may push the revision out of the history while the client reads. The current state serves as well, as long as
         * no key is newer than the revision, and none is missing.
         */
        private KeyPage readAtAnyRevision(int limit) {
            KeyRange next = (range.isKeysOnly() ? rest : rest.withValuesUpTo(valueBytes)).first(limit);
            try {
                return read(next);
            } catch (CompletionException failure) {
                if (!(failure.getCause() instanceof CompactedException)) {
                    throw failure;
                }
                rest = rest.atRevision(0);
                return read(next.atRevision(0));
            }
        }
    }
}
