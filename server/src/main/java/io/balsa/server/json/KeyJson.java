package io.balsa.server.json;

import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyChildren;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.UnicodeText;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes keys in JSON. The same thing has the same field everywhere. */
public final class KeyJson {
    private KeyJson() {}

    /** The value of a key, or that it has none. */
    public static Map<String, Object> of(String key, Optional<KeyValue> found) {
        return of(key, found, false);
    }

    /** The same, or with everything but the value. */
    public static Map<String, Object> of(String key, Optional<KeyValue> found, boolean isKeysOnly) {
        return new JsonObject()
                .with("key", key)
                .withAll(found.map(value -> of(value, isKeysOnly)).orElse(Map.of("exists", false)));
    }

    private static Map<String, Object> of(KeyValue value, boolean isKeysOnly) {
        return new JsonObject()
                .with("exists", true)
                .withAll(isKeysOnly ? Map.of() : value(value.value()))
                .withAll(history(value.revision(), value.createRevision(), value.version()))
                .withAll(life(value.session(), value.remaining()));
    }

    /** JSON has only text, so a value that is not UTF-8 is there as base64, under another name. */
    public static Map<String, Object> value(byte[] value) {
        return value(textOf(value), value);
    }

    private static Map<String, Object> value(Optional<String> text, byte[] value) {
        return text.isPresent()
                ? Map.of("value", text.get())
                : Map.of("valueBase64", Base64.getEncoder().encodeToString(value));
    }

    /** A value as text; empty if it is not UTF-8. */
    public static Optional<String> textOf(byte[] value) {
        try {
            return Optional.of(UnicodeText.decode("the value", value));
        } catch (IllegalArgumentException notText) {
            return Optional.empty();
        }
    }

    private static Map<String, Object> history(long revision, long createRevision, long version) {
        return new JsonObject()
                .with("revision", revision)
                .with("createRevision", createRevision)
                // Servers of an older version don't count.
                .withIf(version > 0, "version", version);
    }

    /** When the value ends by itself. Most values don't, and have neither field. */
    private static Map<String, Object> life(long session, Optional<Duration> remaining) {
        return new JsonObject()
                .withIf(session != 0, "session", session)
                .withPresent("remainingMillis", remaining.map(Duration::toMillis));
    }

    /** What a compare-and-set has found instead of the expected value. */
    public static Map<String, Object> of(String key, CompareAndSetResult.Mismatch found) {
        return new JsonObject()
                .with("key", key)
                .with("exists", found.value().isPresent())
                .withAll(found.value().map(KeyJson::value).orElse(Map.of()))
                .withIf(found.value().isPresent(), "revision", found.revision());
    }

    /** A key that was written. */
    public static Map<String, Object> written(String key, long revision) {
        return new JsonObject().with("key", key).with("revision", revision);
    }

    /** How many keys that begin with a text were deleted. */
    public static Map<String, Object> deleted(String prefix, long count) {
        return new JsonObject().with("prefix", prefix).with("deleted", count);
    }

    /** How many keys begin with a text. */
    public static Map<String, Object> count(String prefix, long count) {
        return new JsonObject().with("prefix", prefix).with("count", count);
    }

    // ---- lists -----------------------------------------------------------------------------------------------------

    /** A listed key without its value. */
    public static Map<String, Object> name(KeyInfo key) {
        return new JsonObject()
                .with("key", key.key())
                .with("valueBytes", key.size())
                .withAll(history(key.revision(), key.createRevision(), key.version()))
                .withAll(life(key.session(), key.remaining()));
    }

    /** A listed key with as much of its value as the list has. */
    public static Map<String, Object> of(KeyInfo key) {
        return new JsonObject()
                .withAll(name(key))
                .withAll(value(text(key), key.beginning()))
                .with("truncated", isTruncated(key));
    }

    /** A list, or a page of it. */
    public static Map<String, Object> of(KeyPage page, boolean isKeysOnly) {
        return new JsonObject()
                .with("keys", listed(page.keys(), isKeysOnly))
                .with("more", page.more())
                // Servers of an older version don't tell it.
                .withIf(page.revision() > 0, "revision", page.revision());
    }

    /** One level of keys and folders, or a page of it. */
    public static Map<String, Object> of(KeyChildren page, boolean isKeysOnly) {
        List<String> names = page.names();
        return new JsonObject()
                .with("keys", listed(page.keys(), isKeysOnly))
                .with("folders", page.folders())
                .with("more", page.more())
                .withPresent("last", page.more() ? Optional.of(names.get(names.size() - 1)) : Optional.empty())
                .with("revision", page.revision());
    }

    private static List<Map<String, Object>> listed(List<KeyInfo> keys, boolean isKeysOnly) {
        return keys.stream().map(key -> isKeysOnly ? name(key) : of(key)).toList();
    }

    /** What another cluster needs for the same key: equal keys and values have equal texts at any time. */
    public static Map<String, Object> exported(KeyInfo key) {
        return exported(key.key(), key.value(), life(key.session(), key.remaining()));
    }

    /** Like {@link #exported(KeyInfo)}. */
    public static Map<String, Object> exported(KeyValue key) {
        return exported(key.key(), key.value(), life(key.session(), key.remaining()));
    }

    private static Map<String, Object> exported(String key, byte[] value, Map<String, Object> life) {
        return new JsonObject().with("key", key).withAll(value(value)).withAll(life);
    }

    /** Whether a list has only the beginning of a value. */
    public static boolean isTruncated(KeyInfo key) {
        return key.beginning().length < key.size();
    }

    /** The beginning of a value as text, up to its last whole character. Empty if it is not UTF-8. */
    public static Optional<String> text(KeyInfo key) {
        ByteBuffer bytes = ByteBuffer.wrap(key.beginning());
        CharBuffer text = CharBuffer.allocate(bytes.remaining());
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(bytes, text, !isTruncated(key));
        return result.isError() ? Optional.empty() : Optional.of(text.flip().toString());
    }

    // ---- watches ---------------------------------------------------------------------------------------------------

    /** What a watch tells at once. The field {@code event} is {@code list} for all keys, or else {@code changes}. */
    public static Map<String, Object> of(KeyChanges changes, boolean isKeysOnly) {
        return new JsonObject()
                .withAll(eventStart(changes.kind(), changes.revision()))
                .with(
                        "keys",
                        changes.changes().stream()
                                .map(change -> of(change, changes.areAllKeys(), isKeysOnly))
                                .toList());
    }

    /** The fields of an event of a watch that come before its keys. */
    public static Map<String, Object> eventStart(KeyChanges.Kind kind, long revision) {
        boolean isList = kind != KeyChanges.Kind.CHANGES;
        return new JsonObject()
                .with("event", isList ? "list" : "changes")
                .withIf(isList, "reason", name(kind))
                .with("revision", revision);
    }

    /** A key as in the list of a watch: with its whole value, or without any. */
    public static Map<String, Object> watched(KeyInfo key, boolean isKeysOnly) {
        return of(key.key(), Optional.of(key.shown()), isKeysOnly);
    }

    private static Map<String, Object> of(KeyChange change, boolean isListed, boolean isKeysOnly) {
        JsonObject json = new JsonObject().withAll(of(change.key(), change.value(), isKeysOnly));
        return isListed
                ? json
                : json.with("change", name(change.kind()))
                        .with("revision", change.revision())
                        .withPresent("previous", change.previous().map(value -> of(value, isKeysOnly)));
    }

    /** A constant in lower case, such as {@code session_ended}. */
    public static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
