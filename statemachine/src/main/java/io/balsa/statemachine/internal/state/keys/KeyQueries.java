package io.balsa.statemachine.internal.state.keys;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.operation.KeyFolders;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Chunk;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.EndingValue;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyDeletion;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Reads, lists, counts and watches keys, also as they were after an earlier entry. */
public final class KeyQueries {
    public static final int MAX_LISTED_KEYS = 1000;

    private final StateMachineLimits limits;
    private final KeyChecks checks;
    private final ReplicatedClock clock;
    private final KeyValueStore keyValues;
    private final KeyTable table;
    private final KeyHistory history;
    private final LongSupplier nowMillis;

    /** @param nowMillis the time from which the rest of a TTL is counted. For results of commands it must be the same on all servers */
    public KeyQueries(
            StateMachineLimits limits, ReplicatedClock clock, KeyValueStore keyValues, LongSupplier nowMillis) {
        this.nowMillis = nowMillis;
        this.limits = limits;
        this.checks = KeyChecks.ofQueries(limits);
        this.clock = clock;
        this.keyValues = keyValues;
        table = keyValues.table();
        history = table.history();
    }

    /** Must modify nothing, not even lazily: embedded sessions call it on several threads at once. */
    public Answer get(GetKey query) throws Refused {
        checks.key(query.getKey());
        long revision = shownRevision(query.getAtRevision());
        if (!history.reaches(revision)) {
            return compacted();
        }
        KeyChange last = table.last(KeyValueStore.bytesOf(query.getKey()));
        KeyValue value = last == null ? null : history.valueAt(last, revision);
        KeyState.Builder state = stateOf(value).setShownRevision(revision);
        if (value == null && query.getWithAbsentSince()) {
            // The history has the last deletion of a key, unless it was before its beginning.
            state.setAbsentSince(last == null ? Math.max(1, history.beginning()) : Math.min(revision, last.revision()));
        }
        return Answer.newBuilder().setKeyState(state).build();
    }

    /** The entry whose state a query wants to see: the last one if the query names none. */
    private long shownRevision(long atRevision) throws Refused {
        if (Long.compareUnsigned(atRevision, clock.index()) > 0) {
            throw Refused.invalid("this server has not applied revision " + Long.toUnsignedString(atRevision) + " yet");
        }
        return atRevision == 0 ? clock.index() : atRevision;
    }

    private Answer compacted() {
        return ForgottenChanges.compacted(history.beginning() + 1);
    }

    public Answer list(ListKeys query) throws Refused {
        checks.keyOrEmpty("the prefix", query.getPrefix());
        checks.keyOrEmpty("after_key", query.getAfterKey());
        checks.keyOrEmpty("before_key", query.getBeforeKey());
        checks.keyOrEmpty("from_key", query.getFromKey());
        checks.keyOrEmpty("the delimiter", query.getDelimiter());
        long revision = shownRevision(query.getAtRevision());
        if (!history.reaches(revision)) {
            return compacted();
        }
        KeyList.Builder answer = KeyList.newBuilder().setShownRevision(revision);
        KeySpan span = KeySpan.of(query);
        if (query.getOnlyCount()) {
            fill(new Count(answer), span, revision);
        } else if (query.getDelimiter().isEmpty()) {
            fill(new Listing(answer, query), span, revision);
        } else {
            fillLevel(new Listing(answer.setSkipsFolders(true), query), query, revision);
        }
        return Answer.newBuilder().setKeyList(answer).build();
    }

    private void fill(Page page, KeySpan span, long revision) {
        for (KeyChange change : lastChanges(span, revision)) {
            if (span.endsBefore(change.key()) || !page.takes(change, history.valueAt(change, revision))) {
                break;
            }
        }
    }

    /** Lists the first key of each folder, and seeks past the others. */
    private void fillLevel(Listing page, ListKeys query, long revision) {
        KeyFolders folders = new KeyFolders(query.getPrefix(), query.getDelimiter());
        KeySpan whole = KeySpan.of(query);
        KeySpan span = folders.folderOf(query.getAfterKey()).map(whole::past).orElse(whole);
        Iterator<? extends KeyChange> changes = lastChanges(span, revision).iterator();
        while (changes.hasNext()) {
            KeyChange change = changes.next();
            if (span.endsBefore(change.key())) {
                return;
            }
            KeyValue value = history.valueAt(change, revision);
            if (value == null) {
                continue;
            }
            Optional<String> folder = folders.folderOf(change.keyText().toStringUtf8());
            if (!(folder.isPresent() ? page.add(listed(value, 0)) : page.takes(change, value))) {
                return;
            }
            if (folder.isPresent()) {
                changes = lastChanges(span.past(folder.get()), revision).iterator();
            }
        }
    }

    /**
     * The last changes of the keys from the start of a span on. They include all keys that had a value at the revision.
     */
    private Iterable<? extends KeyChange> lastChanges(KeySpan span, long revision) {
        return revision == clock.index()
                ? table.from(span.start(), span.includesStart())
                : table.changedFrom(span.start(), span.includesStart());
    }

    private interface Page {
        /**
         * Adds a key, or says that there are more if it is full.
         *
         * @param value at the revision of the page, or null
         * @return whether the page may take another key
         */
        boolean takes(KeyChange last, KeyValue value);
    }

    private final class Listing implements Page {
        private final KeyList.Builder answer;
        private final int limit;
        private final int valueBytes;
        private long bytes;

        Listing(KeyList.Builder answer, ListKeys query) {
            this.answer = answer;
            limit = query.getLimit() > 0 && query.getLimit() < MAX_LISTED_KEYS ? query.getLimit() : MAX_LISTED_KEYS;
            valueBytes = query.getValueBytes();
        }

        @Override
        public boolean takes(KeyChange last, KeyValue value) {
            return value == null || add(listed(value, valueBytes));
        }

        /** Returns false if the page is full. */
        boolean add(ListedKey listed) {
            bytes += listed.getSerializedSize();
            // At least one key, so that the next page begins later.
            boolean isFull = answer.getKeysCount() >= limit || bytes > limits.of(StateLimit.ANSWER_BYTES);
            if (isFull && answer.getKeysCount() > 0) {
                answer.setMore(true);
                return false;
            }
            answer.addKeys(listed);
            return true;
        }
    }

    private final class Count implements Page {
        private final KeyList.Builder answer;
        private long looked;

        Count(KeyList.Builder answer) {
            this.answer = answer;
        }

        @Override
        public boolean takes(KeyChange last, KeyValue value) {
            answer.setCount(answer.getCount() + (value == null ? 0 : 1));
            looked++;
            if (looked < limits.of(StateLimit.KEYS_COUNTED_AT_ONCE)) {
                return true;
            }
            answer.setMore(true).addKeys(ListedKey.newBuilder().setKeyBytes(last.keyText()));
            return false;
        }
    }

    /** @param maxBytes unsigned */
    private ListedKey listed(KeyValue value, int maxBytes) {
        int shown = (int) Math.min(value.valueSize(), Integer.toUnsignedLong(maxBytes));
        return ListedKey.newBuilder()
                .setKeyBytes(value.keyText())
                .setValue(value.value(shown))
                .setSize(value.valueSize())
                .setRevision(value.revision())
                .setCreateRevision(value.createRevision())
                .setVersion(keyValues.versionOf(value))
                .setSession(sessionOf(value))
                .setRemainingMillis(remainingMillis(value))
                .build();
    }

    /**
     * Describes a value for a client.
     *
     * @param value may be null
     */
    public KeyState.Builder stateOf(KeyValue value) {
        KeyState.Builder state = KeyState.newBuilder();
        return value == null
                ? state
                : state.setExists(true)
                        .setValue(value.value())
                        .setRevision(value.revision())
                        .setCreateRevision(value.createRevision())
                        .setVersion(keyValues.versionOf(value))
                        .setSession(sessionOf(value))
                        .setRemainingMillis(remainingMillis(value));
    }

    private static long sessionOf(KeyValue value) {
        return value instanceof EndingValue ending && ending.session() != null
                ? ending.session().id()
                : 0;
    }

    private long remainingMillis(KeyValue value) {
        return value instanceof EndingValue ending && ending.session() == null
                ? Math.max(1, ending.deadlineMillis() - nowMillis.getAsLong())
                : 0;
    }

    public Optional<Answer> watch(WatchKey query) throws Refused {
        Answer now = get(GetKey.newBuilder().setKey(query.getKey()).build());
        return now.getKeyState().getRevision() == query.getSeenRevision() ? Optional.empty() : Optional.of(now);
    }

    public Optional<Answer> watch(WatchKeys query) throws Refused {
        checks.keyOrEmpty("the prefix", query.getPrefix());
        if (query.getAfterRevision() < 0 || query.getMaxEvents() < 0 || query.getSkipEvents() < 0) {
            throw Refused.invalid("after_revision, max_events or skip_events is too large");
        }
        byte[] prefix = KeyValueStore.bytesOf(query.getPrefix());
        if (!history.reaches(query.getAfterRevision()) && mayHaveDroppedChange(prefix, query)) {
            return Optional.of(compacted());
        }
        int first = history.firstAfter(query.getAfterRevision());
        if (query.getSkipEvents() > 0
                && first < history.size()
                && history.revisionAt(first) == query.getAfterRevision() + 1) {
            return Optional.of(chunk(first, prefix, query, query.getSkipEvents()));
        }
        return mayHaveChanged(prefix, query, history.size() - first)
                ? eventsFrom(first, prefix, query)
                : Optional.empty();
    }

    /**
     * Whether the history may have dropped a change that a watch has not seen. Changes of other keys don't matter. A dropped write is still the
     * oldest link in the chain of its key, unless a dropped deletion followed it.
     */
    private boolean mayHaveDroppedChange(byte[] prefix, WatchKeys query) {
        if (history.mayLackDeletion(prefix, query.getAfterRevision())) {
            return true;
        }
        long looked = 0;
        for (KeyChange last : table.changedFrom(prefix, true)) {
            if (!isWatched(last.key(), prefix, query)) {
                break;
            }
            KeyChange dropped = history.changeAt(last, history.beginning());
            if ((dropped != null && dropped.revision() > query.getAfterRevision())
                    || ++looked > limits.of(StateLimit.KEYS_COUNTED_AT_ONCE)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isWatched(byte[] key, byte[] prefix, WatchKeys query) {
        return query.getOnlyThisKey() ? Arrays.equals(key, prefix) : KeyChange.beginsWith(key, prefix);
    }

    /**
     * Whether it is worth while to look through the changes after a revision. Many watchers come at the same time after a failover, and few
     * of them have missed a change. So this looks at the watched keys, as long as they are fewer than the changes.
     */
    private boolean mayHaveChanged(byte[] prefix, WatchKeys query, int changes) {
        if (query.getOnlyThisKey()) {
            KeyChange last = table.last(prefix);
            return last != null && last.revision() > query.getAfterRevision();
        }
        int looked = 0;
        for (KeyChange change : table.changedFrom(prefix, true)) {
            if (looked == changes || !change.beginsWith(prefix)) {
                break;
            }
            if (change.revision() > query.getAfterRevision()) {
                return true;
            }
            looked++;
        }
        return looked == changes && changes > 0;
    }

    /** @param first the position in the history */
    private Optional<Answer> eventsFrom(int first, byte[] prefix, WatchKeys query) {
        int maxEvents = query.getMaxEvents() == 0 ? Integer.MAX_VALUE : query.getMaxEvents();
        KeyEvents.Builder answer = KeyEvents.newBuilder().setThroughRevision(clock.index());
        long bytes = 0;
        int position = first;
        while (position < history.size()) {
            // All events of one entry, since a watch resumes between entries.
            long revision = history.revisionAt(position);
            int eventsBefore = answer.getEventsCount();
            int entryStart = position;
            while (position < history.size()
                    && history.revisionAt(position) == revision
                    && bytes <= limits.of(StateLimit.ANSWER_BYTES)) {
                if (isWatched(history.keyAt(position), prefix, query)) {
                    KeyEvent event = event(history.get(position), query);
                    bytes += event.getSerializedSize();
                    answer.addEvents(event);
                }
                position++;
            }
            boolean isTooLarge = bytes > limits.of(StateLimit.ANSWER_BYTES);
            if (eventsBefore == 0 && isTooLarge) {
                return Optional.of(chunk(entryStart, prefix, query, 0));
            }
            if (eventsBefore > 0 && (isTooLarge || answer.getEventsCount() > maxEvents)) {
                while (answer.getEventsCount() > eventsBefore) {
                    answer.removeEvents(answer.getEventsCount() - 1);
                }
                answer.setThroughRevision(revision - 1);
                break;
            }
        }
        return answer.getEventsCount() == 0
                ? Optional.empty()
                : Optional.of(Answer.newBuilder().setKeyEvents(answer).build());
    }

    /**
     * Some events of one entry.
     *
     * @param entryStart the position of its first change in the history
     * @param offset the number of events to skip
     */
    private Answer chunk(int entryStart, byte[] prefix, WatchKeys query, int offset) {
        long revision = history.revisionAt(entryStart);
        int end = history.firstAfter(revision);
        KeyEvents.Builder answer = KeyEvents.newBuilder();
        long bytes = 0;
        int matches = 0;
        int position = entryStart;
        for (; position < end; position++) {
            if (isWatched(history.keyAt(position), prefix, query) && matches++ >= offset) {
                KeyEvent event = event(history.get(position), query);
                bytes += event.getSerializedSize();
                if (bytes > limits.maxChunkBytes() && answer.getEventsCount() > 0) {
                    break;
                }
                answer.addEvents(event);
            }
        }
        boolean isLast = position == end;
        answer.setThroughRevision(isLast ? revision : revision - 1)
                .setChunk(Chunk.newBuilder().setOffset(offset).setIsLast(isLast));
        return Answer.newBuilder().setKeyEvents(answer).build();
    }

    private KeyEvent event(KeyChange change, WatchKeys query) {
        KeyEvent.Builder event =
                KeyEvent.newBuilder().setKeyBytes(change.keyText()).setRevision(change.revision());
        if (change instanceof KeyDeletion deletion) {
            event.setKind(deletion.reason());
        } else {
            KeyValue value = change.after();
            event.setKind(KeyEvent.Kind.WRITTEN)
                    .setValue(query.getKeysOnly() ? ByteString.EMPTY : value.value())
                    .setCreateRevision(value.createRevision())
                    .setVersion(keyValues.versionOf(value))
                    .setSession(sessionOf(value))
                    .setRemainingMillis(remainingMillis(value));
        }
        KeyChange before = query.getWithPrevious() ? history.previous(change) : null;
        if (before != null && before.after() != null) {
            event.setPrevious(stateOf(before.after()));
        }
        return event.build();
    }
}
