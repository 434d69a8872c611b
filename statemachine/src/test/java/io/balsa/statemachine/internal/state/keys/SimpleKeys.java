package io.balsa.statemachine.internal.state.keys;

import io.balsa.statemachine.internal.proto.KeyEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A very simple model of the keys: a copy of all of them for each revision, and a list of all changes. */
final class SimpleKeys {
    private static final Comparator<String> BY_BYTES =
            Comparator.comparing(key -> HexFormat.of().formatHex(key.getBytes(StandardCharsets.UTF_8)));

    /**
     * A value with its lifetime.
     *
     * @param session with which it ends, or 0
     * @param deadlineMillis at which it ends, or 0
     */
    record Value(String text, long revision, long createRevision, long version, long session, long deadlineMillis) {}

    /** @param text of the new value; empty if the key was deleted */
    record Change(KeyEvent.Kind kind, String key, long revision, String text, String textBefore) {}

    private final TreeMap<String, Value> values = new TreeMap<>(BY_BYTES);
    private final Map<Long, TreeMap<String, Value>> byRevision = new HashMap<>(Map.of(0L, new TreeMap<>()));
    private final List<Change> changes = new ArrayList<>();

    void put(String key, String text, long revision, long session, long deadlineMillis) {
        Value before = values.get(key);
        Value value = before == null
                ? new Value(text, revision, revision, 1, session, deadlineMillis)
                : new Value(text, revision, before.createRevision(), before.version() + 1, session, deadlineMillis);
        values.put(key, value);
        changes.add(new Change(KeyEvent.Kind.WRITTEN, key, revision, text, before == null ? "" : before.text()));
    }

    void delete(String key, KeyEvent.Kind kind, long revision) {
        Value before = values.remove(key);
        if (before != null) {
            changes.add(new Change(kind, key, revision, "", before.text()));
        }
    }

    /** Deletes the first keys with a prefix, in their order. */
    void deleteAll(String prefix, int limit, long revision) {
        values.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .limit(limit)
                .toList()
                .forEach(key -> delete(key, KeyEvent.Kind.DELETED, revision));
    }

    void sessionEnded(long session, long revision) {
        matching(value -> value.session() == session)
                .forEach(key -> delete(key, KeyEvent.Kind.SESSION_ENDED, revision));
    }

    /** Ends what is due, in the order of the deadlines, and among equal ones of the keys. */
    void expire(long nowMillis, long revision) {
        matching(value -> value.deadlineMillis() != 0 && value.deadlineMillis() <= nowMillis).stream()
                .sorted(Comparator.comparingLong(key -> values.get(key).deadlineMillis()))
                .forEach(key -> delete(key, KeyEvent.Kind.EXPIRED, revision));
    }

    private List<String> matching(Predicate<Value> condition) {
        return values.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Called after each entry. */
    void remember(long revision) {
        byRevision.put(revision, new TreeMap<>(values));
    }

    Map<String, Value> now() {
        return values;
    }

    /** The keys of a range after an entry. */
    List<Map.Entry<String, Value>> at(long revision, String prefix, String before) {
        return byRevision.get(revision).entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .filter(entry -> before.isEmpty() || BY_BYTES.compare(entry.getKey(), before) < 0)
                .toList();
    }

    List<Change> changes(long afterRevision, Predicate<String> keys) {
        return changes.stream()
                .filter(change -> change.revision() > afterRevision && keys.test(change.key()))
                .toList();
    }
}
